/** The small parts from which the pages of apps are built. */
import { Child, el, placeholder, text } from "./dom";
import { time } from "./format";

export type Tone = "good" | "busy" | "warn" | "bad" | "plain";

/** A part of a page that is drawn again only when its data changes, so that polls keep the focus and the selection. */
export class Slot {
  readonly root: HTMLElement;
  private shown?: string;

  constructor(className = "", waiting: Child = placeholder()) {
    this.root = el("div", { class: className }, waiting);
  }

  draw(data: unknown, content: () => Child[]): void {
    if (this.shown === (this.shown = JSON.stringify([data])))
      return;
    const focused = this.root.contains(document.activeElement) ? document.activeElement : null;
    this.root.replaceChildren(...el("div", {}, ...content()).childNodes);
    if (focused)
      findTwin(this.root, focused)?.focus({ preventScroll: true });
  }
}

const nameOf = (one: Element) => one.getAttribute("href") ?? one.ariaLabel ?? one.textContent;

/** The link or button that has taken the place of one that was drawn again. */
export function findTwin(within: Element, old: Element): HTMLElement | undefined {
  return [...within.querySelectorAll<HTMLElement>(old.tagName)].find(one => nameOf(one) === nameOf(old));
}

export function badge(label: string, tone: Tone = "plain"): HTMLElement {
  return el("span", { class: `badge ${tone}` }, label);
}

export function section(title: string, tools: Child[], ...content: Child[]): HTMLElement {
  return el("section", { class: "card" },
    el("div", { class: "card-head" }, el("h2", {}, title), el("div", { class: "buttons" }, ...tools)), ...content);
}

export function emptyState(title: string, ...content: Child[]): HTMLElement {
  return el("div", { class: "empty-state" }, el("b", {}, title), el("p", { class: "dim" }, ...content));
}

export function callout(tone: Tone, content: Child[], ...tools: Child[]): HTMLElement {
  return el("div", { class: `callout ${tone}` }, el("p", {}, ...content), el("div", { class: "buttons" }, ...tools));
}

export function outsideLink(url: string): HTMLElement {
  return el("a", { href: url, target: "_blank", rel: "noopener noreferrer" }, url);
}

export function copyable(value: string, name: string): HTMLElement {
  const lines = el("pre", {}, value);
  const button = el("button", { type: "button", class: "button", "aria-label": `Copy: ${name}` }, "Copy");
  button.addEventListener("click", () => {
    getSelection()?.selectAllChildren(lines);
    navigator.clipboard?.writeText(value).then(() => text(button, "Copied")).catch(() => undefined);
  });
  return el("div", { class: "copyable" }, lines, button);
}

/** A time in the past. `updateAges` keeps it current. */
export function age(timestamp: string): HTMLElement {
  return el("time", { class: "age", datetime: timestamp, title: time(timestamp) }, ageText(timestamp));
}

export function updateAges(within: Element): void {
  within.querySelectorAll<HTMLTimeElement>("time.age").forEach(one => text(one, ageText(one.dateTime)));
}

function ageText(timestamp: string): string {
  const minutes = Math.floor((Date.now() - Date.parse(timestamp)) / 60_000);
  if (minutes < 60)
    return minutes < 1 ? "just now" : `${minutes} min ago`;
  return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h ago` : `${Math.floor(minutes / (24 * 60))} days ago`;
}
