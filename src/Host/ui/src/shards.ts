import "./shards.css";
import { Action, when } from "./action";
import { addressWith, useParameter } from "./address";
import { Items, Member, Members, post, session, Shard, ShardPlan } from "./api";
import { useGet } from "./data";
import { buttons } from "./dialogs";
import { card, el, facts, note, placeholder, stats, verdict, View } from "./dom";
import { bytes, group, who } from "./format";

/** A symbol for each coverage class, so that colour is not the only cue. */
const signs: Record<string, string> = { "healthy": "", "warning": "!", "halt-risk": "✕" };

/** With more shards than this, a phone shows only the number, class and size bar of each. */
const roomyMax = 32;

const shardsMax = 256;

/** All shards as a grid, and one of them in full. */
export function Shards(): View {
  const [shards, members] = [useGet<Items<Shard>>("shards").value?.items, useGet<Members>("members").value];
  const [plan, chosen] = [useGet<ShardPlan>("shards/plan").value, useParameter("shard")];
  const sum = (of: (shard: Shard) => number) => (shards ?? []).reduce((total, shard) => total + of(shard), 0);
  const largest = Math.max(1, ...(shards ?? []).map(shard => shard.bytes));
  const legend = shards && verdict(Object.entries(signs).map(([name, sign]) => el("span", {},
    el("i", { class: name }, sign), `${sum(shard => Number(shard.coverage === name))} ${name}`)),
    el("span", { class: "dim" }, shards.length === 0 ? "No shards yet." : "bars show relative size"));
  const one = shards?.find(shard => String(shard.id) === chosen);
  return el("main", { class: "shards" },
    card("Shards", "map",
      stats({
        "shards": shards && group(shards.length), "files": shards && bytes(sum(shard => shard.bytes)),
        "atoms": shards && group(sum(shard => shard.atoms)),
        "shards with lag": shards && group(sum(shard => Math.min(1, lagging(shard, members).length))),
      }),
      el("p", { class: "legend" }, legend ?? placeholder()),
      el("div", { class: `tiles ${shards && shards.length > roomyMax ? "many" : ""}` },
        shards?.map(shard => tile(shard, lagging(shard, members).length, largest, shard === one))),
      plan && changes(plan)),
    card("Shard", `one ${one ? "open" : ""}`,
      one && el("a", { "href": addressWith({ shard: "" }), "aria-label": "close" }, "✕"),
      one && members ? facts(factsOf(one, members)) : note("Select a shard to see its details.")));
}

function changes({ shards, goal, step, text }: ShardPlan): View {
  const change = (name: string, path: string, count: number): Action => ({
    name, done: "Resharding has begun.", run: () => post(`shards/${path}`),
    warning: `The network will have ${counted(count, "shard")}. Every member copies all atoms for that.`,
  });
  return step !== "steady" ? note(`Resharding to ${counted(goal, "shard")}: ${text}.`)
    : !session.allowWrite ? note("Start the node with `--allow-write` to change the shards.")
    : el("div", { class: "buttons" }, buttons([
      ...when(shards < shardsMax, change("Split all", "split", 2 * shards)),
      ...when(shards > 1, change("Merge in pairs", "merge", shards / 2)),
    ]));
}

/** The members that should hold the shard but are not known to have all of its committed content. */
function lagging(shard: Shard, members?: Members): Member[] {
  return (shard.epoch === 0 ? [] : members?.items ?? [])
    .filter(member => ["Active", "Leaving"].includes(member.state) && !shard.members.includes(member.address));
}

function tile(shard: Shard, late: number, largest: number, isChosen: boolean): View {
  const [away, holders] = [shard.unreachable.length, counted(shard.members.length, "holder")];
  const lines = shard.epoch === 0 ? ["does not", "run here"] : [
    bytes(shard.bytes), counted(shard.atoms, "atom"),
    away > 0 ? `${shard.members.length - away} of ${holders}` : holders,
    ...late === 0 ? [] : [`${late} ${late === 1 ? "lags" : "lag"}`],
  ];
  const title = `shard ${shard.id}: ${[shard.coverage, ...lines].join(", ")}`;
  return el("a", {
    "key": shard.id, "href": addressWith({ shard: String(shard.id) }), "class": shard.coverage, title,
    "aria-current": isChosen || undefined, "style": `--share: ${100 * shard.bytes / largest}%`,
  }, el("b", {}, `${shard.id}${signs[shard.coverage] ?? ""}`), lines.map(line => el("span", {}, line)));
}

function factsOf(shard: Shard, members: Members): string[][] {
  const names = (addresses: string[]) => addresses.map(address =>
    who(members.items.find(member => member.address === address)?.name ?? "", address)).join(", ") || "nobody";
  const first = [["number", String(shard.id)], ["class", shard.coverage], ["address", shard.address ?? "–"]];
  if (shard.epoch === 0)
    return [...first, ["state", "not running on this node"]];
  const ago = Math.max(0, members.frame - shard.committedFrame);
  return [
    ...first, ["holders", names(shard.members)], ["unreachable", names(shard.unreachable)],
    ["lagging", names(lagging(shard, members).map(one => one.address))],
    ["atoms", group(shard.atoms)], ["files", `${bytes(shard.bytes)} in ${group(shard.leaves)} chunks`],
    ["epoch", group(shard.epoch)],
    ...shard.committedFrame === 0 ? [["committed", "not yet"]] : [
      ["committed", `in frame ${group(shard.committedFrame)}, ${counted(ago, "frame")} ago`],
      ["content root", shard.contentRoot ?? "–"], ["chunk root", shard.chunkRoot ?? "–"],
    ],
  ];
}

function counted(count: number, thing: string): string {
  const amount = count < 1000 ? group(count) : new Intl.NumberFormat("en", { notation: "compact" }).format(count);
  return `${amount} ${thing}${count === 1 ? "" : "s"}`;
}
