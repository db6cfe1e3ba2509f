"use strict";
let situation = null, tab = "charge", lastUser = null;
const TABS = ["charge", "invoices", "shift", "centre"];

function show(now) {
  situation = now;
  ["logon", "approve", "open-shift", "tabs", "ends", "report-part", ...TABS].forEach((id) => { at(id).hidden = true; });
  at("ends").hidden = at("tabs").hidden = !now;
  at("problem").textContent = now?.problem ?? "";
  if (!now) { at("user").textContent = ""; at("logon").hidden = false; at("logon").user.focus(); return; }
  at("pc").textContent = now.pc;
  at("user").textContent = now.user.name;
  showBase(now.base);
  at("refresh").hidden = Boolean(now.batch);  // it keeps its price list
  TABS.forEach((name) => document.querySelector(`[data-tab=${name}]`).setAttribute("aria-current", name === tab));
  if (tab === "shift") { at("report-part").hidden = false; showClosedShifts(now.closed_shifts); }
  if (tab === "shift" && !now.shift && now.closed_shifts.length) return;
  if (now.user.role === "centre" || tab === "centre") { at("centre").hidden = false; return; }
  if (!now.batch) { at("approve").hidden = false; at("approve").code.focus(); return; }
  if (!now.shift) { at("open-shift").hidden = false; at("open-shift").invoice_no.focus(); return; }
  at(tab).hidden = false;
  at("next-number").textContent = now.shift.next_no > now.shift.last_no ? "—" : now.shift.next_no;
  at("last").textContent = now.last_sale ? describeSale(now.last_sale) : "";
  showInsurances(now.base ? now.base.insurances : {});
  showJobs(now.jobs);
  if (tab === "charge") at("find").focus();
  if (tab === "shift") ask("shift/report").then(showReport, tellAnd());
}
const timeOf = (moment) => new Date(moment).toLocaleString(language);
const describeSale = (last) => [`${word("lastSale")} ${last.invoice_no}`, timeOf(last.at), `¥${last.patient_share}`,
  last.reversal ? word("reversals") : `${word("change")} ¥${last.change}`].join(" · ");
const describeJob = (job) => `${word(job.state === "sending" ? "printUnknown" : "printProblem")} ${job.problem}`;
// Nothing that one user has typed or looked at stays for the next.
function forget() {
  [...document.forms].forEach((form) => form.reset());
  beginSale();
  at("report").replaceChildren();
  [tab, lastUser] = ["charge", null];
}
// After a restart or a pause, the same user goes on with the sale, and learns whether it was charged.
async function welcome(now) {
  if (now.user.name !== lastUser) forget();
  if (now.user.role === "centre") tab = "centre";
  lastUser = now.user.name;
  show(now);
  if (sale.sent.size) await resolveDoubt();
}
function showBase(base) {
  at("base").className = base && !base.old ? "" : "old";
  at("base").textContent = !base ? word("noData")
    : `${word("version")} ${base.version} · ${word("made")} ${timeOf(base.made_at)} · ${base.age_hours} ${word("age")} ${base.old ? word("old") : ""}`;
  at("approve-pc").textContent = situation.pc;
  at("approve-version").textContent = base ? base.version : "—";
}
function showInsurances(types) {
  const select = at("pay").insurance_type, kept = select.value;
  select.replaceChildren(new Option(word("none"), ""), ...Object.entries(types).map(([code, name]) => new Option(name, code)));
  select.value = kept;
}
function tellPrinted(now, invoiceNo) {
  const job = now.jobs.find((one) => one.invoice_no === invoiceNo);
  show(now);
  tell(job ? describeJob(job) : word("done"), !job);
}
function showJobs(jobs) {
  at("jobs").replaceChildren(...jobs.map((job) => {
    const press = (text, path, body) => button(text, async () => tellPrinted(await ask(`jobs/${job.id}/${path}`, body), job.invoice_no));
    const line = document.createElement("li");
    const state = word("job" + job.state[0].toUpperCase() + job.state.slice(1));
    line.append(`${word("invoiceNo")} ${job.invoice_no}: ${state} ${job.problem} `);
    line.append(...(job.state === "sending"
      ? [press(word("cameOut"), "answer", { came_out: true }), press(word("notOut"), "answer", { came_out: false })]
      : [press(word("send"), "send", {})]));
    return line;
  }));
  if (!jobs.length) at("jobs").textContent = word("noJobs");
}
function showClosedShifts(shifts) {
  at("closed-shifts").replaceChildren(...shifts.map((shift) => row([`${shift.user} · ${timeOf(shift.closed_at)}`,
    button(word("printReport"), async () => {
      const { problem } = await ask(`shifts/${shift.id}/print`, {});
      showReport(await ask(`shifts/${shift.id}/report`));
      tell(problem ? `${word("reportProblem")} ${problem}` : word("done"), !problem);
    })])));
}
function showReport(told) {
  const names = { charged: "charged_", counted: "counted_" };
  const rows = ["cash_before", "charges", "charged", "insurance_charged", "cash_taken", "reversals", "reversed", "insurance_reversed", "cash_given_back",
    "cash", "counted", "difference", "ranges", "taken_back", "next_no", "trail"];
  at("report").replaceChildren(...rows.map((name) => row([word(names[name] || name), textOf(told[name])])));
}
const textOf = (value) => value === null ? "—" : Array.isArray(value) ? value.map((one) => [].concat(one).join("–")).join(", ") : String(value);
function turn(name) {
  tab = name;
  tell("");
  show(situation);
  at(name).querySelector("input").focus({ preventScroll: true });
}

