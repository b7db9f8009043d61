import { describe } from "./api";
import { el, text } from "./dom";

export interface Page {
  root: HTMLElement;
  /** Fetches everything. Called when the page is opened, and after a failure. */
  load(): Promise<void>;
  /** Fetches only what the event stream does not deliver. Defaults to `load`. */
  refresh?(): Promise<void>;
  /** Called when another page takes its place. */
  leave?(): void;
  pollMilliseconds?: number;
}

const defaultPollMilliseconds = 5000;

/** Shows one page at a time, polls it while the tab is visible, and reports whether it is loading or has failed. */
export class PageView {
  private readonly message = el("span");
  private readonly retry = el("button", { type: "button", class: "link" }, "Retry now");
  private readonly content = el("div");
  readonly root = el("div", { class: "page", "data-state": "loading" },
    el("div", { class: "page-loading", role: "status" }, "Loading…"),
    el("div", { class: "page-error", role: "alert" }, this.message, this.retry), this.content);
  private page?: Page;
  private timer?: number;
  /** Identifies the newest fetch while it runs, so that an older one cannot set the state. */
  private inFlight?: symbol;

  constructor() {
    this.retry.addEventListener("click", () => this.reload());
    document.addEventListener("visibilitychange", () => this.refresh());
  }

  show(page: Page): void {
    if (page !== this.page) {
      this.page?.leave?.();
      this.page = page;
      this.content.replaceChildren(page.root);
    }
    this.reload();
  }

  /** Fetches the page at once, without saying that it is loading. */
  update(): void {
    if (this.page !== undefined)
      void this.fetch(this.page);
  }

  reload(): void {
    if (this.page === undefined)
      return;
    this.setState("loading");
    void this.fetch(this.page);
  }

  /** Refreshes `page` if it is on screen and not being fetched already. */
  refresh(page = this.page): void {
    if (page !== undefined && page === this.page && this.inFlight === undefined && !document.hidden)
      void this.fetch(page);
  }

  private async fetch(page: Page): Promise<void> {
    clearTimeout(this.timer);
    const request = this.inFlight = Symbol();
    const fetching = this.root.dataset.state === "ready" && page.refresh ? page.refresh() : page.load();
    const failure = await fetching.then(() => undefined, describe);
    if (request !== this.inFlight)
      return;
    this.inFlight = undefined;
    text(this.message, failure === undefined ? "" : `This page could not be updated: ${failure}`);
    this.setState(failure === undefined ? "ready" : "failed");
    this.timer = setTimeout(() => this.refresh(), page.pollMilliseconds ?? defaultPollMilliseconds);
  }

  private setState(state: "loading" | "ready" | "failed"): void {
    this.root.dataset.state = state;
    this.content.ariaBusy = String(state === "loading");
  }
}
