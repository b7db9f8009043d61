/** The pages of a standalone holder: its earnings, its offer and its deals. */
import "./storage.css";
import { Action } from "./action";
import { Items, send } from "./api";
import { useGet } from "./data";
import { buttons } from "./dialogs";
import {
  all, amount, card, Child, el, facts, fitted, note, placeholder, Row, state, stats, table, verdict, View, warning,
} from "./dom";
import { bytes, duration, group, quil, short, time, unitsPerQuil } from "./format";
import { bar } from "./widgets";

interface Deal {
  account: string; storedBytes: number; paidBytes: number; limitBytes: number; priceUnits: string;
  arrearsUnits: string; notice?: string; isUnknown: boolean; isInTrash: boolean;
  lastPeriod?: { frame: number; isProved: boolean; hasFailed: boolean; rentUnits: string; emissionUnits: string };
}

interface Earning {
  kind: string; unit: string; quantity?: number; unitReward?: number; units: string; dailyUnits: string;
  isEstimate: boolean;
}

interface Market {
  state: string; chainAddress: string; frame: number; problem?: string; slotMilliseconds: number; termFrames: number;
  offeredBytes: number; priceUnits: string; readPriceUnits: string; cores: number; fuelPriceUnits: string;
  neededUnits: string; earnedUnits: string; earnings: Earning[];
  feeUnits: string; claimedUnits: string; bondUnits: string; availableUnits: string;
  bondUnlocksAt?: number; deals: Deal[]; noDeals?: { text: string }; payTo?: { chainAddress: string; report: string };
  tickets?: { state: string; tries: number; problem?: string };
}

interface Holder {
  name: string; sizeBytes: number; usedBytes: number; freeBytes: number; pieces: number; damagedPieces: number;
  lastRequest?: string; problem?: string; addresses: string[]; market?: Market;
}

interface Payout { frame: number; time: string; reason: string; units: string; account?: string; isEarlier: boolean }

const payoutsShown = 100;

/** The label and dot class for each state of an offer. */
const offerStates: Record<string, [string, string]> = {
  own: ["serves one account", "running"], earning: ["earns its bond", "busy"], offered: ["offered", "running"],
  connecting: ["connects to the market", "busy"], offering: ["makes its offer", "busy"], leaving: ["leaving", "busy"],
  closed: ["waits for the market to open", "starting"], unfunded: ["lacks the coins for its bond", "failed"],
  unreachable: ["cannot be reached from outside", "failed"], left: ["has left the market", ""],
};

const useHolder = () => useGet<Holder>("holder", { every: 5000 }).value;

function withMarket(holder: Holder | undefined, content: (market: Market) => Child): Child {
  return !holder ? placeholder() : holder.market ? all(content(holder.market), warning(holder.market.problem))
    : note("This holder has not read its account's chain yet. It does so when a member calls it.");
}

export function HolderEarnings(): View {
  const holder = useHolder();
  const payouts = useGet<Items<Payout>>("holder/payouts?since=30d", { every: 15_000 }).value?.items;
  const rows = payouts?.slice(-payoutsShown).toReversed().map(one => [
    group(one.frame), time(one.time), one.isEarlier ? `${one.reason}, all before` : one.reason,
    one.account ? el("code", { title: one.account }, short(one.account)) : "–", amount(one.units),
  ]);
  return el("main", { class: "storage" },
    card("Earned, QUIL", "half", withMarket(holder, earned)),
    card("Balance, QUIL", "half", withMarket(holder, balance)),
    card("By kind of work", "", table(["work", "quantity", "× QUIL each", "= QUIL", "QUIL a day"],
      holder && (holder.market?.earnings ?? []).map(earningRow), "The holder has not read its chain yet.")),
    card("Newest payouts", "",
      table(["frame", "time", "for", "account", "QUIL"], rows, "Nothing was paid in the last 30 days.")));
}

/** Four significant digits, or a whole number. */
function rounded(value: number): string {
  return value >= 1000 ? group(Math.round(value)) : value.toLocaleString("en", { maximumSignificantDigits: 4 });
}

function earningRow({ kind, unit, quantity, unitReward, units, dailyUnits, isEstimate }: Earning): Row {
  return [
    kind, quantity === undefined ? "–" : `${isEstimate ? "~" : ""}${rounded(quantity)} ${unit}`,
    unitReward === undefined ? "–" : rounded(unitReward / Number(unitsPerQuil)), amount(units),
    rounded(Number(dailyUnits) / Number(unitsPerQuil)),
  ];
}

