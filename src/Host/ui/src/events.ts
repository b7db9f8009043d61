import { get } from "./api";
import { card, el, note, table } from "./dom";
import { time } from "./format";

interface NetworkEvent { time: string; state: string; kind: string; message: string; fix: string }

const eventsShown = 200;

/** The network's open incidents, and what has happened. */
export class Events {
  private readonly open = table(["since", "kind", "cause", "remedy"], "No incident is open.");
  private readonly history = table(["time", "kind", "event", "remedy"], "Nothing has happened yet.");
  readonly root = el("main", { class: "network-events" }, card("Open incidents", "", this.open.root),
    card("History", "", this.history.root, note("To get these as messages, see `quil notify add`.")));
  private shown = "";

  async load(): Promise<void> {
    const events = await get<{ items: NetworkEvent[]; open: NetworkEvent[] }>(`network-events?limit=${eventsShown}`);
    // New rows would clear the selection of someone who copies a remedy.
    if (this.shown === JSON.stringify(events))
      return;
    this.shown = JSON.stringify(events);
    this.open.rows(events.open.map(row));
    this.history.rows(events.items.toReversed().map(row));
  }
}

function row(event: NetworkEvent): (string | Node)[] {
  const isResolved = event.state === "resolved";
  const dot = isResolved ? "running" : event.fix === "" ? "" : "failed";
  return [time(event.time), el("span", { class: "figure" }, el("span", { class: `dot ${dot}` }), event.kind),
    `${isResolved ? "Resolved: " : ""}${event.message}`, event.fix || "–"];
}
