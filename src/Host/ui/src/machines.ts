import { Items, Machine, MachineMove } from "./api";
import { useGet } from "./data";
import { card, el, Row, state, table, View } from "./dom";
import { bytes, group, time } from "./format";

/** The label and dot class for each state of the API. */
const states: Record<string, [string, string]> = {
  "leads": ["leader", "running"], "stands-by": ["standby", ""], "works": ["worker", "busy"],
  "away": ["unreachable", "failed"], "lost": ["lost, and dropped", "failed"],
};

const lag = (seconds: number) => seconds < 1 ? `${Math.round(seconds * 1000)} ms` : `${seconds.toFixed(1)} s`;

/** The machines of this node's cluster. */
export function Machines(): View {
  const machines = useGet<Items<Machine>>("cluster?withLost=true").value;
  const moves = useGet<Items<MachineMove>>("cluster/moves").value?.items
    .map(move => [time(move.time), move.shards ? `shard ${move.shards}` : "the node", move.from, move.to]);
  const columns = ["machine", "state", "roles", "epoch", "shards", "load", "memory", "lag", "started", "address"];
  return el("main", {},
    card("Machines", "machines", table(columns, machines?.items.map(row), "No machine is a member yet.")),
    card("Moves", "moves",
      table(["time", "what", "from", "to"], moves, "Nothing has moved since this machine started.")));
}

function row(machine: Machine): Row {
  // The last figures of an unreachable machine are stale.
  const now = (value: string) => ["away", "lost"].includes(machine.state) ? "–" : value;
  return [
    el("b", {}, machine.name), state(...states[machine.state] ?? [machine.state]), machine.roles.join(", "),
    machine.epoch === 0 ? "–" : group(machine.epoch), now(machine.shards || "–"),
    now(`${Math.round(machine.load * 100)} %`), now(bytes(machine.memoryBytes)),
    machine.isSelf || machine.state === "lost" ? "–" : lag(machine.lagSeconds), now(time(machine.started)),
    machine.address,
  ];
}
