"use strict";
(() => {
  const data = JSON.parse(document.getElementById("data").textContent);
  const section = document.getElementById("scenarios");
  const rowsAtOnce = 200;
  // The gravest first, as buttons that choose.
  const order = ["failed", "inconclusive", "accepted", "skipped", "passed"];

  const make = (name, kind, text) => {
    const element = document.createElement(name);
    if (kind) element.className = kind;
    if (text !== undefined) element.textContent = text;
    return element;
  };
  const kindOf = (cell) => (cell ? data.kinds[cell[0]] : "not-run");

  // There may be 100,000: what only some of them are asked for is made then.
  class Scenario {
    constructor(row) {
      [this.id, this.title, this.suiteIndex, this.cited, this.cells] = row;
    }
    get suite() { return data.suites[this.suiteIndex]; }
    get requirements() { return this.cited.map((index) => data.requirements[index]); }
    get differs() {
      const kinds = this.cells.filter(Boolean).map(kindOf);
      return new Set(kinds).size > 1;
    }
    includes(word) {
      this.text ??= [this.id, this.title, ...this.requirements].join("\n").toLowerCase();
      return this.text.includes(word);
    }
  }
  const scenarios = data.rows.map((row) => new Scenario(row));
  const ranks = data.kinds.map((kind) => order.indexOf(kind));
  const rankOf = ({ cells }) => Math.min(...cells.map((cell) => (cell ? ranks[cell[0]] : Infinity)));

  const chosen = { text: "", suite: "", question: null, kinds: new Set(), differs: false };
  let found = scenarios;
  let shown = 0;

  const addCopy = (parent) => {
    for (const command of parent.querySelectorAll(".command:not(:has(button))")) {
      const button = make("button", "", "Copy");
      button.type = "button";
      button.addEventListener("click", async () => {
        const code = command.querySelector("code");
        try {
          await navigator.clipboard.writeText(code.textContent);
          button.textContent = "Copied";
        } catch {
          getSelection().selectAllChildren(code);
        }
      });
      command.append(button);
    }
  };

  const detailOf = (scenario) => {
    const detail = make("div", "detail");
    detail.append(make("p", "title", scenario.title));
    detail.append(make("p", "known", `${scenario.suite}, ${scenario.requirements.join(" ")}`));
    const sides = make("div", "sides");
    scenario.cells.forEach((cell, index) => {
      const side = make("div");
      if (data.targets.length > 1) side.append(make("h3", "", data.targets[index]));
      if (cell && cell.length > 2) {
        const part = make("div");
        part.innerHTML = data.details[cell[2]];  // the report's own, in which all text is escaped
        const title = part.querySelector(".title");
        if (title) title.remove();
        side.append(part);
      } else {
        side.append(make("p", "", cell ? `${kindOf(cell)} in ${cell[1]} s` : "not run"));
      }
      sides.append(side);
    });
    detail.append(sides);
    addCopy(detail);
    return detail;
  };

  const rowOf = (scenario) => {
    const row = make("div", "row");
    const button = make("button");
    button.type = "button";
    button.setAttribute("aria-expanded", "false");
    for (const cell of scenario.cells)
      button.append(make("span", `kind ${kindOf(cell)}`, kindOf(cell)));
    button.append(make("span", "id", scenario.id));
    if (scenario.cells.length === 1 && scenario.cells[0])
      button.append(make("span", "count", `${scenario.cells[0][1].toFixed(3)} s`));
    button.addEventListener("click", () => {
      const isOpen = row.classList.toggle("open");
      button.setAttribute("aria-expanded", String(isOpen));
      if (isOpen) row.append(detailOf(scenario));
      else row.lastChild.remove();
    });
    row.append(button);
    return row;
  };

  const filters = make("div", "filters");
  const count = make("p", "known");
  const list = make("div");
  const more = make("button", "more", "More");
  more.type = "button";

  const showMore = () => {
    const next = found.slice(shown, shown + rowsAtOnce);
    shown += next.length;
    list.append(...next.map(rowOf));
    more.hidden = shown >= found.length;
  };

  const choose = () => {
    const words = chosen.text.toLowerCase().split(/\s+/).filter(Boolean);
    found = scenarios.filter((one) => (!chosen.suite || one.suite === chosen.suite)
      && (!chosen.question || chosen.question.has(one.id))
      && (!chosen.differs || one.differs)
      && (chosen.kinds.size === 0 || one.cells.some((cell) => chosen.kinds.has(kindOf(cell))))
      && words.every((word) => one.includes(word)));
    if (chosen.question) found.sort((a, b) => rankOf(a) - rankOf(b));
    count.textContent = found.length === scenarios.length
      ? `${scenarios.length.toLocaleString("en")} scenarios`
      : `${found.length.toLocaleString("en")} of ${scenarios.length.toLocaleString("en")} scenarios`;
    list.replaceChildren();
    shown = 0;
    showMore();
  };

  const search = make("input");
  search.type = "search";
  search.placeholder = "Search id, title, requirement";
  search.setAttribute("aria-label", search.placeholder);
  search.addEventListener("input", () => {
    chosen.text = search.value;
    choose();
  });
  filters.append(search);

  const questions = new Map(Object.entries(data.questions));
  const question = make("select");
  question.setAttribute("aria-label", "Category of the scorecard");
  question.append(new Option("all categories", ""));
  for (const [id, { title }] of questions) question.append(new Option(title, id));
  const setQuestion = (id) => {
    question.value = questions.has(id) ? id : "";
    chosen.question = questions.has(id) ? new Set(questions.get(id).scenarios) : null;
  };
  question.addEventListener("change", () => {
    setQuestion(question.value);
    choose();
  });
  if (questions.size > 0) filters.append(question);

  if (data.suites.length > 1) {
    const suite = make("select");
    suite.setAttribute("aria-label", "Suite");
    suite.append(new Option("all suites", ""));
    for (const name of data.suites) suite.append(new Option(name, name));
    suite.addEventListener("change", () => {
      chosen.suite = suite.value;
      choose();
    });
    filters.append(suite);
  }

  const counts = new Map();
  const addOne = (kind) => counts.set(kind, (counts.get(kind) || 0) + 1);
  for (const { cells } of scenarios) {
    if (cells.length === 1) addOne(kindOf(cells[0]));
    else new Set(cells.map(kindOf)).forEach(addOne);
  }
  for (const kind of order.filter((name) => counts.has(name))) {
    const button = make("button", "", `${kind} ${counts.get(kind).toLocaleString("en")}`);
    button.type = "button";
    button.setAttribute("aria-pressed", "false");
    button.addEventListener("click", () => {
      const isChosen = !chosen.kinds.delete(kind);
      if (isChosen) chosen.kinds.add(kind);
      button.setAttribute("aria-pressed", String(isChosen));
      choose();
    });
    filters.append(button);
  }

  if (data.targets.length > 1) {
    const label = make("label");
    const box = make("input");
    box.type = "checkbox";
    box.addEventListener("change", () => {
      chosen.differs = box.checked;
      choose();
    });
    label.append(box, "targets differ");
    filters.append(label);
  }

  const clearFilters = () => {
    Object.assign(chosen, { suite: "", kinds: new Set(), differs: false });
    for (const select of filters.querySelectorAll("select")) select.value = "";
    for (const box of filters.querySelectorAll("[type=checkbox]")) box.checked = false;
    for (const button of filters.querySelectorAll("button"))
      button.setAttribute("aria-pressed", "false");
  };

  // "#q=TEXT" searches, and opens the scenario of that name. "#row=ID" lists the scenarios of a row
  // of the scorecard, and "#ID" opens a known defect.
  const follow = () => {
    const [, name, value] = location.hash.match(/^#(q|row)=(.*)/) ?? [];
    if (!name) {
      document.getElementById(location.hash.slice(1))?.setAttribute("open", "");
      return;
    }
    clearFilters();
    setQuestion(name === "row" ? value : "");
    chosen.text = search.value = name === "q" ? decodeURIComponent(value) : "";
    choose();
    const index = found.findIndex((one) => one.id === chosen.text);
    if (index >= 0 && index < shown) list.children[index].firstChild.click();
    section.scrollIntoView();
  };

  more.addEventListener("click", showMore);
  new IntersectionObserver((entries) => {
    if (entries.some((entry) => entry.isIntersecting) && !more.hidden) showMore();
  }, { rootMargin: "600px" }).observe(more);
  section.append(filters, count, list, more);
  addCopy(document);
  choose();
  window.addEventListener("hashchange", follow);
  // A second click on the same link does not change the hash.
  document.addEventListener("click", (event) => {
    if (event.target.closest("a")?.href === location.href) follow();
  });
  follow();
})();
