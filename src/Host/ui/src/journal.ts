import { addressWith, useParameter } from "./address";
import { get, Items } from "./api";
import { useData, useGet } from "./data";
import { card, el, note, table, useReveal, View } from "./dom";
import { bytes, group, time } from "./format";

interface Stream { id: string; events: number; highest: number; bytes: number; at: string; actor: string }
interface Listing extends Items<Stream> {
  waitingRecoveries: number; waitingEvents: number; waitingBytes: number; next?: string;
}
interface Stored { number: number; at: string; manifest: string; bytes: number; text: string }

const shownMax = 100;

const turn = (name: string, after: string) => el("a", { class: "button", href: addressWith({ after }) }, name);

/** The event streams of the node and the newest events of one. */
export function Journal(): View {
  const [id, after] = [useParameter("stream"), useParameter("after")];
  const listing = useGet<Listing>(`journal?${new URLSearchParams({ after })}`).value;
  const chosen = listing?.items.find(stream => stream.id === id);
  const events = useData(chosen?.id ?? false, () => get<Items<Stored>>(`journal/events?id=${encodeURIComponent(id)}`
    + `&from=${Math.max(1, chosen!.highest - shownMax + 1)}&limit=${shownMax}`)).value?.items;
  const streams = listing?.items.map(stream => [
    el("a", { class: "link", href: addressWith({ stream: stream.id }) }, stream.id), group(stream.events),
    group(stream.highest), bytes(stream.bytes), time(stream.at), stream.actor,
  ]);
  const rows = events?.toReversed()
    .map(event => [group(event.number), time(event.at), event.manifest, bytes(event.bytes), event.text]);
  return el("main", { class: "journal" },
    card("Journal", "streams",
      listing && note(`${listing.waitingRecoveries} actors waiting to recover, ${listing.waitingEvents} events `
        + `(${bytes(listing.waitingBytes)}) waiting to be written`),
      table(["stream", "events", "highest", "size", "last", "actor"], streams, "No event is stored yet."),
      el("div", { class: "buttons" },
        after && turn("First page", ""), listing?.next && turn("Next page", listing.next))),
    el("div", { ref: useReveal(id, events !== undefined) }, card("Events", "events",
      !chosen ? note("Select a stream to see its newest events.") : [
        el("p", { class: "dim" }, `${id}, newest first`),
        table(["event", "stored", "type", "size", "content"], rows, "Its events are deleted."),
      ])));
}
