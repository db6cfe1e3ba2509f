"""The JSON API of the cashier's page. A refusal is HTTP 409 with a message in both languages."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import asdict
from typing import Annotated, Any

from fastapi import APIRouter, Depends, Request, Response

from lab.sample.cashier import request_bodies
from lab.sample.cashier.collection import export_transaction_file
from lab.sample.cashier.desk import CashierApplication, CashierServices
from lab.sample.cashier.money import SalePrice
from lab.sample.cashier.refusal import BusinessRuleError
from lab.sample.cashier.request_bodies import Number
from lab.sample.cashier.sales import Sale
from lab.sample.cashier.sessions import WebLogonSessions
from lab.sample.cashier.shiftreport import shift_report
from lab.sample.cashier.shifts import require_shift
from lab.sample.cashier.status import build_page_header_status
from lab.sample.cashier.users import PcUser, require_role

COOKIE = "cashier"
router = APIRouter(prefix="/api")


def _get_cashier_desk(request: Request) -> CashierApplication:
    desk: CashierApplication = request.app.state.desk
    return desk


def _get_sessions(request: Request) -> WebLogonSessions:
    sessions: WebLogonSessions = request.app.state.sessions
    return sessions


def _require_logged_on_user(request: Request) -> PcUser:
    return _get_sessions(request).user(request.cookies.get(COOKIE))


def _get_cashier_services(request: Request) -> CashierServices:
    _require_logged_on_user(request)
    return _get_cashier_desk(request).get_services_or_raise_if_locked()


CurrentUser = Annotated[PcUser, Depends(_require_logged_on_user)]
OpenParts = Annotated[CashierServices, Depends(_get_cashier_services)]


@router.post("/logon")
def log_on(request: Request, response: Response, body: request_bodies.LogOnRequest) -> dict[str, Any]:
    """Log a user on and set the session cookie."""
    user = _get_cashier_desk(request).log_on(body.user, body.password)
    response.set_cookie(COOKIE, _get_sessions(request).begin(user), httponly=True, samesite="strict")
    return build_page_header_status(_get_cashier_desk(request).get_services_or_raise_if_locked(), user)


@router.post("/logoff")
def log_off(request: Request, user: CurrentUser) -> dict[str, bool]:
    """Log the user off, and lock the PC's local database if no other session remains."""
    with suppress(BusinessRuleError):  # a full disk must not keep the user logged on
        _get_cashier_desk(request).log_off(user.name)
    if not _get_sessions(request).end(request.cookies.get(COOKIE)):
        _get_cashier_desk(request).close()
    return {"done": True}


@router.get("/state")
def get_page_header_status(services: OpenParts, user: CurrentUser) -> dict[str, Any]:
    """Return the status shown at the top of the page."""
    return build_page_header_status(services, user)


@router.post("/refresh")
def download_newest_reference_data(request: Request, services: OpenParts, user: CurrentUser) -> dict[str, Any]:
    """Download the newest reference data, such as prices, unless emergency charging is in progress."""
    _get_cashier_desk(request).refresh_reference_data()
    return build_page_header_status(services, user)


@router.post("/approve")
def approve_emergency_charging(
    services: OpenParts, user: CurrentUser, body: request_bodies.EnableOfflineChargingRequest
) -> dict[str, Any]:
    """Check the approval code from the information centre, and allow emergency charging on this PC."""
    services.approval.verify_code_and_allow_charging(user.name, services.base, body.code, body.told_by, body.reason)
    return build_page_header_status(services, user)


@router.post("/unlock")
def unlock_after_wrong_codes(services: OpenParts, user: CurrentUser) -> dict[str, Any]:
    """Unlock a PC that was locked because too many wrong approval codes were entered.

    Only a user of the information centre may do this.
    """
    require_role(user, "centre")
    services.approval.reset_wrong_code_count(user.name)
    return build_page_header_status(services, user)


@router.post("/batch/close")
def end_emergency_charging_period(services: OpenParts, user: CurrentUser) -> dict[str, Any]:
    """End the current period of emergency charging (the batch) on this PC, and return the new status."""
    services.approval.end_emergency_charging_period(user.name)
    return build_page_header_status(services, user)


@router.post("/shift")
def open_shift(services: OpenParts, user: CurrentUser, body: request_bodies.OpenShiftRequest) -> dict[str, Any]:
    """Open a shift for the cashier."""
    require_role(user, "cashier")
    services.shifts.open(user, services.require_reference_data(), body.invoice_no, body.cash_before)
    return build_page_header_status(services, user)


@router.post("/shift/number")
def set_next_invoice_number(
    services: OpenParts, user: CurrentUser, body: request_bodies.SetInvoiceNumberRequest
) -> dict[str, Any]:
    """Change the shift's next invoice number."""
    services.shifts.set_next_invoice_number(user, services.require_reference_data(), body.invoice_no, body.reason)
    return build_page_header_status(services, user)


@router.post("/shift/close")
def close_shift(services: OpenParts, user: CurrentUser, body: request_bodies.CloseShiftRequest) -> dict[str, Any]:
    """Close the shift, and print and return its report."""
    shift = require_shift(services.store, user)
    services.shifts.close(user, body.counted, ask=not body.confirmed)
    try:
        problem = services.print_shift_report(user.name, shift.id)
    except BusinessRuleError as error:  # the disk is full; a refusal would say that the shift is still open
        problem = error.text
    return {**asdict(shift_report(services.store, shift.id)), "problem": problem}


