import { Action, inputOf, valueOf } from "./action";
import { describe, may, post } from "./api";
import { Dialogs } from "./dialogs";
import { card, el, table, text } from "./dom";

export interface Listing<T> {
  title: string;
  /** The list operation and its result field, or a function that returns a page and the next page's token. */
  from: [string, string] | ((page: unknown) => Promise<[T[], unknown]>);
  columns: string[];
  empty: string;
  cells(item: T): (Node | string | number | undefined)[];
  acts(item: T): Action[];
  add?: Action | Action[];
}

export function call<T>(operation: string, input: object = {}): Promise<T> {
  return post<T>(`os/${operation}`, input);
}

/** A paged list of one service's resources, with the actions for each. */
export class ServiceCard<T> {
  readonly root: HTMLElement;
  private readonly rows;
  private readonly trouble = el("p", { class: "trouble", role: "alert" });
  private readonly adds = el("div", { class: "acts adds" });
  private readonly pages = el("div", { class: "acts" });
  private readonly outcome = el("div", { class: "said", role: "status" });
  private page?: unknown;
  private shown = "";

  /** @param dialogs Without them, a form opens below the list. */
  constructor(private readonly listing: Listing<T>, private readonly dialogs?: Dialogs) {
    this.rows = table([...listing.columns, ""], listing.empty);
    this.root = card(listing.title, "", this.adds, this.rows.root, this.pages, this.trouble, this.outcome);
  }

  async load(): Promise<void> {
    // A card may be older than the session, whose scope decides.
    if (this.adds.childElementCount === 0)
      this.adds.append(...this.buttons([this.listing.add ?? []].flat()));
    try {
      const [items, next] = await this.list();
      text(this.trouble, "");
      this.root.dataset.state = "ready";
      // Rebuilding unchanged rows would lose focus and selection.
      if (this.shown === (this.shown = JSON.stringify([items, next])))
        return;
      this.rows.rows(items.map(item => {
        const cells = this.listing.cells(item);
        const subject = cells[0] instanceof Node ? cells[0].textContent! : cells[0];
        return [...cells, el("div", { class: "acts" }, ...this.buttons(this.listing.acts(item), subject))];
      }));
      const turn = (name: string, page?: unknown) => this.button({ name, run: async () => void (this.page = page) });
      this.pages.replaceChildren(...this.page ? [turn("first page")] : [], ...next ? [turn("next page", next)] : []);
    } catch (error) {
      text(this.trouble, describe(error));
      this.root.dataset.state = "failed";
    }
  }

  private async list(): Promise<[T[], unknown]> {
    if (typeof this.listing.from === "function")
      return this.listing.from(this.page);
    const [operation, field] = this.listing.from;
    const answer = await call<Record<string, unknown>>(operation, { NextToken: this.page, Marker: this.page });
    return [(answer[field] ?? []) as T[], answer.NextToken ?? answer.NextMarker ?? answer.Marker];
  }

  private buttons(acts: Action[], subject?: string | number): HTMLElement[] {
    return this.dialogs?.buttons(acts, subject)
      ?? acts.filter(act => may(act.needs ?? "all")).map(act => this.button(act, subject));
  }

  private button(act: Action, subject: string | number = ""): HTMLElement {
    const button = el("button", { type: "button", class: act.warning ? "link grave" : "link" }, act.name);
    button.addEventListener("click", () => act.fields || act.warning ? this.ask(act, subject) : void this.run(act, []));
    return button;
  }

  private ask(act: Action, subject: string | number): void {
    const fields = Object.entries(act.fields ?? {}).map(([label, value]) => ({ label, input: inputOf(value) }));
    const submit = el("button", { type: "submit" }, act.submit ?? act.name);
    const close = el("button", { type: "button" }, "close");
    const form = el("form", {}, el("b", {}, subject, act.warning && `: ${act.warning}`),
      ...fields.map(field => el("label", {}, field.label, field.input)), submit, close);
    close.addEventListener("click", () => this.outcome.replaceChildren());
    form.addEventListener("submit", event => {
      event.preventDefault();
      submit.disabled = true;
      void this.run(act, fields.map(field => valueOf(field.input)), form).then(() => submit.disabled = false);
    });
    this.outcome.replaceChildren(form);
    (fields[0]?.input ?? close).focus();
  }

  /** A rejected form stays open so that it can be corrected. */
  private async run(act: Action, values: string[], form?: HTMLElement): Promise<void> {
    try {
      const result = await act.run(...values);
      const shown = typeof result === "string" ? [el("pre", {}, result)] : result instanceof Node ? [result] : [];
      this.outcome.replaceChildren(...shown);
    } catch (error) {
      this.outcome.replaceChildren(form ?? "", el("p", { class: "trouble" }, (error as Error).message));
      form?.querySelector<HTMLElement>("input, textarea")?.focus();
    }
    await this.load();
  }
}
