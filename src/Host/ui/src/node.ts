import { h } from "preact";
import { useContext } from "preact/hooks";
import { Balance, Bucket, EarningEntry, Earnings, Frame, get, Items, Peer, Status, Storage, StoredObject } from "./api";
import { frameChart } from "./chart";
import { NodeStatus, useData, useGet } from "./data";
import { amount, card, el, fitted, note, placeholder, Row, stats, table, verdict, View } from "./dom";
import { coinStats, usePayments } from "./earnings";
import { bytes, duration, group, quil, score, short, shortPeer, time, who } from "./format";
import { VdfClock } from "./vdf-clock";

const [framesCharted, framesListed] = [120, 12];
/** The API writes its formula with seven decimals; amounts are shown with four. */
const extraDecimals = /(?<=\.\d{4})\d+/g;

/** Frame height, VDF, peers and earnings. Every number is a field of the API. */
export function NodePage(): View {
  const [status, payments] = [useContext(NodeStatus).value, usePayments()];
  const frames = useGet<Items<Frame>>(`frames?count=${framesCharted}`, { on: "frame" }).value?.items;
  const peers = useGet<Items<Peer>>("peers").value?.items;
  const spacings = frames?.flatMap(({ number, spacingMilliseconds: spacing }): [number, number][] =>
    spacing === undefined ? [] : [[number, spacing]]);
  const earned = payments?.filter(one => one.state !== "reverted").slice(0, framesCharted).toReversed()
    .map((one): [number, number] => [one.frame, Number(one.units) / 8e9]);
  return el("main", { class: "node-page" }, headCard(status),
    card("Delay function (VDF)", "vdf", h(VdfClock, { spacing: frames?.at(-1)?.spacingMilliseconds })),
    useEarningsCard(payments),
    card("Peers", "peers", fitted("div", { class: "huge" }, status && String(status.peers)),
      table(["peer", "direction", "round trip", "agent"], peers?.map(peerRow), "No peers are connected.")),
    card("Node", "counts", countsOf(status)),
    card("Time between frames", "chart1",
      frameChart({ unit: " ms", color: "--blue", empty: "No frames yet." }, spacings)),
    card("Earned per frame, QUIL", "chart2",
      frameChart({ unit: "", color: "--accent", empty: "No recent earnings.", bars: true }, earned)),
    card("Newest frames", "frames",
      table(["frame", "time", "made by", "interval", "proofs", "requests", "QUIL", "state", "selector"],
        frames?.slice(-framesListed).toReversed().map(frameRow), "No frames yet.")),
    useObjectsCard());
}

function headCard(status?: Status): View {
  const { head, final, phase, phaseReason } = status ?? {};
  return card("Frame", "frame", fitted("div", { class: "huge" }, head && group(head.number)),
    !status ? placeholder() : verdict(
      note(!head || phaseReason ? [phase, phaseReason].filter(Boolean).join(": ")
        : `made by ${who(head.leaderName, head.leader)} at ${time(head.timestamp)} · ${short(head.selector)}`),
      final && note(`final up to ${group(final.number)}, ${group(final.lag)} frames behind`
        + (final.reason && ` · ${final.reason}`))));
}

function useEarningsCard(payments?: EarningEntry[]): View {
  const [ledger, balance] = [useGet<Earnings>("earnings", { from: "earning" }).value, useGet<Balance>("token").value];
  const [now, lost] = [ledger?.pending ? undefined : ledger, payments?.filter(one => one.state === "reverted")];
  return card("Earned, QUIL", "earned", fitted("div", { class: "huge money" }, now && quil(now.totalUnits)),
    el("p", { class: "formula" }, now ? `frame ${group(now.frame)}: ${now.formula.replace(extraDecimals, "")}`
      : ledger && "the journal is being read"),
    stats({
      "newest frame": now && `+${quil(now.nowUnits)}`, "last hour": now && quil(now.hourUnits),
      "confirmed": now && [quil(now.confirmedUnits), `accrued, not final: ${quil(now.accruedUnits)}`],
      "reverted, 10 min": lost && quil(lost.reduce((sum, one) => sum + BigInt(one.units), 0n)), ...coinStats(balance),
    }),
    el("div", { class: "terms" }, now?.terms.map(term => el("div", { class: "term" },
      el("span", {}, term.name), el("span", { class: "dim" }, term.detail), el("b", {}, score(term.score))))));
}

function countsOf(status?: Status): View {
  const counts = {
    "frames made here": status?.framesMade, "frames received": status?.framesFollowed,
    "frames behind": status?.framesBehind, "master pulse": status?.masterNumber, "shards": status?.shards,
    "objects": status?.objects, "proofs accepted": status?.proofsAccepted, "proofs missed": status?.proofsMissed,
  };
  return stats({
    ...Object.fromEntries(Object.entries(counts).map(([label, count]) => [label, status && group(count!)])),
    memory: status && bytes(status.memoryBytes), uptime: status && duration(status.uptimeSeconds),
  });
}

function peerRow(peer: Peer): Row {
  return [
    el("span", { title: peer.id }, peer.name || shortPeer(peer.id)), peer.direction,
    peer.silentSeconds !== undefined ? `silent for ${Math.round(peer.silentSeconds)} s`
      : peer.roundTripMilliseconds === undefined ? "–" : `${peer.roundTripMilliseconds.toFixed(1)} ms`, peer.agent,
  ];
}

function frameRow(frame: Frame): Row {
  return [
    el("b", {}, group(frame.number)), time(frame.timestamp), who(frame.proverName, frame.prover),
    frame.spacingMilliseconds === undefined ? "–" : `${group(frame.spacingMilliseconds)} ms`, group(frame.proofs),
    group(frame.requests), frame.emissionUnits === undefined ? "–" : amount(frame.emissionUnits), frame.state,
    el("code", {}, short(frame.selector)),
  ];
}

function useObjectsCard(): View {
  // The node counts its blocks for each answer.
  const [use, rows] = [useGet<Storage>("storage", { every: 15_000 }).value, useData("objects", firstObjects).value];
  return card("Objects", "objects",
    stats({
      "stored here": use && [bytes(use.storedBytes), `${group(use.storedBlocks)} blocks`],
      "live": use && [bytes(use.liveBytes), `${bytes(use.otherBytes)} more belong to uploads or deleted objects`],
      "free on the disk": use && [bytes(use.freeBytes), `of ${bytes(use.diskBytes)}`],
      "journal": use && bytes(use.journalBytes),
    }),
    table(["bucket", "key", "size", "blocks", "modified"], rows,
      "Nothing is stored yet. Upload with any S3 client, or `quil fs mb` and `quil fs cp`."));
}

async function firstObjects(): Promise<Row[]> {
  const rows: Row[] = [];
  // The files of apps are named by their hashes, and would crowd out the user's objects.
  const buckets = (await get<Items<Bucket>>("buckets")).items.filter(one => one.name !== "quil-apps");
  for (const { name, created } of buckets.slice(0, 10)) {
    const { items } = await get<Items<StoredObject>>(`objects?bucket=${encodeURIComponent(name)}&max=10`);
    rows.push(...items.length === 0 ? [[name, "(empty)", "", "", time(created)]]
      : items.map(item => [name, item.key, bytes(item.size), group(item.blocks), time(item.modified)]));
  }
  return rows;
}
