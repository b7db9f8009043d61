/** The larger parts of pages. */
import { h } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { Stale } from "./data";
import { button, Child, el, View } from "./dom";
import { duration, time } from "./format";

export type Tone = "good" | "busy" | "warn" | "bad" | "plain";

/** A tone is a judgement of the present, so old data has none. */
export const badge = (label: string, tone: Tone = "plain") => h(Badge, { label, tone });

function Badge({ label, tone }: { label: string; tone: Tone }): View {
  return useContext(Stale) && tone !== "plain"
    ? el("span", { class: "badge plain" }, `Was ${label.toLowerCase()}`)
    : el("span", { class: `badge ${tone}` }, label);
}

export function section(title: string, tools: Child, ...content: Child[]): View {
  return el("section", { class: "card" },
    el("div", { class: "card-head" }, el("h2", {}, title), el("div", { class: "buttons" }, tools)), ...content);
}

export function emptyState(title: string, ...content: Child[]): View {
  return el("div", { class: "empty-state" }, el("b", {}, title), el("p", { class: "dim" }, ...content));
}

export function callout(tone: Tone, content: Child[], ...tools: Child[]): View {
  return el("div", { class: `callout ${tone}` }, el("p", {}, ...content), el("div", { class: "buttons" }, ...tools));
}

export const outsideLink = (url: string) => el("a", { href: url, target: "_blank", rel: "noopener noreferrer" }, url);

export function bar(label: string, value: number, max: number): View {
  return el("progress", { "aria-label": label, value, max: Math.max(max, 1) });
}

export const copyable = (value: string, name: string) => h(Copyable, { value, name });

function Copyable({ value, name }: { value: string; name: string }): View {
  const [label, setLabel] = useState("Copy");
  const copy = () => navigator.clipboard.writeText(value).then(() => "Copied", () => "Not copied").then(setLabel);
  return el("div", { class: "copyable" }, el("pre", { tabindex: 0 }, value),
    button(label, copy, { "aria-label": `Copy: ${name}` }));
}

/** The time, in milliseconds since 1970. It draws its component again at this interval. */
export function useNow(milliseconds: number): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks(ticks => ticks + 1), milliseconds);
    return () => clearInterval(timer);
  }, [milliseconds]);
  return Date.now();
}

/** How long ago something happened, to the second. */
export const elapsed = (since: number) => h(Elapsed, { since });

function Elapsed({ since }: { since: number }): View {
  return el("span", { "aria-live": "off" }, duration(Math.max(0, useNow(1000) - since) / 1000));
}

/** A time in the past, roughly. */
export function age(timestamp: string): View {
  const minutes = Math.floor((Date.now() - Date.parse(timestamp)) / 60_000);
  const text = minutes < 1 ? "just now" : minutes < 60 ? `${minutes} min ago`
    : minutes < 48 * 60 ? `${Math.floor(minutes / 60)} h ago` : `${Math.floor(minutes / (24 * 60))} days ago`;
  return el("time", { class: "age", datetime: timestamp, title: time(timestamp) }, text);
}
