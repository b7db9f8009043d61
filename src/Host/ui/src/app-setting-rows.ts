/** The rows of an app's settings, and the fields that several forms share. */
import { Action, Field } from "./action";
import { buttons } from "./dialogs";
import { Child, el, View, withCode } from "./dom";

export interface Setting { name: string; value?: Child; hint?: string; acts?: Action[] }

export const words = (list: string) => list.split(/[\s,]+/).filter(Boolean);

/** Takes `volume=/data` as well as `--volume=/data`, one in each line. */
export const flagsIn = (lines: string) =>
  lines.split("\n").map(one => one.trim()).filter(Boolean).map(one => `--${one.replace(/^-+/, "")}`);

/** Leaves out the rows that have neither a value nor a hint. */
export function settingRows(rows: Setting[]): View {
  return el("ul", { class: "rows" }, ...rows.filter(row => row.value || row.hint).map(row =>
    el("li", { class: "setting", key: row.name }, el("b", {}, row.name),
      el("div", {}, row.value, row.hint && el("p", { class: "hint" }, ...withCode(row.hint))),
      el("div", { class: "buttons" }, buttons(row.acts ?? [], row.name)))));
}

export function nameField(app: string): Record<string, Field> {
  return { "Type the app's name": { isRequired: true, hint: `To confirm, type \`${app}\`.` } };
}

export function confirmed<T>(app: string, typed: string, act: () => Promise<T>): Promise<T> {
  return typed === app ? act() : Promise.reject(new Error(`Type ${app} to confirm.`));
}
