"use strict";
const at = (id) => document.getElementById(id);
let endsWithEdit = false;
function tell(text, good) {
  endsWithEdit = false;
  at("message").textContent = text;
  at("message").className = text ? (good ? "good" : "bad") : "";
}
// For a request that changed nothing. Its message is about the input as it was.
function tellUntilEdited(text) {
  tell(text);
  endsWithEdit = true;
}
const edited = () => { if (endsWithEdit) tell(""); };
document.addEventListener("input", edited, true);
// `isCertain`: the program has refused the request, and changed nothing. Otherwise it may have been carried out.
class Failure extends Error {
  constructor(text, code, isCertain) { super(text); Object.assign(this, { code, isCertain }); }
}
const PATIENCE_MS = 60000;  // longer than the program waits for the printer
// One request to the program. A warning is a question; if the user agrees, the request is sent again.
async function ask(path, body) {
  const post = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  let answer, content;
  try {
    answer = await fetch("/api/" + path, { ...post, signal: AbortSignal.timeout(PATIENCE_MS) });
    content = await (answer.headers.get("Content-Type").includes("octet-stream") ? answer.blob() : answer.json());
  } catch {
    throw new Failure(word("noAnswer"), "no_answer", false);
  }
  if (answer.ok) return content;
  const { code, [language]: text = word("noAnswer") } = content.error ?? {};
  if (code === "confirm" && await agree(text)) return ask(path, { ...body, confirmed: true });
  if (code === "confirm") throw new Failure(word("unchanged"), code, true);
  if (answer.status === 401) show(null);
  throw new Failure(text, code, answer.status < 500);
}
// Enter chooses "Go back", so a cashier who types ahead does not agree by accident.
function agree(text) {
  at("warning-text").textContent = text;
  at("warning").returnValue = "";
  at("warning").showModal();
  const { promise, resolve } = Promise.withResolvers();
  at("warning").addEventListener("close", () => resolve(at("warning").returnValue === "yes"), { once: true });
  return promise;
}
// Makes an event's handler that shows every failure, and ignores the event while the last one is being handled.
function guarded(run) {
  let isBusy = false;
  return async (event) => {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    try {
      await run(event);
    } catch (error) {
      if (error.isCertain) tellUntilEdited(error.message);
      else tell(`${error.message} · ${word("maybeDone")}`);
    } finally {
      isBusy = false;
    }
  };
}
const fields = (form) => Object.fromEntries(new FormData(form));
// A form that sends itself; `take` gets the answer. What was refused keeps its fields.
function wire(id, send, take) {
  at(id).addEventListener("submit", guarded(async () => {
    tell("");
    const answer = await send(fields(at(id)));
    at(id).reset();
    await take(answer);
  }));
}
function button(text, run) {
  const made = Object.assign(document.createElement("button"), { textContent: text, type: "button" });
  made.addEventListener("click", guarded(run));
  return made;
}
function row(cells, tag = "td") {
  const line = document.createElement("tr");
  cells.forEach((cell) => {
    const one = document.createElement(tag);
    one.append(cell);
    line.append(one);
  });
  return line;
}
