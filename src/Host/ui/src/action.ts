/** The one way in which a page asks for a change. */
import { navigate } from "./address";
import { reloadAll } from "./data";
import { Store } from "./store";

/** An initial value, a list of choices, or a description. */
export type Field = string | string[] | FieldOptions;

export interface FieldOptions {
  value?: string;
  /** The initial value of a text of several lines. */
  lines?: string;
  /** Receives that text while it is typed. */
  onText?(text: string): void;
  /** The values of a list, by their labels. */
  choices?: Record<string, string>;
  /** Makes it a checkbox, whose value is "on" or "". */
  isChecked?: boolean;
  /** Makes it a choice of files, and receives them. */
  onFiles?(files: File[]): void;
  /** It is hidden behind "More options". */
  isRare?: boolean;
  secret?: boolean; time?: boolean; isRequired?: boolean; hint?: string; example?: string;
}

/** What an action may return, besides a string or an element, which a dialog then shows. */
export interface Outcome {
  /** They stay until the user dismisses them. */
  notes?: string[];
  /** The address to open, unless the user has gone elsewhere meanwhile. */
  goTo?: string;
}

export interface Action {
  name: string;
  /** The heading of its dialog, if that is not the name. */
  title?: string;
  /** The form fields by label. */
  fields?: Record<string, Field>;
  /** Fetches the current values when the action is chosen, and returns the parts of it that depend on them. */
  prepare?(): Promise<Partial<Action>>;
  /** The text of the form's button, if that is not the name. */
  submit?: string;
  /** Whether the form stays above its result. */
  staysOpen?: boolean;
  /** It is hidden from sessions without this right; the default is "all". */
  needs?: "deploy" | "manage" | "read";
  /** The confirmation text of a destructive action, which says what is lost or exposed. */
  warning?: string;
  /** The confirmation text of an action that can be undone. */
  help?: string;
  /** What to announce after a success. */
  done?: string;
  isPrimary?: boolean;
  run(...values: string[]): Promise<unknown>;
}

/** The names of the actions that are under way. */
export const pending = new Store<string[]>([]);

/** How far a long action has come. */
export const progress = new Store("");

/** Runs an action unless it is under way, and then updates the page.
 * @param id Tells it from the same action on other subjects. */
export async function perform<T>(id: string, run: () => Promise<T>): Promise<T> {
  if (pending.value.includes(id))
    throw new Error("This is under way already.");
  const path = location.pathname;
  pending.set([...pending.value, id]);
  try {
    const result = await run();
    const next = (result as Outcome | undefined)?.goTo;
    if (next !== undefined && location.pathname === path)
      navigate(next);
    return result;
  } finally {
    pending.set(pending.value.filter(one => one !== id));
    reloadAll();
  }
}

/** The second click of a double click would repeat an action, or answer the question that the first has raised. */
export const isRepeat = (event: Event) => (event as MouseEvent).detail > 1;

export const when = (condition: unknown, ...acts: Action[]) => condition ? acts : [];
