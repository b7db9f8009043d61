import { describe, get } from "./api";
import { AppLogLine, AppLogPage } from "./app-api";
import { card, el, placeholder, text } from "./dom";
import { time } from "./format";

const linesShown = 200;

/** The newest log lines of an app, from all nodes. */
export class AppLog {
  private readonly lines = el("ol", { tabindex: "0", "aria-label": "log lines" }, el("li", {}, placeholder()));
  private readonly note = el("p", { class: "warn", role: "status" });
  readonly root = card("Log", "app-log wide", this.lines, this.note);
  private shown = "";

  constructor(private readonly app: string) {}

  async load(): Promise<void> {
    try {
      const { items, unreachable } = await get<AppLogPage>(`apps/${this.app}/logs?limit=${linesShown}`);
      text(this.note, unreachable.length === 0 ? "" : `Lines are missing: no response from ${unreachable.join(", ")}.`);
      this.root.dataset.state = "ready";
      this.show(items.slice(-linesShown));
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
    list.replaceChildren(...items.length > 0 ? items.map(row) : [el("li", { class: "dim" }, "No log lines yet.")]);
    list.scrollTop = list.scrollHeight;
  }
}

function row(line: AppLogLine): HTMLElement {
  const style = line.outcome === undefined ? "" : line.outcome === "Ok" ? "dim" : "error";
  return el("li", {}, el("span", { class: "dim figure" }, `${time(line.time)} ${line.node}`),
    el("span", { class: style }, line.text, line.outcome && ` (call ${line.callId})`));
}