@router.post("/shifts/{shift}/print")
def reprint_closed_shift_report(services: OpenParts, user: CurrentUser, shift: Number) -> dict[str, str]:
    """Print a closed shift's report again."""
    return {"problem": services.print_shift_report(user.name, shift)}


@router.get("/shifts/{shift}/report")
def get_shift_report(services: OpenParts, shift: Number) -> dict[str, Any]:
    """Return the report of an open or closed shift."""
    return asdict(shift_report(services.store, shift))


@router.get("/shift/report")
def get_open_shift_report(services: OpenParts, user: CurrentUser) -> dict[str, Any]:
    """Return the report of the user's open shift."""
    return asdict(shift_report(services.store, require_shift(services.store, user).id))


@router.get("/search")
def search_price_list(services: OpenParts, q: str) -> list[dict[str, Any]]:
    """Search the price list by pinyin initials, code or name."""
    return [{**asdict(item), "price": f"{item.price:.2f}"} for item in services.items.search(q)]


@router.post("/price")
def calculate_sale_price(services: OpenParts, body: request_bodies.PriceRequest) -> dict[str, Any]:
    """Calculate the amounts and the insurance share of a sale, without recording a payment."""
    return _price_as_json(services.sales_service.price(tuple(body.lines), body.insurance_type))


@router.post("/charge")
def record_payment_and_print_invoice(
    services: OpenParts, user: CurrentUser, body: request_bodies.ChargeRequest
) -> dict[str, Any]:
    """Record a patient's payment for a sale, and print the invoice."""
    require_role(user, "cashier")
    sale = Sale(**body.model_dump(exclude={"lines", "confirmed"}), lines=tuple(body.lines))
    record = services.sales_service.charge(user, sale, warn=not body.confirmed)
    with suppress(BusinessRuleError):  # the disk is full; a refusal would say that nothing was charged
        services.printing.print_pending_invoice(record["op_key"])
    job = next((job for job in services.printing.unprinted_jobs() if job.sale == record["op_key"]), None)
    return {"record": record, "job": asdict(job) if job else None, "state": build_page_header_status(services, user)}


@router.get("/sales/{key}")
def find_sale(services: OpenParts, key: str) -> dict[str, Any]:
    """Return the sale that was charged under a key, if any. The page asks after it has lost an answer."""
    return {"record": services.sales_service.find_by_key(key)}


@router.post("/invoices/{invoice_no:path}/reverse")
def void_or_refund_invoice(
    services: OpenParts, user: CurrentUser, invoice_no: Number, body: request_bodies.VoidOrRefundRequest
) -> dict[str, Any]:
    """Void or refund an invoice."""
    return services.reversals.void_or_refund(
        user, body.kind, invoice_no, body.reason, body.witness, ask=not body.confirmed
    )


@router.post("/invoices/{invoice_no:path}/reprint")
def reprint_invoice(
    services: OpenParts, user: CurrentUser, invoice_no: Number, body: request_bodies.ReprintRequest
) -> dict[str, Any]:
    """Print an invoice again, marked as a reprint."""
    job = services.printing.reprint(user.name, invoice_no, body.reason)
    return {"job": asdict(job) if job else None, "state": build_page_header_status(services, user)}


@router.post("/jobs/{identity}/send")
def send_job_to_printer(services: OpenParts, user: CurrentUser, identity: Number) -> dict[str, Any]:
    """Send a waiting or failed job to the printer."""
    services.printing.send(identity)
    return build_page_header_status(services, user)


@router.post("/jobs/{identity}/answer")
def confirm_whether_job_printed(
    services: OpenParts, user: CurrentUser, identity: Number, body: request_bodies.PrintConfirmation
) -> dict[str, Any]:
    """Record the cashier's answer to whether an interrupted print job came out of the printer."""
    services.printing.resolve_interrupted_job(user.name, identity, body.came_out)
    return build_page_header_status(services, user)


@router.post("/users")
def add_user(request: Request, user: CurrentUser, body: request_bodies.AddUserRequest) -> dict[str, bool]:
    """Add a user. If confirmed, replace the account of that name, and end its sessions, which have the old role."""
    account = PcUser(body.name, body.role, body.employee_id)
    _get_cashier_desk(request).add_user(user, account, body.password, replace=body.confirmed)
    if account != user:
        _get_sessions(request).end_sessions_of_user(account.name)
    return {"done": True}


@router.post("/users/{name:path}/remove")
def remove_user(request: Request, user: CurrentUser, name: str) -> dict[str, bool]:
    """Remove a user and end their sessions."""
    _get_cashier_desk(request).remove_user(user, name)
    _get_sessions(request).end_sessions_of_user(name)
    return {"done": True}


@router.post("/collect")
def download_signed_transactions(services: OpenParts, user: CurrentUser) -> Response:
    """Return the PC's signed transaction file as a download."""
    require_role(user, "centre")
    content = export_transaction_file(services.store, services.identity, services.audit, user.name)
    name = f"{services.identity.name}.transactions"
    return Response(content, media_type="application/octet-stream", headers=_download_headers(name))


def _download_headers(file_name: str) -> dict[str, str]:
    return {"Content-Disposition": f'attachment; filename="{file_name}"'}


def _price_as_json(price: SalePrice) -> dict[str, Any]:
    lines = [{"amount": f"{line.amount:.2f}", "insurance_share": f"{line.insurance_share:.2f}"} for line in price.lines]
    return {"lines": lines, **price.totals_as_text()}