const done = (now) => { show(now); tell(word("done"), true); };
const invoicePath = (number, action) => `invoices/${encodeURIComponent(number)}/${action}`;
const click = (id, run) => at(id).addEventListener("click", guarded(run));
wire("logon", (body) => ask("logon", body), welcome);
wire("approve", (body) => ask("approve", body), done);
wire("open-shift", (body) => ask("shift", body), (now) => { tab = "charge"; done(now); });
wire("reverse", ({ invoice_no, ...body }) => ask(invoicePath(invoice_no, "reverse"), body), async (made) => {
  tell(`${word("invoiceNo")} ${made.invoice_no} · ${word("cash_given_back")} ¥${made.patient_share.slice(1)}`, true);
  show(await ask("state"));
});
wire("reprint", ({ invoice_no, ...body }) => ask(invoicePath(invoice_no, "reprint"), body), (answer) => tellPrinted(answer.state, answer.job?.invoice_no));
wire("number", (body) => ask("shift/number", body), done);
wire("close-shift", (body) => ask("shift/close", body), async (told) => {
  showReport(told);
  tell(told.problem ? `${word("reportProblem")} ${told.problem}` : word("done"), !told.problem);
  show(await ask("state"));
});
wire("users", (body) => ask("users", body), () => tell(word("done"), true));
wire("remove-user", ({ name }) => ask(`users/${encodeURIComponent(name)}/remove`, {}), () => tell(word("done"), true));
click("refresh", async () => {
  tell("");
  show(await ask("refresh", {}));
  if (!situation.problem) tell(word("done"), true);
});
click("unlock", async () => done(await ask("unlock", {})));
click("close-batch", async () => done(await ask("batch/close", {})));
click("logoff", async () => { forget(); tell(""); show(null); await ask("logoff", {}); });
click("collect", async () => {
  const file = await ask("collect", {});
  Object.assign(document.createElement("a"), { href: URL.createObjectURL(file), download: situation.pc + ".transactions" }).click();
});
at("language").addEventListener("click", () => {
  language = language === "zh" ? "en" : "zh";
  localStorage.setItem("language", language);
  speak();
  if (at("message").className === "good") tell("");  // it is in the other language; a failure must stay
  if (situation) show(situation);
});
TABS.forEach((name) => document.querySelector(`[data-tab=${name}]`).addEventListener("click", () => turn(name)));
document.addEventListener("keydown", (event) => {
  const number = ["F1", "F2", "F3", "F4"].indexOf(event.key);
  if (number >= 0 && situation) { event.preventDefault(); turn(TABS[number]); }
});
speak();
beginSale();
ask("state").then(welcome, (error) => { show(null); if (!error.isCertain) tell(error.message); });
