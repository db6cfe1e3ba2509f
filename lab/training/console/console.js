"use strict";
// The server renders everything. This fetches the parts marked data-live again, and sends the desk's forms.
const root = document.documentElement;
const all = (selector) => [...document.querySelectorAll(selector)];
const gone = document.getElementById("gone");
const noConnection = gone.textContent;
let fetched = performance.now();

// A reply goes with its drill. When a seat's next drill has started, nothing that was typed for the last one stays.
function forgetLastTrainee({ dataset: { lab, attempt, began } }) {
  const seat = all("[data-lab]").find((section) => section.dataset.lab === lab);
  if (!seat) return;
  if (seat.dataset.began !== began) seat.querySelector("output").textContent = "";
  seat.dataset.began = began;
  if (!attempt || seat.dataset.attempt === attempt) return;
  seat.dataset.attempt = attempt;
  seat.querySelector("output").textContent = "";
  for (const name of ["who", "staff_number", "department", "drill", "text"]) seat.querySelector(`[name=${name}]`).value = "";
}

async function refresh() {
  let reason = noConnection;
  try {
    const address = new URL(location);
    address.searchParams.set("live", "true");
    const answer = await fetch(address, { signal: AbortSignal.timeout(20000) });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    reason = page.getElementById("refusal")?.textContent ?? reason;
    if (!answer.ok) throw new Error(reason);
    if (page.querySelectorAll("[data-lab]").length < all("[data-lab]").length) return location.reload(); // a removed seat
    page.querySelectorAll("[data-lab]").forEach(forgetLastTrainee);
    const focused = document.activeElement;
    for (const fresh of page.querySelectorAll("[data-live]")) {
      const part = document.getElementById(fresh.id);
      if (!part) return location.reload(); // a new seat
      if (part.innerHTML !== fresh.innerHTML) part.replaceChildren(...fresh.childNodes);
    }
    // The start and the end of a drill each hide the form that was just used.
    if (!focused.checkVisibility()) focused.closest("[data-lab]")?.querySelector("h2").focus();
    fetched = performance.now();
    gone.hidden = true;
  } catch {
    if (gone.textContent !== reason) gone.textContent = reason;
    gone.hidden = false;
  }
  setTimeout(refresh, 1000);
}

// Clocks go on from the server's figure, so this computer's own time plays no part.
function tick() {
  for (const clock of gone.hidden ? all(".clock") : []) {
    const seconds = Math.floor(Number(clock.dataset.seconds) + (performance.now() - fetched) / 1000);
    clock.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  }
}

async function send(event) {
  event.preventDefault();
  const { sure } = event.submitter.dataset;
  if (sure && !confirm(sure)) return;
  const seat = event.target.closest("section"), output = seat.querySelector("output");
  const body = JSON.stringify({ lab: seat.dataset.lab, ...Object.fromEntries(new FormData(event.target, event.submitter)) });
  const headers = { "Content-Type": "application/json", "X-Lab": "console" };
  output.textContent = "…";
  try {
    const answer = await fetch(`/desk?lang=${root.lang}`, { method: "POST", headers, body });
    output.textContent = (await answer.json()).said ?? answer.statusText;
  } catch {
    output.textContent = noConnection;
  }
}

function offerPossibleTargets(fault) {
  const target = fault.form.elements.target, servers = [...target.options];
  const narrow = () => {
    const possible = fault.selectedOptions[0].dataset.hosts.split(" "), chosen = target.value;
    target.replaceChildren(...servers.filter((server) => possible.includes(server.value)));
    target.value = possible.includes(chosen) ? chosen : possible[0];
  };
  fault.addEventListener("change", narrow);
  narrow();
}

root.dataset.theme = localStorage.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
document.getElementById("theme").addEventListener("click", () => {
  localStorage.theme = root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
});
// The page may move between the clicks of a double click, so the second could hit another button.
document.addEventListener("click", (event) => {
  if (event.detail > 1 && event.target.closest("form button")) event.preventDefault();
});
document.addEventListener("submit", send);
all("select[name=fault]").forEach(offerPossibleTargets);
setInterval(tick, 250);
setTimeout(refresh, 1000);
