import { Balance, EarningEntry, Earnings as Now, FrameAccount, get, Items, lines, Supply } from "./api";
import { YearChart } from "./chart";
import { amount, card, el, number, stat, table, text } from "./dom";
import { group, quil, score, short, time, who } from "./format";

const rowsShown = 24;

/** Drops the original entry of each reverted payment, which the history lists twice. Expects newest first. */
function withoutUndone(entries: EarningEntry[]): EarningEntry[] {
  const undone = new Set<number>();
  return entries.filter(entry => {
    if (entry.state === "reverted")
      undone.add(entry.frame);
    return entry.state === "reverted" || !undone.delete(entry.frame);
  });
}

/** This node's earnings and payments, and the projected token supply. */
export class Earnings {
  readonly root = el("main", { class: "earnings" });
  private readonly total = el("div", { class: "huge money" }, "–");
  private readonly warning = el("p", { class: "warn" });
  private readonly sums = {
    accrued: stat("accrued, not final"), confirmed: stat("confirmed"), reverted: stat("reverted"),
    claimable: stat("to claim"), coins: stat("coins"), hour: stat("last hour"),
  };
  private readonly payments = table(["frame", "time", "state", "QUIL", "score", "proofs", "reason"],
    "Nothing was earned in the last ten minutes.");
  private readonly lost = table(["frame", "time", "QUIL", "reason"], "No earnings were reverted.");
  private readonly account = table(["prover", "storage", "index", "network", "leader", "score", "QUIL", "state"],
    "Select a frame under Payments to see who was paid for what.");
  private readonly accountOf = el("p", { class: "dim" }, "");
  private readonly world = new YearChart("GiB stored", true);
  private readonly issued = new YearChart("QUIL issued a day", true);
  private readonly supply = new YearChart("QUIL", false);
  private readonly assumed = el("p", { class: "dim" }, "");
  private hasSupply = false;

  constructor() {
    this.account.rows([]);
    this.root.append(
      card("Earned, QUIL", "sums", this.total, this.warning,
        el("div", { class: "stats" }, ...Object.values(this.sums).map(sum => sum.root))),
      card("Reverted", "lost", this.lost.root),
      card("Payments", "payments", this.payments.root),
      card("Frame breakdown", "account", this.accountOf, this.account.root),
      card("Tokenomics", "supply", this.assumed, el("div", { class: "plots" },
        this.world.root, this.issued.root, this.supply.root)));
  }

  async load(): Promise<void> {
    const [now, history, balance] = await Promise.all([
      get<Now>("earnings"), get<Items<EarningEntry>>("earnings/history?since=10m"), get<Balance>("token"),
    ]);
    this.show(now, balance);
    const entries = withoutUndone(history.items.filter(entry => entry.units !== "0").toReversed());
    this.payments.rows(entries.slice(0, rowsShown).map(entry => [
      this.link(entry), time(entry.timestamp), el("span", { class: `state ${entry.state}` }, entry.state),
      amount(entry.units), `${score(entry.score)} of ${score(entry.scoreTotal)}`, group(entry.proofsAccepted),
      entry.reason ?? "",
    ]));
    this.lost.rows(entries.filter(entry => entry.state === "reverted").slice(0, 12).map(entry => [
      this.link(entry), time(entry.timestamp), amount(entry.units), entry.reason ?? "",
    ]));
    if (!this.hasSupply)
      await this.loadSupply();
  }

  redraw(): void {
    for (const chart of [this.world, this.issued, this.supply])
      chart.redraw();
  }

  private show(now: Now, balance: Balance): void {
    text(this.warning, now.pending ? "The node is still reading its journal." : balance.warning ?? "");
    if (now.pending === true)
      return;
    number(this.total, quil(now.totalUnits));
    this.sums.accrued.set(quil(now.accruedUnits), "a reorganisation could still revert it");
    this.sums.confirmed.set(quil(now.confirmedUnits), "in final frames");
    this.sums.reverted.set(quil(now.revertedUnits), "in frames that left the chain; not part of any other total");
    this.sums.claimable.set(quil(balance.claimableUnits ?? "0"),
      balance.warning ?? "`quil token claim` makes a coin of it");
    this.sums.coins.set(quil(balance.units), `${group(balance.coins)} coins`);
    this.sums.hour.set(quil(now.hourUnits));
  }

  private link(entry: EarningEntry): HTMLElement {
    const button = el("button", { type: "button", class: "link", title: "who was paid by this frame" },
      group(entry.frame));
    button.addEventListener("click", () => void this.explain(entry.frame).catch(
      (error: Error) => text(this.accountOf, error.message)));
    return button;
  }

  private async explain(frame: number): Promise<void> {
    const accounts: FrameAccount[] = [];
    await lines<FrameAccount>(`earnings/explain?from=${frame}&to=${frame}`, new AbortController().signal,
      account => accounts.push(account));
    text(this.accountOf, accounts.map(account => `frame ${group(account.frame)} · ${short(account.selector)}: `
      + `${quil(account.emissionUnits)} QUIL ${account.state}`).join(" and "));
    this.account.rows(accounts.flatMap(account => [
      ...account.shares.map(share => [
        who(share.name, share.prover), score(share.storage), score(share.index), score(share.network),
        score(share.leader), score(share.score), amount(share.units),
        el("span", { class: `state ${share.state}` }, share.state),
      ]),
      ...account.faults.map(fault => [
        who(fault.name, fault.prover), `${fault.isRejected ? "rejected" : "missed"}: ${fault.reason}`, "", "", "", "",
        amount("0"), "",
      ]),
    ]));
  }

  private async loadSupply(): Promise<void> {
    const supply = await get<Supply>("tokenomics");
    this.hasSupply = true;
    const years = supply.points.map(point => point.day / 365);
    const of = (value: (point: Supply["points"][0]) => number) => supply.points.map(value);
    this.world.set(years, [{ label: "stored", values: of(point => point.worldGib) }]);
    this.issued.set(years, [
      { label: "issued", values: of(point => point.perDay) },
      { label: "from a difficulty of 10^8 on", values: of(point => point.perDayNext), isDashed: true },
    ]);
    this.supply.set(years, [
      { label: "supply", values: of(point => point.supply) },
      { label: "much stored early", values: of(point => point.supplyLeast), isDashed: true },
      { label: "little stored early", values: of(point => point.supplyMost), isDashed: true },
    ], 2e9);
    text(this.assumed, supply.assumed);
  }
}
