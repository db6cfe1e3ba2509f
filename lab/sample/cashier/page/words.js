"use strict";
// Shows the page in the chosen language. WORDS is served from words.py.
let language = localStorage.getItem("language") || "zh";
const word = (name) => (WORDS[name] || {})[language] || name;
function speak() {
  document.documentElement.lang = language;
  document.querySelectorAll("[data-word]").forEach((one) => { one.textContent = word(one.dataset.word); });
  document.getElementById("find").placeholder = word("find");
}
