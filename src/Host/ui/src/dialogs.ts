import { Action } from "./action";
import { may } from "./api";
import { el, withCode } from "./dom";
import { Form, messageOf } from "./form";
import { copyable, findTwin } from "./widgets";

const noticeMilliseconds = 6000;

/** Runs the actions of one app. Its dialog and its notices are part of that app's page, and leave with it. */
export class Dialogs {
  private readonly notice = el("div", { class: "notice", role: "status" });
  readonly root = el("div", {}, this.notice);
  private dialog?: HTMLDialogElement;
  private timer?: number;

  constructor(private readonly app: string, private readonly reload: () => void) {}

  /** @param subject Tells the button from those of other rows. */
  buttons(acts: Action[], subject: string | number = ""): HTMLElement[] {
    return acts.filter(act => may(act.needs ?? "all")).map(act => {
      const button = el("button", { type: "button", class: "button" }, act.name);
      button.classList.toggle("primary", act.isPrimary === true);
      button.classList.toggle("careful", act.warning !== undefined);
      if (subject !== "")
        button.ariaLabel = `${act.name}: ${subject}`;
      button.addEventListener("click", () => {
        if (act.fields || act.warning || act.help)
          this.ask(act, button);
        else if (button.ariaDisabled !== "true")
          void this.run(act, button);
      });
      return button;
    });
  }

  close(): void {
    this.dialog?.close();
  }

  private async run(act: Action, button: HTMLElement): Promise<void> {
    button.ariaDisabled = "true";
    try {
      this.finish(act, await act.run(), button);
    } catch (error) {
      this.announce([messageOf(error)], "error");
    }
    button.ariaDisabled = null;
  }

  private ask(act: Action, opener: HTMLElement): void {
    const [cancel, outcome] = [this.closer("Cancel"), el("div")];
    const form = new Form(act, (result, failure) => {
      if (failure !== undefined) {
        if (!dialog.open)
          this.announce([failure], "error");
      } else if (act.staysOpen && result instanceof Node)
        outcome.replaceChildren(result);
      else {
        dialog.close();
        this.finish(act, result, opener);
      }
    }, cancel);
    // Closing the dialog does not stop the request.
    form.root.addEventListener("submit", () => cancel.textContent = "Close");
    const words = act.warning ?? act.help;
    const dialog = this.open(act, opener, words ? el("p", {}, ...withCode(words)) : "", form.root, outcome);
    if (act.warning && !act.fields)
      cancel.focus();
  }

  private finish(act: Action, result: unknown, opener: HTMLElement): void {
    if (!this.root.isConnected)
      return;
    if (typeof result === "string" || result instanceof Node) {
      this.open(act, opener, typeof result === "string" ? copyable(result, act.name) : result,
        el("div", { class: "buttons" }, this.closer("Close")));
    } else {
      const notes = (result as { notes?: string[] } | undefined)?.notes ?? [];
      this.announce([act.done ?? [], notes].flat(), notes.length > 0 ? "lasting" : "brief");
    }
    this.reload();
  }

  private open(act: Action, opener: HTMLElement, ...content: (Node | string)[]): HTMLDialogElement {
    this.close();
    const title = act.title ?? act.name;
    const dialog = this.dialog = el("dialog", { "aria-label": `${this.app}: ${title}` },
      el("p", { class: "dim" }, this.app), el("h2", {}, title), ...content);
    dialog.addEventListener("close", () => {
      dialog.remove();
      // A poll may have replaced the button meanwhile.
      if (!opener.isConnected && !this.dialog?.open && this.root.isConnected)
        findTwin(this.root.parentElement!, opener)?.focus();
    });
    this.root.append(dialog);
    dialog.showModal();
    return dialog;
  }

  private closer(name: string): HTMLElement {
    const button = el("button", { type: "button", class: "button" }, name);
    button.addEventListener("click", () => this.close());
    return button;
  }

  private announce(lines: string[], kind: "brief" | "lasting" | "error"): void {
    if (lines.length === 0)
      return;
    const dismiss = el("button", { type: "button", class: "link" }, "Dismiss");
    dismiss.addEventListener("click", () => this.notice.replaceChildren());
    this.notice.className = `notice ${kind}`;
    this.notice.replaceChildren(el("div", {}, ...lines.map(line => el("p", {}, ...withCode(line)))), dismiss);
    clearTimeout(this.timer);
    if (kind === "brief")
      this.timer = setTimeout(() => this.notice.replaceChildren(), noticeMilliseconds);
  }
}
