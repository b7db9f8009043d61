/** The parts from which all pages are built. */
import { ComponentChildren, Fragment, h, isValidElement, JSX, toChildArray } from "preact";
import { useContext, useLayoutEffect, useRef } from "preact/hooks";
import { Stale } from "./data";
import { group, quil } from "./format";

export type View = JSX.Element;
export type Child = ComponentChildren;

/** The cells of a row, or those with the attributes of its element. Without a key, its first cell identifies it. */
export type Row = Child[] | { cells: Child[]; key?: string; [attribute: string]: unknown };

/** A number or a time, with an optional unit. Such a cell is never wrapped. */
const figure = /^[\d\u00a0.:-]{1,24}( \w{1,3})?$/;

/** Describes an element. Strings become text nodes, so untrusted names are never parsed as HTML. */
export function el(tag: string, attributes: Record<string, unknown> = {}, ...children: Child[]): View {
  return h(tag, attributes, ...children);
}

export const all = (...children: Child[]): View => h(Fragment, null, ...children);

export function textOf(content: Child): string {
  return toChildArray(content).map(one => isValidElement(one) ? textOf(one.props.children) : String(one)).join("");
}

/** A button that changes only the view. Whatever asks the node for a change is an Action. */
export function button(label: Child, onClick: () => void, attributes: Record<string, unknown> = {}): View {
  return el("button", { type: "button", class: "button", onClick, ...attributes }, label);
}

/** A number on one line; the style sheet shrinks the font to fit its length. */
export function fitted(tag: string, attributes: Record<string, unknown>, value = "–"): View {
  return el(tag, { ...attributes, style: `--chars: ${value.length}` }, value);
}

export function card(title: string, className: string, ...children: Child[]): View {
  return el("section", { class: `card ${className}` }, el("h2", {}, title), ...children);
}

export const note = (content: string) => el("p", { class: "dim" }, ...withCode(content));

export const warning = (content?: string) => content && el("p", { class: "warn" }, ...withCode(content));

/** Numbers below their labels, each with an optional tooltip. */
export function stats(values: Record<string, string | undefined | [string, string]>): View {
  return el("div", { class: "stats" }, Object.entries(values).map(([label, value]) => {
    const [text, title] = [value].flat();
    return el("div", { class: "stat", key: label }, el("span", {}, label), fitted("b", { title }, text));
  }));
}

export function facts(rows: string[][]): View {
  return el("dl", {}, rows.map(([name, value]) => all(el("dt", {}, name), el("dd", {}, value))));
}

/** Shows the parts between backticks as code. */
export function withCode(sentence: string): Child[] {
  return sentence.split("`").map((part, index) => index % 2 === 0 ? part : el("code", {}, part));
}

/** An amount in QUIL, with the exact units as a tooltip. */
export const amount = (units: string) => el("span", { class: "figure", title: `${group(units)} units` }, quil(units));

/** Stands in for data that has not arrived. The style sheet shows the text that matches the state of the page. */
export function placeholder(): View {
  return el("span", { class: "placeholder" }, el("span", {}, "Loading…"), el("span", {}, "Not available."));
}

/** A statement about the present, which old data does not allow. */
export const verdict = (...children: Child[]) => h(Verdict, null, ...children);

function Verdict({ children }: { children?: Child }): Child {
  return useContext(Stale) ? el("span", { class: "dim" }, "Unknown, because the data is old.") : children;
}

/** A state with a coloured dot. With old data it is grey, and in the past tense. */
export const state = (label: string, dot = "") => h(State, { dot }, label);

function State({ dot, children }: { dot: string; children?: Child }): View {
  const isStale = useContext(Stale);
  return el("span", { class: "figure" }, el("span", { class: `dot ${isStale ? "" : dot}` }),
    isStale && "last seen: ", children);
}

/** @param rows Undefined until they have arrived. */
export function table(columns: string[], rows: Row[] | undefined, empty: string, className = "", head?: Child): View {
  const seen = new Map<string, number>();
  const body = rows?.map(row => {
    const { cells, key = textOf(cells[0]), ...attributes } = Array.isArray(row) ? { cells: row, key: undefined } : row;
    seen.set(key, (seen.get(key) ?? 0) + 1);
    // A phone hides the header, and shows each cell below the name of its column.
    return el("tr", { ...attributes, key: `${seen.get(key)} ${key}` }, cells.map((cell, at) => el("td", {
      "data-column": columns[at], class: typeof cell !== "object" && figure.test(String(cell)) ? "figure" : undefined,
    }, cell === "" ? undefined : cell)));
  });
  const message = el("tr", { class: "empty" },
    el("td", { colspan: columns.length }, rows ? verdict(...withCode(empty)) : placeholder()));
  return el("div", { class: "scroll", tabindex: 0 }, el("table", { class: className },
    el("thead", {}, el("tr", {}, head ?? columns.map(column => el(column ? "th" : "td", {}, column)))),
    el("tbody", {}, body?.length ? body : message)));
}

/** Scrolls the details of a selection into sight, when it is made and when they have arrived. */
export function useReveal(selection: string, hasArrived: boolean) {
  const element = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (selection !== "")
      element.current?.scrollIntoView({ block: "nearest" });
  }, [selection, hasArrived]);
  return element;
}
