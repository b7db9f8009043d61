import { describe, get, Items } from "./api";
import { card, el, table, text } from "./dom";
import { bytes, group, time } from "./format";

interface Stream { id: string; events: number; highest: number; bytes: number; at: string; actor: string }
interface Listing extends Items<Stream> { waitingRecoveries: number; waitingEvents: number; waitingBytes: number }
interface Stored { number: number; at: string; manifest: string; bytes: number; text: string }

const shownMax = 100;

/** The event streams of the node and the newest events of one. */
export class Journal {
  readonly root = el("main", { class: "journal" });
  private readonly waiting = el("p", { class: "dim" });
  private readonly streams = table(["stream", "events", "highest", "size", "last", "actor"], "No event is stored yet.");
  private readonly events = table(["event", "stored", "type", "size", ""],
    "Click a stream to see its newest events.");
  private readonly title = el("p", { class: "dim" });
  private id = "";

  constructor() {
    this.root.append(card("Journal", "streams", this.waiting, this.streams.root),
      card("Events", "events", this.title, this.events.root));
    this.events.rows([]);
    this.streams.root.addEventListener("click", event => {
      const id = (event.target as Element).closest("tr:not(.empty)")?.querySelector("td")?.textContent;
      if (id !== null && id !== undefined) {
        this.id = id;
        text(this.title, `Loading ${id}…`);
        void this.load().catch(error => text(this.title, describe(error)));
      }
    });
  }

  async load(): Promise<void> {
    const listing = await get<Listing>("journal");
    text(this.waiting, `${listing.waitingRecoveries} actors waiting to recover, ${listing.waitingEvents} events `
      + `(${bytes(listing.waitingBytes)}) waiting to be written`);
    this.streams.rows(listing.items.map(stream => [
      stream.id, group(stream.events), group(stream.highest), bytes(stream.bytes), time(stream.at), stream.actor,
    ]));
    const chosen = listing.items.find(stream => stream.id === this.id);
    if (chosen === undefined)
      return;
    const page = await get<Items<Stored>>(`journal/events?id=${encodeURIComponent(chosen.id)}`
      + `&from=${Math.max(1, chosen.highest - shownMax + 1)}&limit=${shownMax}`);
    text(this.title, `${chosen.id}, newest first`);
    this.events.rows(page.items.toReversed().map(event => [
      group(event.number), time(event.at), event.manifest, bytes(event.bytes), event.text,
    ]));
  }
}
