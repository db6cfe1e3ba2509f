"use strict";
// The sale being entered. `key` is made once a sale, so that pressing Enter twice, or a lost answer, charges once.
// `sent` has each content that was sent under the key and got no answer.
let sale, found = [], chosen = 0, asked = 0, priced = 0, searching = null;

function beginSale() {
  sale = { key: crypto.randomUUID(), lines: [], sent: new Set() };
  at("pay").reset();
  at("find").value = "";
  [found, chosen] = [[], 0];
  asked++;
  showFound();
  showLines();
}
const tellAnd = (result) => (error) => { tellUntilEdited(error.message); return result; };
async function search() {
  const number = ++asked, text = at("find").value;
  const items = text ? await ask("search?q=" + encodeURIComponent(text)).catch(tellAnd([])) : [];
  if (number !== asked) return;
  [found, chosen] = [items, 0];
  showFound();
}
function showFound() {
  at("found").replaceChildren(...found.map((item, position) => {
    const line = document.createElement("li");
    line.className = position === chosen ? "on" : "";
    [item.code, `${item.name} ${item.strength}`, `${item.price} / ${item.unit}`].forEach((text) => {
      line.append(Object.assign(document.createElement("span"), { textContent: text }));
    });
    line.addEventListener("click", () => { chosen = position; take(); });
    return line;
  }));
}
function take() {
  if (!found[chosen]) return;
  sale.lines.push({ item: found[chosen], quantity: 1 });
  at("find").value = "";
  [found, chosen] = [[], 0];
  asked++;
  showFound();
  showLines(true);
}
function showLines(edit) {
  at("lines").replaceChildren(...sale.lines.map((line, position) => {
    const quantity = Object.assign(document.createElement("input"), { value: line.quantity, inputMode: "numeric" });
    quantity.addEventListener("input", () => { line.quantity = quantity.value; price(); });
    quantity.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      at("find").focus();
    });
    const drop = Object.assign(document.createElement("button"), { textContent: "×", type: "button", tabIndex: -1 });
    drop.addEventListener("click", () => { sale.lines.splice(position, 1); edited(); showLines(); at("find").focus(); });
    return row([line.item.code, line.item.name, line.item.price, quantity, line.amount || "", drop]);
  }));
  price();
  const inputs = at("lines").querySelectorAll("input");
  if (edit && inputs.length) inputs[inputs.length - 1].select();
}
const pairs = () => sale.lines.map((line) => [line.item.id, line.quantity]);
async function price() {
  const number = ++priced, empty = { lines: [], total: "", insurance_share: "", patient_share: "" };
  const cost = sale.lines.length
    ? await ask("price", { lines: pairs(), insurance_type: at("pay").insurance_type.value }).catch(tellAnd(empty)) : empty;
  if (number !== priced) return;
  [...at("lines").rows].forEach((line, position) => { line.cells[4].textContent = cost.lines[position]?.amount ?? ""; });
  at("total").textContent = cost.total;
  at("insurance-share").textContent = cost.insurance_share;
  at("to-pay").textContent = cost.patient_share;
}
const content = () => JSON.stringify({ ...fields(at("pay")), lines: pairs() });
const FIELD_OF_REFUSAL = { no_pharmacist: "pharmacist", same_person: "pharmacist", patient_who: "patient_name", insured_who: "insurance_no" };
async function charge() {
  if (at("find").value.trim()) {
    at("find").focus();
    return tellUntilEdited(`${word("notCharged")} · ${word("notTaken")}`);
  }
  let field = "tendered";
  const body = { ...JSON.parse(content()), key: sale.key, invoice_no: situation.shift.next_no };
  tell(word("charging"));
  at("message").className = "";
  at("charge").inert = true;  // what is typed while the printer hangs would be cleared with the sale
  try {
    const answer = await ask("charge", { ...body, tendered: body.tendered || "0" });
    finishSale(answer.record, answer.state);
  } catch (error) {
    field = FIELD_OF_REFUSAL[error.code] ?? field;
    await explainFailure(error);
  } finally {
    at("charge").inert = false;
    (sale.lines.length ? at("pay")[field] : at("find")).focus();
  }
}
function finishSale(record, now) {
  const job = now.jobs.find((one) => one.sale === record.op_key);
  beginSale();
  show(now);
  const charged = `${word("charged")} ${record.invoice_no}, ¥${record.patient_share}, ${word("change")} ¥${record.change}`;
  tell(job ? `${charged} · ${describeJob(job)}` : charged, !job);
}
const renewKey = () => Object.assign(sale, { key: crypto.randomUUID(), sent: new Set() });
// Says whether the sale was charged. If that is unknown, the sale keeps its key, so sending it again is safe.
async function explainFailure(error) {
  if (error.code === "key_reused" && sale.sent.size) return resolveDoubt();
  if (error.code === "key_reused") renewKey();
  if (!error.isCertain) sale.sent.add(content());
  const isKnown = error.isCertain && !(sale.sent.size && error.code === "locked");
  if (isKnown && error.code !== "key_reused") tellUntilEdited(`${word("notCharged")} · ${error.message}`);
  else tell(`${word(isKnown ? "notCharged" : "maybeCharged")} · ${error.message}`);
  if (["key_reused", "other_number"].includes(error.code)) show(await ask("state"));
  if (!isKnown) await resolveDoubt(error.message).catch(() => {});
}
// Asks for the sale under this key. A request that got no answer may still arrive, so the key stays.
async function resolveDoubt(cause) {
  const { record } = await ask(`sales/${sale.key}`), now = await ask("state");
  if (!record) return tellUntilEdited([word("notCharged"), cause].filter(Boolean).join(" · "));
  if (sale.sent.size === 1 && sale.sent.has(content())) return finishSale(record, now);
  // The sale was edited since it was first sent, so the one on the screen may be another.
  renewKey();
  show(now);
  tell(`${word("charged")} ${record.invoice_no}, ¥${record.patient_share} · ${word("otherSale")}`);
}
at("find").addEventListener("input", () => { searching = search(); });
// A key acts on the list for the text that was typed before it, also if that list has not arrived yet.
at("find").addEventListener("keydown", async (event) => {
  const move = { ArrowDown: 1, ArrowUp: -1 }[event.key], number = asked;
  if (event.isComposing || !(move || event.key === "Enter")) return;
  event.preventDefault();
  if (!move && !at("find").value) return at("pay").pharmacist.focus();
  await searching;
  if (number !== asked) return;
  if (!move && found.length) return take();
  if (!move) {
    tellUntilEdited(word("notFound"));
    return void (searching = search());  // the last search may have failed
  }
  chosen = Math.max(0, Math.min(found.length - 1, chosen + move));
  showFound();
});
at("pay").insurance_type.addEventListener("change", price);
at("pay").addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.target.tagName === "BUTTON" || event.target.name === "tendered") return;
  event.preventDefault();
  const all = [...at("pay").elements];
  all[all.indexOf(event.target) + 1].focus();
});
at("pay").addEventListener("submit", guarded(charge));
