import { Items } from "./api";
import { errorCell, stateLabel } from "./app-processes";
import { useGet } from "./data";
import { all, card, el, note, Row, table, View } from "./dom";
import { bytes } from "./format";

interface Host {
  name: string; pool: string; isLost: boolean; isConnected: boolean; isDrained: boolean; apps: number;
  appNames?: string[]; version?: string; roundTripMilliseconds?: number;
  usage?: { cores: number; load?: number; freeMemoryBytes?: number; freeDiskBytes: number; fault?: string };
}

const columns =
  ["host", "pool", "state", "apps", "load", "free memory", "free disk", "round trip", "version", "problem"];

/** The machines that run apps without the network's keys. */
export function Hosts(): View {
  // The node asks every host for each answer.
  const hosts = useGet<Items<Host>>("hosts", { every: 10_000 }).value;
  return el("main", { class: "services" }, card("Hosts", "",
    table(columns, hosts?.items.map(row), "There are no hosts, so the members run all apps."),
    note("A host runs the apps of one pool without the network's keys. `quil host invite --pool NAME` adds one, and "
      + "`quil host drain NAME` moves its apps away.")));
}

function stateOf(host: Host): string {
  if (!host.isConnected)
    return host.isLost ? "down" : "not connected";
  return host.usage?.fault ? "degraded" : !host.isDrained ? "ready" : host.apps > 0 ? "draining" : "drained";
}

function row(host: Host): Row {
  const { usage, appNames = [], roundTripMilliseconds: roundTrip } = host;
  return [
    el("b", {}, host.name), host.pool, stateLabel(stateOf(host)),
    appNames.length === 0 ? "none"
      : appNames.map((name, at) => all(at > 0 && ", ", el("a", { class: "link", href: `/apps/${name}` }, name))),
    usage?.load === undefined ? "–" : `${usage.load.toFixed(1)} of ${usage.cores}`,
    usage?.freeMemoryBytes === undefined ? "–" : bytes(usage.freeMemoryBytes), usage ? bytes(usage.freeDiskBytes) : "–",
    roundTrip === undefined ? "–" : `${roundTrip.toFixed(1)} ms`, host.version ?? "–", errorCell(usage?.fault),
  ];
}
