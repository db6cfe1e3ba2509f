"""The sample hospital's cashiers after a failover to the standby."""

from lab.core.text import _
from lab.rehearsal.run.context import RunContext
from lab.results.details import SpoiledInvoicesDetail
from lab.results.history import first_success_per_operation, load_write_request_records
from lab.results.timeline import Kind, select_entries
from lab.sample.outpatients import next_invoice_numbers


def set_invoice_numbers_from_paper(context: RunContext) -> str:
    """After a failover, set each cashier's next invoice number to that of the next blank paper invoice.

    Only cashiers who charged in this run are included. The lab has no paper, so it takes the numbers from the clients'
    request log. Returns a progress message. Raises LabError if a number is refused.
    """
    history = load_write_request_records(context.record.folder.ledger_path)
    charges = (record.response or {} for record in first_success_per_operation(history) if record.operation == "charge")
    numbers = next_invoice_numbers(history, sorted({charge["cashier_id"] for charge in charges}))
    command, spoiled = ["lab-failover", "invoice-numbers"], []
    for cashier, (number, skipped) in numbers.items():
        command += ["--next", str(cashier), str(number)]
        spoiled += [{"cashier": cashier, "invoice_no": invoice_no} for invoice_no in skipped]
    if numbers:
        context.replica.exec(context.replica.topology.group("standby")[0].name, command)
    context.record.add_timeline_entry(Kind.SPOILED_INVOICES, context.record.now(), SpoiledInvoicesDetail(forms=spoiled))
    entries = select_entries(context.record.folder.timeline, Kind.SPOILED_INVOICES)
    of_all_failovers = [form for entry in entries for form in entry.detail.forms]
    context.reads.append(lambda: {"spoiled_invoices": of_all_failovers})
    return _("{} cashiers set their numbers; {} forms spoiled").format(len(numbers), len(spoiled))
