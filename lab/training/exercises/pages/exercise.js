"use strict";
// The page is fetched again every second and a half. Only sections that have changed are replaced, so what a person
// is typing, and the hospital's page in its frame, stay as they are.

const PERIOD = 1500, PATIENCE = 8000, SHOWN = 6000, DOUBLE_TAP = 1000; // milliseconds
const toast = document.getElementById("toast");
const sections = (page) => Array.from(page.querySelector("main").children);
const known = new Map(sections(document).map((section) => [section.id, section.outerHTML]));
let quietAt = 0, reloadAt = 0, latest = 0, isClosed = false, lastSent = {};

function say(text) {
  toast.textContent = text;
  quietAt = Date.now() + SHOWN;
}

// A section may change while a person types into it, as an inject does when a colleague answers. It then waits.
const hasUnsentText = (section) => [...section.querySelectorAll("textarea")].some((field) => field.value !== field.defaultValue);

function replace(section) {
  document.getElementById(section.id).replaceWith(section);
  if (document.activeElement === document.body) section.querySelector("#patient input[name=said]")?.focus();
  if (!section.querySelector(".urgent")) return;
  if (document.activeElement.matches("input, textarea")) document.activeElement.scrollIntoView({ block: "nearest" });
  else scrollTo(0, 0); // it stands above the patient, whom it must not cover
}

async function refresh() {
  const number = ++latest, stop = new AbortController();
  setTimeout(() => stop.abort(), PATIENCE);
  try {
    const answer = await fetch(location.pathname, { signal: stop.signal });
    const text = await answer.text();
    if (number !== latest) return;
    if (!answer.ok) return say(text);
    const page = new DOMParser().parseFromString(text, "text/html");
    if (page.body.dataset.closed) {
      isClosed = true;
      return document.body.replaceWith(page.body);
    }
    if (page.body.dataset.seat !== document.body.dataset.seat) return location.reload(); // another card was scanned
    for (const section of sections(page)) {
      if (known.get(section.id) === section.outerHTML || hasUnsentText(document.getElementById(section.id))) continue;
      known.set(section.id, section.outerHTML);
      replace(section);
    }
    if (Date.now() > quietAt || toast.textContent === document.body.dataset.offline) toast.textContent = "";
  } catch (problem) {
    if (Date.now() > quietAt) say(document.body.dataset.offline);
  }
}

async function submitted(event) {
  event.preventDefault();
  const form = event.target, button = event.submitter || form.querySelector("button:enabled");
  if (form.dataset.sure && !confirm(form.dataset.sure)) return;
  const values = Object.fromEntries(new FormData(form));
  if (button.name) values[button.name] = button.value;
  const body = JSON.stringify(values), hadFocus = document.activeElement === button;
  if (body === lastSent.body && Date.now() < lastSent.at + DOUBLE_TAP) return;
  button.disabled = true;
  try {
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(location.pathname, { method: "POST", headers, body });
    lastSent = answer.ok ? { body, at: Date.now() } : {};
    if (answer.ok) form.reset();
    say(answer.ok ? form.dataset.done : answer.status === 409 ? (await answer.json()).error.message : await answer.text());
    await refresh();
  } catch (problem) {
    say(document.body.dataset.offline);
  }
  button.disabled = false;
  if (hadFocus && document.activeElement === document.body) button.focus({ preventScroll: true });
}

// The frame is as high as its page, so that a phone has only one thing to scroll, and the form that the patients need
// comes first. A page that did not load, because the room's network was gone, is asked for again.
function tendFrame() {
  const frame = document.querySelector("iframe"), page = frame && frame.contentDocument;
  if (page && page.body) {
    frame.style.height = page.documentElement.offsetHeight + "px";
    const errand = document.querySelector("[data-step]");
    for (const title of errand ? page.querySelectorAll("form h2") : []) {
      if (title.textContent === errand.dataset.step) title.parentElement.style.order = -1;
    }
  } else if (frame && !page && Date.now() > reloadAt) {
    reloadAt = Date.now() + PATIENCE;
    frame.src = frame.getAttribute("src");
  }
}

async function poll() {
  await refresh();
  if (!isClosed) setTimeout(poll, PERIOD);
}

// The page may change between the two taps of a double tap, so that the second hits another button.
document.addEventListener("click", (event) => {
  if (event.detail > 1 && event.target.closest("form button")) event.preventDefault();
});
document.addEventListener("submit", submitted);
setInterval(tendFrame, 300);
setTimeout(poll, 300);
