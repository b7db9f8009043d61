import { addressWith, useParameter } from "./address";
import { Balance, EarningEntry, Earnings as Now, FrameAccount, Items, lines, Supply } from "./api";
import { yearChart } from "./chart";
import { useData, useGet } from "./data";
import { amount, card, el, fitted, note, Row, stats, table, useReveal, View, warning } from "./dom";
import { group, quil, score, short, time, who } from "./format";

const [paymentsShown, revertedShown] = [24, 12];
const supplyLimit = 2e9;

/** This node's payments of the last ten minutes, newest first. The history has an entry for each change of a frame's
 * state, and only the last one counts. */
export function usePayments(): EarningEntry[] | undefined {
  const history = useGet<Items<EarningEntry>>("earnings/history?since=10m").value?.items;
  return history && [...new Map(history.map(entry => [entry.selector ?? entry, entry])).values()]
    .toSorted((a, b) => b.frame - a.frame);
}

export function coinStats(balance?: Balance): Parameters<typeof stats>[0] {
  return {
    "to claim": balance && [quil(balance.claimableUnits ?? "0"), "The command quil token claim makes a coin of it."],
    "coins": balance && [quil(balance.units), `${group(balance.coins)} coins of ${balance.chainAddress}`],
  };
}

/** This node's earnings and payments, and the projected token supply. */
export function Earnings(): View {
  const [ledger, balance] = [useGet<Now>("earnings").value, useGet<Balance>("token").value];
  const [now, paid] = [ledger?.pending ? undefined : ledger, usePayments()?.filter(entry => entry.units !== "0")];
  const lost = paid?.filter(entry => entry.state === "reverted").slice(0, revertedShown)
    .map(entry => [link(entry), time(entry.timestamp), amount(entry.units), entry.reason]);
  return el("main", { class: "earnings" },
    card("Earned, QUIL", "sums", fitted("div", { class: "huge money" }, now && quil(now.totalUnits)),
      warning(ledger?.pending ? "The node is still reading its journal." : balance?.warning),
      stats({
        "accrued, not final": now && [quil(now.accruedUnits), "a reorganisation could still revert it"],
        "confirmed": now && [quil(now.confirmedUnits), "in final frames"],
        "reverted, ever": now && [quil(now.revertedUnits), "in frames that left the chain; not part of another total"],
        ...coinStats(balance), "last hour": now && quil(now.hourUnits),
      })),
    card("Reverted", "lost",
      table(["frame", "time", "QUIL", "reason"], lost, "Nothing was reverted in the last ten minutes.")),
    card("Payments", "payments", table(["frame", "time", "state", "QUIL", "score", "proofs", "reason"],
      paid?.slice(0, paymentsShown).map(payment), "Nothing was earned in the last ten minutes.")),
    useBreakdown(useParameter("frame")), useSupply());
}

function link({ frame }: EarningEntry): View {
  return el("a", { class: "link", href: addressWith({ frame: String(frame) }), title: "who was paid" }, group(frame));
}

function payment(entry: EarningEntry): Row {
  const cells = [
    link(entry), time(entry.timestamp), el("span", { class: `state ${entry.state}` }, entry.state), amount(entry.units),
    `${score(entry.score)} of ${score(entry.scoreTotal)}`, group(entry.proofsAccepted), entry.reason,
  ];
  return { key: entry.selector, cells };
}

function useBreakdown(frame: string): View {
  const accounts = useData(frame !== "" && frame, async () => {
    const found: FrameAccount[] = [];
    await lines<FrameAccount>(`earnings/explain?${new URLSearchParams({ from: frame, to: frame })}`,
      account => found.push(account));
    return found;
  }).value;
  const rows = accounts?.flatMap((account): Row[] => [
    ...account.shares.map(share => [
      who(share.name, share.prover), score(share.storage), score(share.index), score(share.network),
      score(share.leader), score(share.score), amount(share.units),
      el("span", { class: `state ${share.state}` }, share.state),
    ]),
    ...account.faults.map(fault => [
      who(fault.name, fault.prover), `${fault.isRejected ? "rejected" : "missed"}: ${fault.reason}`, "", "", "", "",
      amount("0"), "",
    ]),
  ]);
  const summary = accounts?.map(account =>
    `frame ${group(account.frame)} · ${short(account.selector)}: ${quil(account.emissionUnits)} QUIL ${account.state}`);
  return el("div", { class: "account", ref: useReveal(frame, accounts !== undefined) }, card("Frame breakdown", "",
    frame === "" ? note("Select a frame under Payments to see who was paid for what.") : [
      note(summary?.join(" and ") ?? ""),
      table(["prover", "storage", "index", "network", "leader", "score", "QUIL", "state"], rows, "Nobody was paid."),
    ]));
}

function useSupply(): View {
  const supply = useGet<Supply>("tokenomics", { every: Infinity }).value;
  const of = (value: (point: Supply["points"][0]) => number) => supply?.points.map(value) ?? [];
  const years = supply && of(point => point.day / 365);
  return card("Tokenomics", "supply", note(supply?.assumed ?? ""), el("div", { class: "plots" },
    yearChart("GiB stored", true, years, of(point => point.worldGib)),
    yearChart("QUIL issued a day", true, years, of(point => point.perDay), of(point => point.perDayNext)),
    yearChart("QUIL", false, years, of(point => point.supply), of(point => point.supplyLeast),
      of(point => point.supplyMost), of(() => supplyLimit))));
}
