import { el } from "./dom";

/** An initial value, a list of choices, or a description. */
export type Field = string | string[] | {
  value?: string;
  /** The initial value of a text of several lines. */
  lines?: string;
  /** The values of a list, by their labels. */
  choices?: Record<string, string>;
  /** Makes it a checkbox, whose value is "on" or "". */
  isChecked?: boolean;
  secret?: boolean; time?: boolean; isRequired?: boolean; hint?: string; example?: string;
};

/** An action that the user can run. If it returns a string or an element, that is displayed. */
export interface Action {
  name: string;
  /** The heading of its dialog, if that is not the name. */
  title?: string;
  /** The form fields by label. */
  fields?: Record<string, Field>;
  /** The text of the form's button, if that is not the name. */
  submit?: string;
  /** Whether the form stays above its result. */
  staysOpen?: boolean;
  /** It is hidden from sessions without this right; the default is "all". */
  needs?: "deploy";
  /** The confirmation text of an irreversible action. */
  warning?: string;
  /** The confirmation text of an action that can be undone. */
  help?: string;
  /** What to announce after a success. */
  done?: string;
  isPrimary?: boolean;
  run(...values: string[]): Promise<unknown>;
}

export type Input = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;

export function inputOf(field: Field): Input {
  if (typeof field === "string")
    return inputOf({ value: field });
  if (Array.isArray(field))
    return el("select", {}, ...field.map(choice => el("option", {}, choice)));
  if (field.choices) {
    const options = Object.entries(field.choices).map(([label, value]) => el("option", { value }, label));
    return Object.assign(el("select", {}, ...options), field.value === undefined ? {} : { value: field.value });
  }
  if (field.isChecked !== undefined)
    return Object.assign(el("input", { type: "checkbox" }), { checked: field.isChecked });
  if (field.time)
    return el("input", { type: "datetime-local", step: "1", required: "" });
  const plain = { spellcheck: "false", autocapitalize: "off", autocomplete: "off" };
  const input = field.secret ? el("input", { type: "password", autocomplete: "new-password" })
    : field.lines === undefined ? el("input", { ...plain, value: field.value ?? "" })
    : el("textarea", { ...plain, rows: "6" }, field.lines);
  input.required = field.isRequired ?? false;
  if (field.example)
    input.placeholder = field.example;
  return input;
}

/** The first line of a file keeps its indentation. */
export function valueOf(input: Input): string {
  if (input instanceof HTMLInputElement && input.type === "checkbox")
    return input.checked ? "on" : "";
  return input instanceof HTMLTextAreaElement ? input.value : input.value.trim();
}
