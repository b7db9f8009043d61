import "./storage.css";
import { useGet } from "./data";
import { card, el, note, placeholder, state, stats, table, verdict, View, warning } from "./dom";
import { bytes, group, time } from "./format";
import { bar } from "./widgets";

interface Holder {
  name: string; zone?: string; addresses: string[]; state: string; reason?: string;
  sizeBytes: number; usedBytes: number; pieces: number; damagedPieces: number;
}

interface Work { kind: string; holder?: string; done: number; total: number; waitsFor?: string }

export interface StorageStatus {
  code?: string; steward?: string; capacityBytes: number; freeBytes: number; stripedBytes: number;
  unstripedBytes: number; stripes: number; degradedStripes: number; unreadableStripes: number;
  weakest?: { available: number; needed: number; total: number };
  holders: Holder[]; work: Work[]; problems: string[]; recoveryPoint?: { time: string };
}

const dots: Record<string, string> = {
  Healthy: "running", Draining: "busy", Full: "restarting", Slow: "restarting", Silent: "restarting",
  Faulty: "failed", Lost: "failed",
};

/** The account's holders: capacity, the weakest stripe, and the steward's running work. */
export function Storage(): View {
  const status = useGet<StorageStatus>("storage/status", { every: 2000 }).value;
  const work = status?.work.map(one => {
    const name = `${one.kind.toLowerCase()} ${one.holder ?? ""}`;
    return [name, bar(name, one.done, one.total), amountOf(one), one.waitsFor];
  });
  const holders = status?.holders.map(holder => [
    el("span", { title: holder.addresses.join("\n") }, holder.name),
    state(holder.state.toLowerCase(), dots[holder.state]), holder.zone,
    bar(`usage of ${holder.name}`, holder.usedBytes, holder.sizeBytes),
    `${bytes(holder.usedBytes)} of ${bytes(holder.sizeBytes)}`, group(holder.pieces),
    el("span", { class: holder.damagedPieces > 0 ? "error" : "" }, group(holder.damagedPieces)), holder.reason,
  ]);
  return el("main", { class: "storage" }, card("Capacity", "half", status ? capacityOf(status) : placeholder()),
    card("Weakest stripe", "half", status ? verdict(healthOf(status), status.problems.map(warning)) : placeholder()),
    card("Running work", "work",
      table(["work", "progress", "done", "waiting for"], work, "No repair or other work is running.")),
    card("Holders", "holders", table(["holder", "state", "zone", "usage", "used", "pieces", "damaged", "note"],
      holders, "No holders yet. Try them with `quil up --holders 7`.")));
}

function capacityOf(status: StorageStatus): View[] {
  if (status.code === undefined)
    return [note("Every member stores every block. Add holders, then set a code with `quil storage code 4/6`.")];
  return [
    bar("used capacity", status.capacityBytes - status.freeBytes, status.capacityBytes),
    stats({
      capacity: bytes(status.capacityBytes), free: bytes(status.freeBytes), striped: bytes(status.stripedBytes),
      "on members": bytes(status.unstripedBytes),
    }),
    note(`Code ${status.code} · steward ${status.steward ?? "not answering"} · recovery point `
      + (status.recoveryPoint ? time(status.recoveryPoint.time) : "not made yet")),
  ];
}

function healthOf(status: StorageStatus): View[] {
  if (status.weakest === undefined)
    return [note(status.stripes > 0 ? "Unknown until the steward answers." : "No stripes yet.")];
  const { available, needed, total } = status.weakest;
  const look = available < needed ? "error" : available < total ? "warn" : "whole";
  return [
    el("div", { class: `pieces ${look}`, "aria-hidden": "true" },
      ...Array.from({ length: total }, (_, index) => el("i", { class: index < available ? "available" : "" }))),
    stats({
      "pieces available": `${available} of ${total}`, stripes: group(status.stripes),
      degraded: group(status.degradedStripes), unreadable: group(status.unreadableStripes),
    }),
    note(available < needed ? `A read needs ${needed} pieces.` : `It can lose ${available - needed} more.`),
  ];
}

function amountOf({ kind, done, total }: Work): string {
  return kind === "Stripe" ? `${bytes(done)} of ${bytes(total)}`
    : `${group(done)} of ${group(total)} ${kind === "Repair" || kind === "Rewrite" ? "stripes" : "pieces"}`;
}
