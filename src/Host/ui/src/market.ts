import "./storage.css";
import { useGet } from "./data";
import { amount, card, Child, el, note, placeholder, state, stats, table, View, warning } from "./dom";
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
export function Market(): View {
  // The account remembers its costs, so they are shown even if the market cannot be reached.
  const [account, market] = [useGet<{ market?: Purchase }>("storage/status").value, useGet<State>("market").value];
  const deals = market?.deals.map(deal => [
    key(deal.holder), key(deal.account), state(deal.state, dots[deal.state]), bytes(deal.paidBytes),
    bytes(deal.limitBytes), amount(deal.costUnits), amount(deal.readUnits), amount(deal.workUnits),
  ]);
  const offers = market?.offers.map(offer => [
    key(offer.holder), offer.sizeBytes > 0 ? bytes(offer.sizeBytes) : "leaving", amount(offer.priceUnits),
    amount(offer.readPriceUnits), group(offer.cores), offer.cores > 0 ? amount(offer.fuelPriceUnits) : "–",
    amount(offer.bondUnits), offer.addresses.join(" "),
  ]);
  return el("main", { class: "storage" },
    card("This account", "half", !account ? placeholder() : account.market ? costOf(account.market)
      : note("It rents no storage. To join a market, run `quil account join market.json --budget 20`.")),
    card("Market (experimental)", "half", market ? summaryOf(market) : placeholder()),
    card("Deals", "", table(
      ["holder", "account", "state", "size", "limit", "QUIL per term", "redeemed for reads", "redeemed for jobs"],
      deals, "No deals yet.")),
    card("Offers", "", table(["holder", "size", "QUIL per TiB and term", "QUIL per TiB read", "cores",
      "QUIL per 10¹² fuel", "bond in QUIL", "addresses"],
    offers, "No offers yet. Try a local market with `quil up --market --ephemeral`.")));
}

function costOf(purchase: Purchase): Child[] {
  const problems = purchase.problems.map(warning);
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

function payOf(vouchers: Vouchers): Child[] {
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

function summaryOf(market: State): Child[] {
  const isCut = market.offers.length < market.offerCount || market.deals.length < market.dealCount;
  return [
    stats({
      offers: group(market.offerCount), [market.isOwn ? "deals" : "own deals"]: group(market.dealCount),
      "stored by all": bytes(market.paidBytes), "bond per TiB": market.isOpen ? quil(market.bondUnits) : "–",
    }),
    note(`${market.isOwn ? "This network's own market" : `Market ${short(market.filter)}`} is `
      + `${market.isOpen ? "open" : "closed"} · a term is ${duration(market.termSeconds)} · final frame `
      + group(market.frame) + (isCut ? " · the tables show the first rows only" : "")),
    ...market.votes.map(vote => note(`${vote.member} voted to open it with a bond of ${quil(vote.bondUnits)} QUIL.`)),
  ];
}

function key(hex: string): View {
  return el("code", { title: hex }, short(hex));
}
