import { Consensus as State, get } from "./api";
import { card, el, placeholder, stat, svg, table, text } from "./dom";
import { group, short, time, who } from "./format";

const framesMax = 40;
const step = 24;

/** The leader schedule, finality votes, forks and reorganisations. */
export class Consensus {
  readonly root = el("main", { class: "consensus" });
  private readonly leaders = el("ol", { class: "leaders" });
  private readonly next = el("p", { class: "dim" }, placeholder());
  private readonly line = el("div", { class: "line" });
  private readonly verdict = el("p", { class: "dim" }, "");
  private readonly facts = {
    final: stat("final up to"), justified: stat("justified up to"), voters: stat("voting members"),
    needed: stat("quorum"), every: stat("frames per vote"), requests: stat("requests waiting"),
  };
  private readonly rounds = table(["frame", "made by", "leader rank", "interval"], "No frames yet.", "numbers");
  private readonly forks = table(["branch", "forks after", "frames", "last made by", "chosen by"],
    "All members are on one branch.", "numbers");
  private readonly reorgs = table(["time", "frames undone", "frames applied", "new head"],
    "No reorganisation since this node started.", "numbers");

  constructor() {
    this.root.append(
      card("Next leaders", "leads", this.next, this.leaders),
      card("Votes", "votes", this.line, this.verdict,
        el("div", { class: "stats" }, ...Object.values(this.facts).map(fact => fact.root))),
      card("Rounds", "rounds", this.rounds.root),
      card("Forks", "forks", this.forks.root),
      card("Reorganisations", "reorgs", this.reorgs.root));
  }

  async load(): Promise<void> {
    this.show(await get<State>("consensus"));
  }

  private show(state: State): void {
    text(this.next, `frame ${group(state.head + 1)}, after frame ${group(state.head)}`);
    this.leaders.replaceChildren(...state.next.map(leader => el("li", {},
      el("b", {}, who(leader.name, leader.prover)),
      el("span", { class: "dim" }, `after ${leader.opensMilliseconds / 1000} s`))));
    this.rounds.rows(state.rounds.map(round => [
      group(round.frame), who(round.name, round.prover),
      round.position === undefined ? "–" : round.position === 0 ? "first" : `${round.position + 1}.`,
      `${group(round.spacingMilliseconds)} ms`,
    ]));
    this.forks.rows(state.forks.map(fork => [
      el("code", {}, short(fork.selector)), group(fork.from), group(fork.to - fork.from), who(fork.name, fork.prover),
      fork.preferredBy.join(", ") || "none",
    ]));
    this.reorgs.rows(state.reorgs.map(reorg => [
      time(reorg.at), group(reorg.undone), group(reorg.applied), `${group(reorg.head)} · ${short(reorg.selector)}`,
    ]));
    this.facts.requests.set(group(state.requestsWaiting));
    const votes = state.votes;
    if (votes === undefined)
      return;
    this.facts.final.set(group(votes.final));
    this.facts.justified.set(group(votes.justified));
    this.facts.voters.set(`${votes.voters - votes.silent.length} of ${votes.voters}`,
      votes.silent.length === 0 ? "all vote" : `silent: ${votes.silent.join(", ")}`);
    this.facts.needed.set(group(votes.needed));
    this.facts.every.set(group(votes.checkpointFrames));
    const breaches = votes.breaches.length === 0 ? "" : ` · conflicting votes by: ${votes.breaches.join(", ")}`;
    text(this.verdict,
      (votes.reason === "" ? "Finality is advancing." : `Finality is delayed: ${votes.reason}`) + breaches);
    this.line.replaceChildren(this.draw(state));
  }

  /** Draws the newest frames as dots (final, justified or open), with forks branching off below. */
  private draw(state: State): SVGElement {
    const votes = state.votes!;
    const count = Math.max(8, Math.min(framesMax, Math.floor(this.line.clientWidth / step)));
    const first = Math.max(0, state.head - count + 1);
    const forks = state.forks.filter(fork => fork.to >= first);
    const x = (frame: number) => (Math.max(frame, first) - first) * step + 14;
    const picture = svg("svg", {
      viewBox: `0 0 ${count * step + 8} ${44 + Math.min(forks.length, 3) * 18}`, role: "img",
    }, svg("title", {}, `final up to frame ${votes.final}, head ${state.head}`));
    forks.slice(0, 3).forEach((fork, at) => {
      const y = 34 + at * 18;
      picture.append(svg("path", { class: "fork", d: `M${x(fork.from)} 14L${x(fork.from + 1)} ${y}H${x(fork.to)}` }),
        svg("circle", { class: "fork", cx: `${x(fork.to)}`, cy: `${y}`, r: "4" }));
    });
    picture.append(svg("path", { class: "track", d: `M${x(first)} 14H${x(state.head)}` }));
    for (let frame = first; frame <= state.head; frame++) {
      const isVoted = frame % votes.checkpointFrames === 0;
      const kind = frame <= votes.final ? "final" : frame <= votes.justified ? "justified" : "open";
      picture.append(svg("circle", { class: kind, cx: `${x(frame)}`, cy: "14", r: isVoted ? "8" : "4.5" },
        svg("title", {}, `frame ${frame}: ${kind}`)));
      if (isVoted)
        picture.append(svg("text", { x: `${x(frame)}`, y: "36" }, String(frame)));
    }
    return picture;
  }
}