function earned({ earnedUnits, earnings, tickets, frame }: Market): Child {
  const daily = earnings.reduce((sum, one) => sum + Number(one.dailyUnits), 0) / Number(unitsPerQuil);
  return all(
    fitted("div", { class: "huge money" }, quil(earnedUnits)),
    stats({ "a day, recently": rounded(daily) }),
    note(`Up to the final frame ${group(frame)}.`
      + (tickets ? ` Tickets: ${tickets.state}, after ${group(tickets.tries)} tries.` : "")),
    warning(tickets?.problem));
}

function balance({ availableUnits, bondUnits, claimedUnits, feeUnits, payTo, chainAddress }: Market): Child {
  return all(
    stats({
      available: quil(availableUnits), bond: quil(bondUnits), withdrawn: quil(claimedUnits), fees: quil(feeUnits),
    }),
    note(`Its address is \`${chainAddress}\`.`),
    note(payTo ? `Its earnings go to \`${payTo.chainAddress}\`: ${payTo.report}.`
      : "`quil token claim` makes a coin of what is available, and the setting `quil.holder.pay-to` sends it on."));
}

export function HolderOffer(): View {
  const holder = useHolder();
  return el("main", { class: "storage" }, card("Offer", "half", withMarket(holder, offer)),
    card("Disk", "half", holder ? disk(holder) : placeholder()));
}

function offer(market: Market): Child {
  const stay: Action = { name: "Stay", done: "The holder stays.", run: () => send("DELETE", "holder/leaving") };
  const leave: Action = {
    name: "Leave the market", done: "The holder is leaving.", run: () => send("PUT", "holder/leaving"),
    warning: "The offer is withdrawn, and the accounts move their pieces away, which ends the rent. Keep the holder "
      + "running until its bond has returned.",
  };
  const isLeaving = ["leaving", "left"].includes(market.state);
  return all(el("p", {}, state(...offerStates[market.state] ?? [market.state])), market.state !== "own" && all(
    stats({
      "offered": bytes(market.offeredBytes), "QUIL per TiB and term": quil(market.priceUnits),
      "QUIL per TiB read": quil(market.readPriceUnits), "cores for jobs": group(market.cores),
      "term": duration(market.termFrames * market.slotMilliseconds / 1000),
    }),
    market.neededUnits !== "0" && warning(`It needs ${quil(market.neededUnits)} QUIL at \`${market.chainAddress}\`.`),
    market.bondUnlocksAt !== undefined && note(`The bond can return from frame ${group(market.bondUnlocksAt)} on.`),
    el("div", { class: "buttons" }, buttons([isLeaving ? stay : leave]))));
}

function disk(holder: Holder): Child {
  return all(bar("used space", holder.usedBytes, holder.sizeBytes),
    stats({
      size: bytes(holder.sizeBytes), used: bytes(holder.usedBytes), pieces: group(holder.pieces),
      damaged: group(holder.damagedPieces),
    }),
    facts([
      ["name", holder.name], ["addresses", holder.addresses.join(" ") || "none"],
      ["last call", holder.lastRequest ? time(holder.lastRequest) : "none since its start"],
    ]), warning(holder.problem));
}

export function HolderDeals(): View {
  const holder = useHolder();
  const columns =
    ["account", "state", "stored", "paid for", "limit", "QUIL per TiB and term", "last period", "owed", "note"];
  const noDeals = holder?.market?.noDeals;
  return el("main", { class: "storage" }, card("Deals", "",
    table(columns, holder && (holder.market?.deals ?? []).map(dealRow), "No deals yet."),
    noDeals && verdict(note(noDeals.text)), warning(holder?.market?.problem)));
}

function dealRow({ lastPeriod: period, ...deal }: Deal): Row {
  const [label, dot] = deal.isInTrash ? ["in the trash", ""] : deal.isUnknown ? ["unknown to the market", "failed"]
    : deal.notice ? ["ending", "starting"] : deal.arrearsUnits !== "0" ? ["arrears", "failed"]
    : period?.hasFailed ? ["proof failed", "failed"] : period?.isProved === false ? ["unproved", "starting"]
    : ["active", "running"];
  return [
    el("code", { title: deal.account }, short(deal.account)), state(label, dot), bytes(deal.storedBytes),
    bytes(deal.paidBytes), bytes(deal.limitBytes), amount(deal.priceUnits),
    period ? amount(String(BigInt(period.rentUnits) + BigInt(period.emissionUnits))) : "–", amount(deal.arrearsUnits),
    deal.notice,
  ];
}
