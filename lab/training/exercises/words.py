"""An exercise's messages that are chosen by a key, together with the dossier's."""

from lab.core.text import Text, _
from lab.training.dossier import wording

WORDING = wording.WORDING | {
    "names.F": _("Zhang Min|Wang Fang|Li Na|Liu Jing|Chen Yan|Zhao Li"),
    "names.M": _("Zhang Wei|Wang Lei|Li Jun|Yang Yong|Huang Tao|Zhou Jie"),
    "complaints": _("fever|cough|headache|stomach ache|dizziness|back pain"),
    "state.gathering": _("Signing in; try out your page"),
    "state.main": _("Normal operation"),
    "state.declared": _("Level 2: the emergency server is being opened"),
    "state.emergency": _("Level 2: emergency server"),
    "state.paper": _("Level 1: work on paper"),
    "state.returning": _("The main system is being restored"),
    "state.back": _("The main system is back"),
    "offline": _(
        "No connection to the exercise. Check the Wi-Fi; the page reconnects by itself unless the exercise is over."
    ),
    "seat.absent": _("not signed in"),
    "seat.present": _("signed in"),
    "seat.untold": _("notice not confirmed"),
    "seat.served": _("patients served: {}"),
    "frame": _("Hospital information system"),
    "line.of": _("Role card {}/{}"),
    "line.say": _("If this page has no form for it, tell an observer what you would do."),
    "line.next": _("Next"),
    "patient.next": _("Patients served: {}. The next one is coming."),
    "patient.no_more": _(
        "Patients and forms done: {}. No more patients are waiting. Once you have entered any paper forms and"
        " given your feedback, you may close this page."
    ),
    "notice.emergency": _(
        "Level 2. Your page now uses the emergency server. Serve the waiting patient again, with the new numbers."
    ),
    "notice.none": _("Level 2. The emergency server is for outpatients only; please wait for the main system."),
    "notice.paper": _("Level 1. Stop using the system, and serve patients on paper."),
    "notice.main": _(
        "The main system is back. Serve one more patient, enter any paper forms, and give your feedback at "
        "the foot of the page."
    ),
    "write": _("Fill in a paper form ({}), and type the number printed on it"),
    "write.button": _("Written"),
    "write.without": _("Done", context="exercises"),
    "no_form": _("Explain the situation to the patient and keep order."),
    "declare.who": _("Decided by"),
    "declare.why": _("Reason", context="exercises"),
    "declare.2": _("Declare level 2"),
    "declare.1": _("Declare level 1"),
    "declare.3": _("Declare the end"),
    "declare.done": _("Declared."),
    "step.gathering": _("Start when every seat has signed in."),
    "step.calm": _("The desks are working normally."),
    "step.down": _("A fault was injected. The participants have not been told."),
    "step.declared": _("The information department is opening the emergency server."),
    "step.working": _("The desks are working without the main system."),
    "step.returning": _("The lab is repairing the main system and merging the data."),
    "step.back": _("Close the exercise when forms and feedback are in."),
    "inject.title": _("This just happened"),
    "inject.answer": _("What do you say and do?"),
    "inject.to": _("Your own inject goes to"),
    "inject.own": _("What happens"),
    "inject.done": _("Sent.", context="exercises"),
    "inject.angry": _(
        "Angry patient|A patient has queued for forty minutes, and shouts that he wants to see the "
        "director.|Apologise, say how long it will take, and call a supervisor."
    ),
    "inject.twice": _(
        "Paid twice|A patient shows two payments for one prescription on her phone, and wants the money back "
        "now.|Note her details and both payments, and refund after the accounts are compared."
    ),
    "inject.journalist": _(
        "Journalist|A journalist telephones, and asks whether the hospital was hacked and records were "
        "lost.|Refer to the spokesperson, and state only what is confirmed."
    ),
    "refused.role": _("Your card does not allow this."),
    "refused.request": _("The request is malformed or too long."),
    "refused.empty": _("Please fill in every field."),
    "refused.flood": _("This seat has sent too many entries."),
    "refused.key": _("This request was already sent in another form. Reload the page."),
    "refused.no_fault": _("No fault is scheduled now."),
    "refused.over": _("The end has already been declared."),
    "refused.declared": _("This level has already been declared."),
    "refused.level_2": _("Level 2 is for a main system that cannot be repaired soon. Ask the information department."),
    "refused.level_1": _(
        "Level 1 is for when the emergency server cannot serve the desks either. Ask the information department."
    ),
    "refused.not_mended": _("The incident is not over yet."),
    "refused.not_declared": _(
        "The desks move to the emergency server once, after the command group has declared level 2."
    ),
    "refused.not_back": _("Forms are entered when the main system is back."),
    "refused.form_unknown": _("Your department's forms are numbered {}."),
    "refused.form_used": _("Form {} was used for another patient. Check the number."),
    "refused.form_blank": _("Form {} was not used. Check the number."),
    "refused.drill": _("This is an exercise. The command group declares its end, and `lab exercise close` closes it"),
    "file.head": _("See docs/how-to/training.md. After a change, run `lab exercise print`."),
    "file.forms": _("forms"),
    "scenario.3": _("A server fails and is repaired (level 3)."),
    "scenario.2": _("The main system is lost, and outpatients move to the emergency server (level 2)."),
    "scenario.1": _(
        "The main system is lost, and outpatients move to the emergency server (level 2). Then the network "
        "fails, and all departments work on paper (level 1)."
    ),
    "script.secret": _("For the instructor and the observers only."),
    "part.calm": _("Normal work and the fault"),
    "part.2": _("Level 2"),
    "part.1": _("Level 1"),
    "part.back": _("Recovery"),
    "cue.calm": _(
        "Start the exercise. The fault occurs {} to {} minutes later, or when you press the button. The situation: {}"
    ),
    "cue.2": _("Give the injects while the desks work."),
    "cue.1": _("The backbone network fails {} to {} minutes after the switch, or when you press the button."),
    "cue.back": _(
        "The lab repairs the main system and merges the data. Discuss the results on the big screen, then "
        "close the exercise."
    ),
    "role.desk": _("desk"),
    "role.command": _("commander"),
    "role.centre": _("technical response"),
    "role.observer": _("evaluation"),
    "role.instructor": _("direction"),
    "card.title": _("Role card: {}"),
    "card.fields": _("Sign in|Address|Browser warning|Your part"),
    "card.scan": _(
        "Join the room's network and scan the code with your phone's camera or browser, or type the address. "
        "If you close the page, scan again. Do not pass this card on."
    ),
    "card.warning": _(
        "If the browser warns that the connection is not private, choose Advanced and go on. The "
        "certificate's SHA-256 is {}."
    ),
    "card.desk": _(
        "The blue box shows your patient, and what to type into the hospital's page below it. Use the red "
        "button to report a fault, and confirm each notice. If a line below needs something that is not in "
        "the room, such as a stamp or the cashier's PC, tell the observer what you would do. Never enter a "
        "real patient's data."
    ),
    "card.command": _(
        "Level 2: outpatients use the emergency server. Level 1: all departments work on paper. Decide on the reports."
    ),
    "card.centre": _(
        "Your page shows the desks' reports. Work in a terminal of the lab's machine, with lab status and lab"
        " shell SERVER."
    ),
    "card.observer": _("Tick each line that you can judge, on your phone. Only ticks on the phone reach the record."),
    "card.instructor": _(
        "Start the exercise, give the injects, and close it. Your page shows when the faults occur; keep it "
        "to yourself."
    ),
    "card.screen": _("Open this on the projector's PC."),
    "card.form": _("For each patient, fill in a paper form ({}), and type its number."),
    "trial.said": _("simulated in a trial"),
    "trial.served": _("every desk to serve a patient"),
    "trial.reported": _("a desk to report the fault"),
    "trial.back": _("the desks to work with the main system again"),
    "trial.entered": _("every form to be entered"),
    "ask.hospital": _("Hospital", context="exercises"),
    "ask.date": _("Date", context="exercises"),
    "ask.place": _("Place", context="exercises"),
    "ask.level": _("Worst level (3 repair, 2 emergency server, 1 paper)"),
    "ask.departments": _("Departments (numbers or names, by commas)"),
    "ask.desks": _("Desks in each department"),
    "ask.commander": _("Who commands"),
    "ask.centre": _("Who leads the information department"),
    "ask.observers": _("Number of observers"),
    "ask.address": _("This machine's IPv4 address in the room's network"),
    "status.none": _("No exercise is open. `lab exercise new` prepares one."),
    "status.busy": _("The exercise is being prepared or closed."),
    "status.closed": _("The last exercise is over. `lab exercise close` shows its result."),
    "tried.pass": _("The trial broke no limit. Its people were simulated and quick."),
    "tried.unknown": _("The trial could not be judged; the reason is named above."),
    "tried.fail": _("The trial broke the limits named above, although its simulated people are quick."),
}


def format_message(key: str, *values: object) -> Text:
    """Return the message stored under `key` in WORDING, with `values` in its placeholders."""
    return WORDING[key].format(*values)
