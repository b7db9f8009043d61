import { group, quil } from "./format";

export type Child = Node | string | number | null | undefined | false;

/** A number or a time, with an optional unit. Such a cell is never wrapped. */
const figure = /^[\d\u00a0.:-]{1,24}( \w{1,3})?$/;

/** Creates an element. Strings become text nodes, so untrusted names are never parsed as HTML. */
export function el<K extends keyof HTMLElementTagNameMap>(
  tag: K, attributes: Record<string, string> = {}, ...children: Child[]): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    // The page's security policy forbids style attributes, but not styles set by script.
    if (name === "style")
      element.style.cssText = value;
    else
      element.setAttribute(name, value);
  }
  append(element, children);
  return element;
}

export function svg(tag: string, attributes: Record<string, string>, ...children: Child[]): SVGElement {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes))
    element.setAttribute(name, value);
  append(element, children);
  return element;
}

export function text(element: Element, value: string): void {
  if (element.textContent !== value)
    element.textContent = value;
}

/** Shows a number on one line; the style sheet shrinks the font to fit its length. */
export function number(element: HTMLElement, value: string): void {
  text(element, value);
  element.style.setProperty("--chars", String(value.length));
}

/** Labels each cell with its column, for phones, where the table header is hidden. */
export function labelled(row: HTMLElement, columns: readonly string[]): HTMLElement {
  [...row.children].forEach((cell, at) => (cell as HTMLElement).dataset.column = columns[at]);
  return row;
}

export function card(title: string, className: string, ...children: Child[]): HTMLElement {
  return el("section", { class: `card ${className}` }, el("h2", {}, title), ...children);
}

/** A label above a number that can be changed. */
export function stat(label: string): { root: HTMLElement; set(value: string, title?: string): void } {
  const value = el("b", {}, "–");
  const root = el("div", { class: "stat" }, el("span", {}, label), value);
  return {
    root,
    set(next, title) {
      number(value, next);
      if (title !== undefined)
        value.title = title;
    },
  };
}

export function note(content: string): HTMLElement {
  return el("p", { class: "dim" }, content);
}

export function stats(values: Record<string, string>): HTMLElement {
  return el("div", { class: "stats" }, ...Object.entries(values).map(([label, value]) => {
    const one = stat(label);
    one.set(value);
    return one.root;
  }));
}

/** Shows the parts between backticks as code. */
export function withCode(sentence: string): (string | HTMLElement)[] {
  return sentence.split("`").map((part, index) => index % 2 === 0 ? part : el("code", {}, part));
}

/** An amount in QUIL, with the exact units as a tooltip. */
export function amount(units: string): HTMLElement {
  return el("span", { class: "figure", title: `${group(units)} units` }, quil(units));
}

/** Stands in for data that has not arrived. The style sheet shows the text that matches the state of the page. */
export function placeholder(): HTMLElement {
  return el("span", { class: "placeholder" }, el("span", {}, "Loading…"), el("span", {}, "Not available."));
}

export function messageRow(columns: number, message: Child = placeholder()): HTMLElement {
  return el("tr", { class: "empty" }, el("td", { colspan: String(columns) }, message));
}

/** A table that shows a placeholder until `rows` is first called, and the text `empty` if there are no rows. */
export function table(
  columns: string[], empty: string, className = ""): { root: HTMLElement; rows(next: Child[][]): void } {
  const body = el("tbody", {}, messageRow(columns.length));
  const head = el("tr");
  for (const column of columns)
    head.append(el("th", {}, column));
  return {
    root: el("div", { class: "scroll" }, el("table", { class: className }, el("thead", {}, head), body)),
    rows(next) {
      if (next.length === 0) {
        body.replaceChildren(messageRow(columns.length, empty));
        return;
      }
      body.replaceChildren(...next.map(cells => {
        const row = el("tr");
        for (const cell of cells)
          row.append(el("td", figure.test(String(cell)) ? { class: "figure" } : {}, cell));
        return labelled(row, columns);
      }));
    },
  };
}

function append(element: Element, children: Child[]): void {
  for (const child of children) {
    if (child !== null && child !== undefined && child !== false)
      element.append(child instanceof Node ? child : String(child));
  }
}
