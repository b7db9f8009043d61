import { useState } from "preact/hooks";
import { get, unlessMissing } from "./api";
import { latency, slowestPaths, SlowPath } from "./app-paths";
import { timeChart } from "./chart";
import { useData } from "./data";
import { Child, el, stats, View } from "./dom";
import { group } from "./format";
import { section } from "./widgets";

interface Latency { p50: number; p95: number; p99: number; meanWait: number }

interface Totals { requests: number; processorSeconds: number; latency?: Latency; paths: SlowPath[] }

interface Point {
  time: string; cores: number; memoryBytes: number; requests: number; errors: number;
  meanMilliseconds?: number; maxMilliseconds?: number; latency?: Latency;
}

interface Metrics { points: Point[]; marks: { time: string; kind: string }[]; totals?: Totals }

const periods = { week: 7 * 24 * 60, day: 24 * 60, hour: 60 };

const plots: Record<string, (point: Point) => number | undefined> = {
  "Processor, % of a core": point => 100 * point.cores,
  "Memory, MiB": point => point.memoryBytes / 2 ** 20,
  "Requests per minute": point => point.requests,
  "Errors per minute": point => point.errors,
  "Mean call, ms": point => point.meanMilliseconds,
  "Slowest call, ms": point => point.maxMilliseconds,
  "Median request, ms": point => point.latency?.p50,
  "95th percentile, ms": point => point.latency?.p95,
  "99th percentile, ms": point => point.latency?.p99,
};

const seconds = ({ time }: { time: string }) => Date.parse(time) / 1000;

/** Plots of what an app has used and served on all servers, with its deploys and failovers. They begin with the
 * shortest period that covers the life of a young app.
 * @param born The time of its oldest version. */
export function AppUsage({ name, born, children }: { name: string; born?: string; children?: Child }): View {
  const [chosen, choose] = useState<number>();
  const life = born ? (Date.now() - Date.parse(born)) / 60_000 : 0;
  const minutes = chosen ?? Object.values(periods).findLast(one => one > life) ?? periods.week;
  const path = `apps/${name}/metrics?minutes=${minutes}`;
  // There is only one new sample a minute.
  const { points, marks = [], totals } =
    useData(path, () => unlessMissing(get<Metrics>(path)), { every: 60_000, revision: born }).value ?? {};
  const lines = marks.map(mark => ({ at: seconds(mark), isFailure: mark.kind !== "deploy" }));
  const onChange = (event: Event) => choose(Number((event.target as HTMLSelectElement).value));
  return section("Usage", [
    ...["deploy", "failover"].map(kind => el("span", { class: `usage-mark ${kind}` }, kind)),
    el("select", { "aria-label": "period", "value": minutes, onChange },
      Object.entries(periods).map(([period, value]) => el("option", { value }, `last ${period}`))),
  ], children, el("div", { class: "usage-plots" }, Object.entries(plots).map(([title, value]) =>
    timeChart(title, points && [points.map(seconds), points.map(point => value(point) ?? null)], lines))),
  totals && el("div", { class: "usage-totals" }, stats(figuresOf(totals)), ...slowestPaths(name, totals.paths)));
}

function figuresOf({ requests, processorSeconds, latency: times }: Totals): Record<string, string> {
  return {
    "requests in this period": group(requests), "median": latency(times?.p50), "95th percentile": latency(times?.p95),
    "99th percentile": latency(times?.p99), "mean wait": latency(times?.meanWait),
    "processor time": latency(1000 * processorSeconds),
  };
}
