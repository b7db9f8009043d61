import { describe, get } from "./api";
import { AppLogLine, AppLogPage } from "./app-api";
import { card, el, placeholder, text } from "./dom";
import { time } from "./format";

const linesShown = 200;

/** The newest log lines of an app, from all nodes, or the first ones that match a text or a time. */
export class AppLog {
  private readonly lines = el("ol", { tabindex: "0", "aria-label": "log lines" }, el("li", {}, placeholder()));
  private readonly note = el("p", { class: "warn", role: "status" });
  private readonly search = el("input", { type: "search", placeholder: "Search the week", "aria-label": "search" });
  private readonly service = el("input", { type: "search", placeholder: "Service", "aria-label": "service" });
  private readonly since = el("input", { type: "datetime-local" });
  private readonly until = el("input", { type: "datetime-local" });
  private readonly tools = el("div", { class: "app-tools" }, this.search, this.service,
    el("label", {}, "from ", this.since), el("label", {}, "until ", this.until));
  readonly root = card("Log", "app-log wide", this.tools, this.lines, this.note);
  private shown = "";
  private filter = "";
  private isSearch = false;

  constructor(private readonly app: string) {
    this.tools.addEventListener("change", () => {
      const [grep, since, until] = [this.search.value, this.since.value, this.until.value];
      const values = {
        grep, service: this.service.value.trim(), until: until && new Date(until).toISOString(),
        seconds: since && String(Math.max(0, Math.ceil((Date.now() - new Date(since).getTime()) / 1000))),
      };
      this.filter = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
      [this.isSearch, this.shown] = [grep + since + until !== "", ""];
      this.lines.replaceChildren();
      void this.fetch(this.filter);
    });
  }

  /** A search reads the whole log, so it is not repeated. */
  async load(): Promise<void> {
    if (!this.isSearch)
      await this.fetch(this.filter);
  }

  private async fetch(filter: string): Promise<void> {
    try {
      const path = `apps/${this.app}/logs?limit=${linesShown}${filter && `&${filter}`}`;
      let page = await get<AppLogPage>(path);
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
      this.show(this.isSearch ? items : items.slice(-linesShown));
    } catch (error) {
      text(this.note, describe(error));
      this.root.dataset.state = "failed";
    }
  }

  /** Leaves the lines alone while the user reads older ones or selects text. */
  private show(items: AppLogLine[]): void {
    const [list, selection, json] = [this.lines, getSelection(), JSON.stringify(items)];
    if (json === this.shown)
      return;
    const isSelecting = selection?.isCollapsed === false && list.contains(selection.anchorNode);
    if (isSelecting || list.scrollTop + list.clientHeight < list.scrollHeight - 4) {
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
