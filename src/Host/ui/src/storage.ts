import "./storage.css";
import { get } from "./api";
import { card, el, note, placeholder, stats, table } from "./dom";
import { bytes, group, time } from "./format";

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
export class Storage {
  private readonly capacity = el("div", {}, placeholder());
  private readonly weakest = el("div", {}, placeholder());
  private readonly work = table(["work", "progress", "done", "waiting for"], "No repair or other work is running.");
  private readonly holders = table(["holder", "state", "zone", "usage", "used", "pieces", "damaged", "note"],
    "No holders yet. Try them with: quil up --holders 7");
  readonly root = el("main", { class: "storage" },
    card("Capacity", "half", this.capacity), card("Weakest stripe", "half", this.weakest),
    card("Running work", "work", this.work.root), card("Holders", "holders", this.holders.root));
  readonly pollMilliseconds = 2000;

  async load(): Promise<void> {
    const status = await get<StorageStatus>("storage/status");
    this.capacity.replaceChildren(...capacityOf(status));
    this.weakest.replaceChildren(...healthOf(status), ...status.problems.map(one => el("p", { class: "warn" }, one)));
    this.work.rows(status.work.map(work => {
      const name = `${work.kind.toLowerCase()} ${work.holder ?? ""}`;
      return [name, bar(name, work.done, work.total), amountOf(work), work.waitsFor];
    }));
    this.holders.rows(status.holders.map(holder => [
      el("span", { title: holder.addresses.join("\n") }, holder.name),
      el("span", { class: "figure" }, el("span", { class: `dot ${dots[holder.state] ?? ""}` }),
        holder.state.toLowerCase()),
      holder.zone, bar(`usage of ${holder.name}`, holder.usedBytes, holder.sizeBytes),
      `${bytes(holder.usedBytes)} of ${bytes(holder.sizeBytes)}`, group(holder.pieces),
      el("span", { class: holder.damagedPieces > 0 ? "error" : "" }, group(holder.damagedPieces)), holder.reason,
    ]));
  }
}

function capacityOf(status: StorageStatus): HTMLElement[] {
  if (status.code === undefined)
    return [note("Every member stores every block. Add holders, then set a code: quil storage code 4/6")];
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

function healthOf(status: StorageStatus): HTMLElement[] {
  if (status.weakest === undefined)
    return [note(status.stripes > 0 ? "Unknown until the steward answers." : "No stripes yet.")];
  const { available, needed, total } = status.weakest;
  const state = available < needed ? "error" : available < total ? "warn" : "whole";
  return [
    el("div", { class: `pieces ${state}`, "aria-hidden": "true" },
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

function bar(label: string, value: number, max: number): HTMLElement {
  return el("progress", { "aria-label": label, value: String(value), max: String(Math.max(max, 1)) });
}
