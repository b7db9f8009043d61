import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Action, Field, FieldOptions, isRepeat, pending, perform, progress } from "./action";
import { describe } from "./api";
import { Child, el, View, withCode } from "./dom";

interface Props {
  act: Action;
  /** See `perform`. */
  id?: string;
  /** Whether the rare fields must be seen. */
  showsAll?: boolean;
  onStart?(): void;
  onEnd?(result: unknown, failure?: string): void;
  /** Further buttons. */
  children?: Child;
}

type Input = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;

/** The form of an action. After a failure it keeps its values, so that they can be corrected. */
export function Form({ act, id, showsAll, onStart, onEnd, children }: Props): View {
  const [own, [trouble, setTrouble], alert] = [useId(), useState(""), useRef<HTMLElement>(null)];
  const [isPending, step] = [pending.use().includes(id ?? own), progress.use()];
  const fields = Object.entries(act.fields ?? {})
    .map(([label, field], at) => ({ label, id: `${own}-${at}`, options: optionsOf(field) }));
  useLayoutEffect(() => void (trouble && alert.current?.scrollIntoView({ block: "nearest" })), [trouble]);

  async function onSubmit(event: Event): Promise<void> {
    event.preventDefault();
    if (pending.value.includes(id ?? own))
      return;
    const values = fields.map(one => valueOf(document.getElementById(one.id) as Input));
    setTrouble("");
    onStart?.();
    try {
      const result = await perform(id ?? own, () => act.run(...values));
      onEnd?.(result);
    } catch (error) {
      setTrouble(describe(error));
      onEnd?.(undefined, describe(error));
    }
  }

  const rare = fields.filter(one => one.options.isRare);
  // The button is not disabled while it waits, because it would lose the focus.
  const submit = el("button", {
    type: "submit", class: act.warning ? "button grave" : "button primary", "aria-disabled": isPending || undefined,
    onClick: (event: Event) => isRepeat(event) && event.preventDefault(),
  }, act.submit ?? act.name);
  return el("form", { class: "form", onSubmit }, fields.filter(one => !one.options.isRare).map(fieldOf),
    rare.length > 0 && el("details", { open: showsAll }, el("summary", {}, "More options"), rare.map(fieldOf)),
    el("p", { class: "form-trouble", role: "alert", ref: alert }, trouble && withCode(trouble)),
    el("div", { class: "buttons" }, submit, children, isPending && el("span", { class: "dim" }, step)));
}

function optionsOf(field: Field): FieldOptions {
  return typeof field === "string" ? { value: field }
    : Array.isArray(field) ? { choices: Object.fromEntries(field.map(one => [one, one])) } : field;
}

function fieldOf({ label, id, options }: { label: string; id: string; options: FieldOptions }): View {
  const { hint, isChecked } = options;
  return el("div", { class: isChecked === undefined ? "field" : "field checkbox", key: label },
    el("label", { for: id }, label), inputOf(options, { id, "aria-describedby": hint && `${id}-hint` }),
    hint && el("p", { id: `${id}-hint`, class: "hint" }, withCode(hint)));
}

function inputOf({ value, lines, choices, isChecked, onFiles, ...field }: FieldOptions, names: object): View {
  if (choices) {
    return el("select", { ...names }, Object.entries(choices)
      .map(([label, one]) => el("option", { value: one, selected: one === value }, label)));
  }
  if (isChecked !== undefined)
    return el("input", { ...names, type: "checkbox", defaultChecked: isChecked });
  if (onFiles) {
    const onChange = (event: Event) => onFiles([...(event.target as HTMLInputElement).files!]);
    return el("input", { ...names, type: "file", multiple: true, required: true, onChange });
  }
  if (field.time)
    return el("input", { ...names, type: "datetime-local", step: "1", required: true, defaultValue: value });
  const text = {
    ...names, required: field.isRequired, placeholder: field.example, defaultValue: lines ?? value,
    spellcheck: false, autocapitalize: "off", autocomplete: field.secret ? "new-password" : "off",
  };
  return lines === undefined ? el("input", { ...text, type: field.secret ? "password" : "text" })
    : el("textarea", { ...text, rows: 6, onInput: (event: Event) => field.onText?.((event.target as Input).value) });
}

/** The first line of a file keeps its indentation. */
function valueOf(input: Input): string {
  if (input instanceof HTMLInputElement && input.type === "checkbox")
    return input.checked ? "on" : "";
  return input instanceof HTMLTextAreaElement ? input.value : input.value.trim();
}
