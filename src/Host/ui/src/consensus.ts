import { Consensus as State, Votes } from "./api";
import { useGet } from "./data";
import { card, el, placeholder, stats, table, verdict, View } from "./dom";
import { group, short, time, who } from "./format";

const [framesMax, forksMax, step] = [28, 3, 24];

/** The leader schedule, finality votes, forks and reorganisations. */
export function Consensus(): View {
  const state = useGet<State>("consensus", { on: "frame" }).value;
  const votes = state?.votes;
  const rounds = state?.rounds.map(round => [
    group(round.frame), who(round.name, round.prover),
    round.position === undefined ? "–" : round.position === 0 ? "first" : `${round.position + 1}.`,
    `${group(round.spacingMilliseconds)} ms`,
  ]);
  const forks = state?.forks.map(fork => [
    el("code", {}, short(fork.selector)), group(fork.from), group(fork.to - fork.from), who(fork.name, fork.prover),
    fork.preferredBy.join(", ") || "none",
  ]);
  const reorgs = state?.reorgs.map(reorg =>
    [time(reorg.at), group(reorg.undone), group(reorg.applied), `${group(reorg.head)} · ${short(reorg.selector)}`]);
  return el("main", { class: "consensus" },
    card("Next leaders", "leads",
      el("p", { class: "dim" },
        state ? `frame ${group(state.head + 1)}, after frame ${group(state.head)}` : placeholder()),
      el("ol", { class: "leaders" }, state?.next.map(leader => el("li", {},
        el("b", {}, who(leader.name, leader.prover)),
        el("span", { class: "dim" }, `after ${leader.opensMilliseconds / 1000} s`))))),
    card("Votes", "votes", el("div", { class: "line" }, votes && picture(state, votes)),
      el("p", { class: votes?.reason ? "warn" : "dim" }, votes && verdict(finalityOf(votes))),
      stats({
        "final up to": votes && group(votes.final), "justified up to": votes && group(votes.justified),
        "voting members": votes && [`${Math.max(0, votes.voters - votes.silent.length)} of ${votes.voters}`,
          votes.silent.length === 0 ? "all vote" : `silent: ${votes.silent.join(", ")}`],
        "quorum": votes && group(votes.needed), "frames per vote": votes && group(votes.checkpointFrames),
        "requests waiting": state && group(state.requestsWaiting),
      })),
    card("Rounds", "rounds",
      table(["frame", "made by", "leader rank", "interval"], rounds, "No frames yet.", "numbers")),
    card("Forks", "forks", table(["branch", "forks after", "frames", "last made by", "chosen by"], forks,
      "This node knows no other branch that could still win.", "numbers")),
    card("Reorganisations", "reorgs", table(["time", "frames undone", "frames applied", "new head"], reorgs,
      "No reorganisation since this node started.", "numbers")));
}

/** The node gives a reason only when finality is overdue, which is some frames after its quorum is lost. */
function finalityOf({ reason, voters, needed, silent, breaches }: Votes): string {
  const delay = reason || (voters - silent.length < needed && `waiting for ${silent.join(", ")}`);
  return (delay ? `Finality is delayed: ${delay}` : "Finality is advancing.")
    + (breaches.length === 0 ? "" : ` · conflicting votes by: ${breaches.join(", ")}`);
}

/** The newest frames as dots (final, justified or open), with forks branching off below. */
function picture({ head, ...state }: State, votes: Votes): View {
  const count = Math.min(framesMax, Math.floor(innerWidth / step) - 2);
  const first = Math.max(0, head - count + 1);
  const forks = state.forks.filter(fork => fork.to >= first).slice(0, forksMax);
  const x = (frame: number) => (Math.max(frame, first) - first) * step + 14;
  return el("svg", { viewBox: `0 0 ${count * step + 8} ${44 + forks.length * 18}`, role: "img" },
    el("title", {}, `final up to frame ${votes.final}, head ${head}`),
    forks.map(({ from, to }, at) => el("g", {},
      el("path", { class: "fork", d: `M${x(from)} 14L${x(from + 1)} ${34 + at * 18}H${x(to)}` }),
      el("circle", { class: "fork", cx: x(to), cy: 34 + at * 18, r: 4 }))),
    el("path", { class: "track", d: `M${x(first)} 14H${x(head)}` }),
    Array.from({ length: head - first + 1 }, (_, at) => first + at).map(frame => {
      const isVoted = frame % votes.checkpointFrames === 0;
      const kind = frame <= votes.final ? "final" : frame <= votes.justified ? "justified" : "open";
      return el("g", { key: frame }, el("title", {}, `frame ${frame}: ${kind}`),
        el("circle", { class: kind, cx: x(frame), cy: 14, r: isVoted ? 8 : 4.5 }),
        isVoted && el("text", { x: x(frame), y: 36 }, frame));
    }));
}
