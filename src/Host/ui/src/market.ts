import "./storage.css";
import { get } from "./api";
import { amount, card, el, note, placeholder, stats, table } from "./dom";
import { bytes, duration, group, quil, short, time } from "./format";

interface Offer {
  holder: string; addresses: string[]; sizeBytes: number; priceUnits: string; bondUnits: string;
  readPriceUnits: string; cores: number; fuelPriceUnits: string;
}

interface Deal {
  account: string; holder: string; state: string; paidBytes: number; limitBytes: number; costUnits: string;
  readUnits: string; workUnits: string;
}

interface State {
  filter: string; isOwn: boolean; isOpen: boolean; frame: number; bondUnits: string; termSeconds: number;
  paidBytes: number; offerCount: number; offers: Offer[]; dealCount: number; deals: Deal[];
  votes: { member: string; bondUnits: string }[];
}

interface Vouchers {
  termReadUnits: string; termReadBudgetUnits: string; readUnits: string; workUnits: string; lockedUnits: string;
}

interface Purchase {
  chainAddress: string; budgetUnits: string; balanceUnits: string; costUnits: string; paidUnits: string;
  asOf?: string; moneyEnds?: string; problems: string[]; vouchers?: Vouchers;
}

const dots: Record<string, string> = { active: "running", unproved: "restarting", arrears: "failed" };

/** The market that the account has joined, or else the network's own: costs, deals and offers. */
export class Market {
  private readonly cost = el("div", {}, placeholder());
  private readonly summary = el("div", {}, placeholder());
  private readonly deals = table(["holder", "account", "state", "size", "limit", "QUIL per term",
    "redeemed for reads", "redeemed for jobs"], "No deals yet.");
  private readonly offers = table(["holder", "size", "QUIL per TiB and term", "QUIL per TiB read", "cores",
    "QUIL per 10¹² fuel", "bond in QUIL", "addresses"],
    "No offers yet. Try a local market with: quil up --market --ephemeral");
  readonly root = el("main", { class: "storage" },
    card("This account", "half", this.cost), card("Market (experimental)", "half", this.summary),
    card("Deals", "", this.deals.root), card("Offers", "", this.offers.root));
  readonly pollMilliseconds = 4000;

  async load(): Promise<void> {
    await Promise.all([this.loadCost(), this.loadMarket()]);
  }

  /** The account remembers these figures, so they are shown even if the market cannot be reached. */
  private async loadCost(): Promise<void> {
    const { market } = await get<{ market?: Purchase }>("storage/status");
    this.cost.replaceChildren(...market ? costOf(market)
      : [note("It rents no storage. To join a market: quil account join market.json --budget 20")]);
  }

  private async loadMarket(): Promise<void> {
    const state = await get<State>("market");
    this.summary.replaceChildren(...summaryOf(state));
    this.deals.rows(state.deals.map(deal => [
      key(deal.holder), key(deal.account),
      el("span", { class: "figure" }, el("span", { class: `dot ${dots[deal.state] ?? ""}` }), deal.state),
      bytes(deal.paidBytes), bytes(deal.limitBytes), amount(deal.costUnits),
      amount(deal.readUnits), amount(deal.workUnits),
    ]));
    this.offers.rows(state.offers.map(offer => [
      key(offer.holder), offer.sizeBytes > 0 ? bytes(offer.sizeBytes) : "leaving", amount(offer.priceUnits),
      amount(offer.readPriceUnits), group(offer.cores), offer.cores > 0 ? amount(offer.fuelPriceUnits) : "–",
      amount(offer.bondUnits), offer.addresses.join(" "),
    ]));
  }
}

function costOf(purchase: Purchase): HTMLElement[] {
  const problems = purchase.problems.map(one => el("p", { class: "warn" }, one));
  if (purchase.asOf === undefined)
    return [note("The market has not been read yet."), ...problems];
  return [
    stats({
      "balance, QUIL": quil(purchase.balanceUnits), "cost per term": quil(purchase.costUnits),
      "budget per term": quil(purchase.budgetUnits), "rent paid": quil(purchase.paidUnits),
    }),
    ...purchase.vouchers ? payOf(purchase.vouchers) : [],
    el("p", {}, ...purchase.moneyEnds
      ? ["At this cost the money ends on ", el("b", { class: "figure" }, time(purchase.moneyEnds))]
      : ["At this cost the money does not run out."]),
    note(`Pay to ${purchase.chainAddress}`), ...problems,
  ];
}

function payOf(vouchers: Vouchers): HTMLElement[] {
  return [
    stats({
      "reads paid": quil(vouchers.readUnits), "jobs paid": quil(vouchers.workUnits),
      "locked for both": quil(vouchers.lockedUnits),
    }),
    note(`In this term, reads have used ${quil(vouchers.termReadUnits)} of the ${quil(vouchers.termReadBudgetUnits)} `
      + "QUIL that the rent leaves of the budget. Reads are paid by the byte and jobs by their fuel, with vouchers "
      + "that holders redeem once a period."),
  ];
}

function summaryOf(state: State): HTMLElement[] {
  const isCut = state.offers.length < state.offerCount || state.deals.length < state.dealCount;
  return [
    stats({
      offers: group(state.offerCount), [state.isOwn ? "deals" : "own deals"]: group(state.dealCount),
      "stored by all": bytes(state.paidBytes), "bond per TiB": state.isOpen ? quil(state.bondUnits) : "–",
    }),
    note(`${state.isOwn ? "This network's own market" : `Market ${short(state.filter)}`} is `
      + `${state.isOpen ? "open" : "closed"} · a term is ${duration(state.termSeconds)} · final frame `
      + group(state.frame) + (isCut ? " · the tables show the first rows only" : "")),
    ...state.votes.map(vote => note(`${vote.member} voted to open it with a bond of ${quil(vote.bondUnits)} QUIL.`)),
  ];
}

function key(hex: string): HTMLElement {
  return el("code", { title: hex }, short(hex));
}
