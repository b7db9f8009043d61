import { describe, get } from "./api";
import { AppLogLine, AppLogPage } from "./app-api";
import { card, el, placeholder, text } from "./dom";
import { time } from "./format";

const linesShown = 200;

/** The newest log lines of an app, from all nodes, or the first ones that contain a text. */
export class AppLog {
  private readonly lines = el("ol", { tabindex: "0", "aria-label": "log lines" }, el("li", {}, placeholder()));
  private readonly note = el("p", { class: "warn", role: "status" });
  private readonly search = el("input", { type: "search", placeholder: "Search the week", "aria-label": "search" });
  readonly root = card("Log", "app-log wide", el("div", { class: "app-tools" }, this.search), this.lines, this.note);
  private shown = "";
  private grep = "";

  constructor(private readonly app: string) {
    this.search.addEventListener("change", () => {
      [this.grep, this.shown] = [this.search.value, ""];
      this.lines.replaceChildren();
      void this.fetch(this.grep);
    });
  }

  /** A search reads the whole log, so it is not repeated. */
  async load(): Promise<void> {
    if (this.grep === "")
      await this.fetch("");
  }

  private async fetch(grep: string): Promise<void> {
    try {
      const path = `apps/${this.app}/logs?limit=${linesShown}${grep && `&grep=${encodeURIComponent(grep)}`}`;
      let page = await get<AppLogPage>(path);
      const items = page.items;
      while (page.hasMore && items.length < linesShown && grep === this.grep) {
        page = await get<AppLogPage>(`${path}&cursor=${page.cursor}`);
        items.push(...page.items);
      }
      if (grep !== this.grep)
        return;
      const silent = page.unreachable.join(", ");
      text(this.note, (silent && `Lines may be missing: no response from ${silent}. `)
        + (page.hasMore ? "Later lines match too; `quil app logs` prints them all." : ""));
      this.root.dataset.state = "ready";
      this.show(grep === "" ? items.slice(-linesShown) : items);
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
    const empty = this.grep === "" ? "No log lines yet." : "No line contains this text.";
    list.replaceChildren(...items.length > 0 ? items.map(row) : [el("li", { class: "dim" }, empty)]);
    list.scrollTop = list.scrollHeight;
  }
}

function row(line: AppLogLine): HTMLElement {
  const style = line.outcome === undefined ? "" : line.outcome === "Ok" ? "dim" : "error";
  return el("li", {}, el("span", { class: "dim figure" }, `${time(line.time)} ${line.node}`),
    el("span", { class: style }, line.text, line.outcome && ` (call ${line.callId})`));
}
