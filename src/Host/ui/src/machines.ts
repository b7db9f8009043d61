import { get, Items, Machine, MachineMove } from "./api";
import { card, el, table } from "./dom";
import { bytes, group, time } from "./format";

/** The label and dot class for each state of the API. */
const states: Record<string, [string, string]> = {
  leads: ["leader", "running"], "stands-by": ["standby", ""], works: ["worker", "busy"],
  away: ["unreachable", "failed"],
};

function lag(seconds: number): string {
  return seconds < 1 ? `${Math.round(seconds * 1000)} ms` : `${seconds.toFixed(1)} s`;
}

/** The machines of this node's cluster. */
export class Machines {
  readonly root = el("main");
  private readonly machines = table(
    ["machine", "state", "roles", "epoch", "shards", "load", "memory", "lag", "started", "address"],
    "No machine is a member yet.");
  private readonly moves = table(["time", "what", "from", "to"], "Nothing has moved since this machine started.");

  constructor() {
    this.root.append(card("Machines", "machines", this.machines.root), card("Moves", "moves", this.moves.root));
  }

  async load(): Promise<void> {
    const [machines, moves] = await Promise.all(
      [get<Items<Machine>>("cluster"), get<Items<MachineMove>>("cluster/moves")]);
    this.moves.rows(moves.items.map(
      move => [time(move.time), move.shards ? `shard ${move.shards}` : "the node", move.from, move.to]));
    this.machines.rows(machines.items.map(machine => {
      const [state, dot] = states[machine.state] ?? [machine.state, ""];
      // The last figures of an unreachable machine are stale.
      const now = (value: string) => machine.state === "away" ? "–" : value;
      return [
        el("b", {}, machine.name), el("span", {}, el("span", { class: `dot ${dot}` }), state),
        machine.roles.join(", "), machine.epoch === 0 ? "–" : group(machine.epoch),
        now(machine.shards || "–"),
        now(`${Math.round(machine.load * 100)} %`), now(bytes(machine.memoryBytes)),
        machine.isSelf ? "–" : lag(machine.lagSeconds), now(time(machine.started)), machine.address,
      ];
    }));
  }
}
