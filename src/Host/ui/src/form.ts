import { Action, Field, Input, inputOf, valueOf } from "./action";
import { ApiError, describe } from "./api";
import { el, withCode } from "./dom";

let fieldCount = 0;

/** The form of an action. After a failure it keeps its values, so that they can be corrected. */
export class Form {
  readonly root: HTMLFormElement;
  private readonly inputs: Input[];
  private readonly trouble = el("p", { class: "form-trouble", role: "alert" });
  private readonly submit: HTMLButtonElement;

  constructor(
    private readonly act: Action, private readonly onEnd: (result: unknown, failure?: string) => void,
    ...buttons: HTMLElement[]) {
    const fields = Object.entries(act.fields ?? {}).map(([label, field]) => fieldOf(label, field));
    this.inputs = fields.map(one => one.input);
    this.submit = el("button", { type: "submit", class: act.warning ? "button grave" : "button primary" },
      act.submit ?? act.name);
    this.root = el("form", { class: "form" }, ...fields.map(one => one.root), this.trouble,
      el("div", { class: "buttons" }, this.submit, ...buttons));
    this.root.addEventListener("submit", event => {
      event.preventDefault();
      if (this.submit.ariaDisabled !== "true")
        void this.run();
    });
  }

  /** The button is not disabled meanwhile, because it would lose the focus. */
  private async run(): Promise<void> {
    this.submit.ariaDisabled = "true";
    this.trouble.replaceChildren();
    try {
      this.onEnd(await this.act.run(...this.inputs.map(valueOf)));
    } catch (error) {
      this.trouble.replaceChildren(...withCode(messageOf(error)));
      this.trouble.scrollIntoView({ block: "nearest" });
      this.onEnd(undefined, messageOf(error));
    }
    this.submit.ariaDisabled = null;
  }
}

export function messageOf(error: unknown): string {
  return error instanceof ApiError || error instanceof TypeError ? describe(error) : (error as Error).message;
}

function fieldOf(label: string, field: Field): { root: HTMLElement; input: Input } {
  const input = inputOf(field);
  const hint = typeof field === "object" && "hint" in field ? field.hint : undefined;
  input.id = `field-${++fieldCount}`;
  if (hint)
    input.setAttribute("aria-describedby", `${input.id}-hint`);
  const root = el("div", { class: `field ${input.type}` }, el("label", { for: input.id }, label), input,
    hint && el("p", { id: `${input.id}-hint`, class: "hint" }, ...withCode(hint)));
  return { root, input };
}
