import { describe, get } from "./api";
import { AppLogLine, AppLogPage } from "./app-api";
import { AppContext, AppState, Tab, unlessMissing } from "./app-state";
import { card, el, placeholder, text } from "./dom";
import { time } from "./format";

const linesShown = 200;

/** The newest log lines of an app, from all nodes, or the first ones that match a text or a time. */
export class LogsTab implements Tab {
  private readonly lines = el(
    "ol", { class: "console", tabindex: "0", "aria-label": "log lines" }, el("li", {}, placeholder()));
  private readonly note = el("p", { class: "warn", role: "status" });
  private readonly search = el("input", { type: "search", placeholder: "Text in the last week" });
  private readonly service = el("input", { type: "search", placeholder: "All", list: "log-services" });
  private readonly services = el("datalist", { id: "log-services" });
  private readonly since = el("input", { type: "datetime-local" });
  private readonly until = el("input", { type: "datetime-local" });
  private readonly tools = el("div", { class: "log-tools", role: "search" }, el("label", {}, "Search", this.search),
    el("label", {}, "Service", this.service), el("label", {}, "From", this.since),
    el("label", {}, "Until", this.until));
  readonly root = card("Logs", "app-log", this.tools, this.services, this.lines, this.note);
  private readonly app: string;
  private shown = "";
  private filter = "";
  private isSearch = false;
  private isAtEnd = true;

  constructor({ name }: AppContext) {
    this.app = name;
    const list = this.lines;
    list.addEventListener("scroll", () => this.isAtEnd = list.scrollTop + list.clientHeight >= list.scrollHeight - 4);
    new ResizeObserver(() => this.isAtEnd && list.scrollTo(0, list.scrollHeight)).observe(list);
    this.tools.addEventListener("change", () => {
      const [grep, since, until] = [this.search.value, this.since.value, this.until.value];
      const values = {
        grep, service: this.service.value.trim(), until: until && new Date(until).toISOString(),
        seconds: since && String(Math.max(0, Math.ceil((Date.now() - new Date(since).getTime()) / 1000))),
      };
      this.filter = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
      [this.isSearch, this.shown, this.isAtEnd] = [grep + since + until !== "", "", true];
      this.lines.replaceChildren();
      void this.fetch(this.filter);
    });
  }

  show({ detail }: AppState): void {
    const names = (detail?.instances?.services ?? detail?.instances?.items ?? []).map(one => one.name);
    if (names.join("") !== this.services.textContent)
      this.services.replaceChildren(...names.map(name => el("option", {}, name)));
  }

  /** A search reads the whole log, so it is not repeated. */
  async load(): Promise<void> {
    if (!this.isSearch)
      await this.fetch(this.filter);
  }

  private async fetch(filter: string): Promise<void> {
    try {
      const path = `apps/${this.app}/logs?limit=${linesShown}${filter && `&${filter}`}`;
      let page = await unlessMissing(get<AppLogPage>(path));
      if (!page) {
        this.shown = "";
        this.lines.replaceChildren(el("li", { class: "dim" }, "No log lines yet. Each build has a log under Deploys."));
        return;
      }
      const items = page.items;
      while (page.hasMore && items.length < linesShown && filter === this.filter) {
        page = await get<AppLogPage>(`${path}&cursor=${page.cursor}`);
        items.push(...page.items);
      }
      if (filter !== this.filter)
        return;
      const silent = page.unreachable.join(", ");
      text(this.note, (silent && `Lines may be missing: no response from ${silent}. `)
        + (page.hasMore ? "Later lines match too; `quil app logs` prints them all." : ""));
      this.root.dataset.state = "ready";
      this.showLines(this.isSearch ? items : items.slice(-linesShown));
    } catch (error) {
      text(this.note, describe(error));
      this.root.dataset.state = "failed";
    }
  }

  /** Leaves the lines alone while the user reads older ones or selects text. */
  private showLines(items: AppLogLine[]): void {
    const [list, selection, json] = [this.lines, getSelection(), JSON.stringify(items)];
    if (json === this.shown)
      return;
    const isSelecting = selection?.isCollapsed === false && list.contains(selection.anchorNode);
    if (isSelecting || !this.isAtEnd) {
      this.note.append(" Paused; there are new lines. Scroll to the end and clear the selection to see them.");
      return;
    }
    this.shown = json;
    const empty = this.filter === "" ? "No log lines yet." : "No line matches.";
    list.replaceChildren(...items.length > 0 ? items.map(row) : [el("li", { class: "dim" }, empty)]);
    list.scrollTop = list.scrollHeight;
  }
}

function row(line: AppLogLine): HTMLElement {
  const style = line.outcome === undefined ? "" : line.outcome === "Ok" ? "dim" : "error";
  return el("li", {}, el("span", { class: "dim figure" }, `${time(line.time)} ${line.node}`),
    el("span", { class: style }, line.text, line.outcome && ` (call ${line.callId})`));
}
