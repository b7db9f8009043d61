import { useState } from "preact/hooks";
import { get, unlessMissing } from "./api";
import { timeChart } from "./chart";
import { useData } from "./data";
import { Child, el, View } from "./dom";
import { section } from "./widgets";

interface Point {
  time: string; cores: number; memoryBytes: number; requests: number; errors: number;
  meanMilliseconds?: number; maxMilliseconds?: number;
}

interface Metrics { points: Point[]; marks: { time: string; kind: string }[] }

const periods = { week: 7 * 24 * 60, day: 24 * 60, hour: 60 };

const plots: Record<string, (point: Point) => number | undefined> = {
  "Processor, % of a core": point => 100 * point.cores,
  "Memory, MiB": point => point.memoryBytes / 2 ** 20,
  "Requests per minute": point => point.requests,
  "Errors per minute": point => point.errors,
  "Mean latency, ms": point => point.meanMilliseconds,
  "Slowest request, ms": point => point.maxMilliseconds,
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
  const { points, marks = [] } =
    useData(path, () => unlessMissing(get<Metrics>(path)), { every: 60_000, revision: born }).value ?? {};
  const lines = marks.map(mark => ({ at: seconds(mark), isFailure: mark.kind !== "deploy" }));
  const onChange = (event: Event) => choose(Number((event.target as HTMLSelectElement).value));
  return section("Usage", [
    ...["deploy", "failover"].map(kind => el("span", { class: `usage-mark ${kind}` }, kind)),
    el("select", { "aria-label": "period", "value": minutes, onChange },
      Object.entries(periods).map(([period, value]) => el("option", { value }, `last ${period}`))),
  ], children, el("div", { class: "usage-plots" }, Object.entries(plots).map(([title, value]) =>
    timeChart(title, points && [points.map(seconds), points.map(point => value(point) ?? null)], lines))));
}
