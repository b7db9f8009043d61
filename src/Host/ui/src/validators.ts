import "./storage.css";
import "./validators.css";
import { useGet } from "./data";
import { amount, card, el, note, placeholder, stats, table, View } from "./dom";
import { bytes, duration, group, quil, short } from "./format";

interface Pay { count: number; units: string }

interface Validator {
  owner: string; seats: number; draws: number; bondUnits: string; provedBytes: number; powerUnits: string;
  missedVotes: number; votes: Pay; frames: Pay;
}

interface State {
  state: "closed" | "scheduled" | "open"; frame: number; opensAt: number; slotMilliseconds: number;
  targetUnits: string; bondMinUnits: string; powerUnits?: string; seats: string[]; founderSeats: number;
  validators: Validator[]; votes: { member: string; targetUnits: string }[];
}

/** Hues that are this many degrees apart stay distinct for any number of validators. */
const goldenAngle = 137.5;

/** The open consensus of the market that the account has joined, or else of the network's own. */
export function Validators(): View {
  const state = useGet<State>("market/consensus").value;
  const rows = state?.validators.map(one => [
    el("span", { class: "figure" }, seat(one.owner, state), el("code", { title: one.owner }, short(one.owner))),
    one.draws > 0 ? `${one.seats} + ${one.draws} drawn` : one.seats, amount(one.powerUnits), amount(one.bondUnits),
    bytes(one.provedBytes), group(one.votes.count), missed(one), group(one.frames.count),
    amount(String(BigInt(one.votes.units) + BigInt(one.frames.units))),
  ]);
  return el("main", { class: "storage" },
    card("Open consensus (experimental)", "half", state ? summaryOf(state) : placeholder()),
    card("Seats", "half", state ? seatsOf(state) : placeholder()),
    card("Validators", "", table(
      ["validator", "seats", "power", "bond", "proved", "votes", "missed votes", "frames led", "earned QUIL"], rows,
      "No validator has a seat. Try a local market with `quil up --market --validators 4 --ephemeral`.")));
}

function summaryOf(state: State): View[] {
  if (state.state === "closed") {
    return [
      note("Only the members vote. They can hand a market's ledger over with `quil market open-consensus`."),
      ...state.votes.map(vote => note(`${short(vote.member)} voted for a target of ${quil(vote.targetUnits)} QUIL.`)),
    ];
  }
  const seated = state.validators.reduce((sum, one) => sum + BigInt(one.powerUnits), 0n);
  const notice = Math.max(0, state.opensAt - state.frame) * state.slotMilliseconds / 1000;
  return [
    stats({
      "founders' seats": state.state === "open" ? `${state.founderSeats} of ${state.seats.length}` : "all",
      [state.powerUnits ? "power, QUIL" : "seated power"]: quil(state.powerUnits ?? String(seated)),
      "target power": quil(state.targetUnits), "least bond": quil(state.bondMinUnits),
    }),
    note((state.state === "open" ? "Power is a bond, weighted by proved storage" : `It opens in ${duration(notice)}`)
      + ` · final frame ${group(state.frame)}`),
  ];
}

function seatsOf(state: State): View[] {
  const count = state.seats.length;
  if (count === 0)
    return [note("There are no seats until consensus opens.")];
  const quorum = Math.floor(2 * count / 3) + 1;
  const vital = state.validators.filter(one => count - one.seats < quorum);
  return [
    el("div", { class: "seats" }, ...state.seats.map(owner => seat(owner, state))),
    note(`A frame is final with the votes of ${quorum} of the ${count} seats.`),
    ...vital.map(one => el("p", { class: "warn" }, `Finality stops if ${short(one.owner)} is away.`)),
  ];
}

/** Shows the validator's row in the table, or F for a founder. */
function seat(owner: string, state: State): View {
  const row = state.validators.findIndex(one => one.owner === owner);
  return row < 0 ? el("span", { class: "seat founder", title: `founder ${short(owner)}` }, "F")
    : el("span", { class: "seat", title: short(owner), style: `--hue: ${165 + row * goldenAngle}` }, row + 1);
}

function missed({ missedVotes, votes }: Validator): View | string {
  const percent = 100 * missedVotes / (missedVotes + votes.count);
  return missedVotes === 0 ? "0"
    : el("span", { class: "figure warn" }, `${group(missedVotes)} (${percent.toFixed(1)} %)`);
}
