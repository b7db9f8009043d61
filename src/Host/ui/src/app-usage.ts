import { describe, get } from "./api";
import { TimeChart } from "./chart";
import { el, text } from "./dom";
import { section } from "./widgets";

interface Point {
  time: string; cores: number; memoryBytes: number; requests: number; errors: number;
  meanMilliseconds?: number; maxMilliseconds?: number;
}

interface Metrics { points: Point[]; marks: { time: string; kind: string }[] }

const periods = { week: 7 * 24 * 60, day: 24 * 60, hour: 60 };
const reloadMilliseconds = 60_000;

const plots: Record<string, (point: Point) => number | undefined> = {
  "Processor, % of a core": point => 100 * point.cores,
  "Memory, MiB": point => point.memoryBytes / 2 ** 20,
  "Requests per minute": point => point.requests,
  "Errors per minute": point => point.errors,
  "Mean latency, ms": point => point.meanMilliseconds,
  "Slowest request, ms": point => point.maxMilliseconds,
};

/** Plots of what an app has used and served on all servers, with its deploys and failovers. */
export class AppUsage {
  private readonly charts = Object.entries(plots).map(([title, value]) => ({ chart: new TimeChart(title), value }));
  private readonly period = el("select", { "aria-label": "period" },
    ...Object.entries(periods).map(([name, minutes]) => el("option", { value: String(minutes) }, `last ${name}`)));
  private readonly note = el("p", { class: "warn", role: "status" });
  readonly root: HTMLElement;
  private loadedAt = -Infinity;
  private isChosen = false;

  constructor(private readonly app: string, counts: HTMLElement) {
    const marks = ["deploy", "failover"].map(kind => el("span", { class: `usage-mark ${kind}` }, kind));
    this.root = section("Usage", [...marks, this.period], counts,
      el("div", { class: "usage-plots" }, ...this.charts.map(one => one.chart.root)), this.note);
    this.period.addEventListener("change", () => {
      this.isChosen = true;
      void this.fetch();
    });
  }

  /** Begins with the shortest period that covers the life of a young app. */
  fitTo(firstDeploy?: string): void {
    if (this.isChosen || firstDeploy === undefined)
      return;
    this.isChosen = true;
    const minutes = (Date.now() - Date.parse(firstDeploy)) / 60_000;
    const fitting = Object.values(periods).findLast(one => one > minutes) ?? periods.week;
    if (this.period.value !== (this.period.value = String(fitting)))
      void this.fetch();
  }

  /** There is only one new sample a minute. */
  async load(): Promise<void> {
    if (performance.now() - this.loadedAt >= reloadMilliseconds)
      await this.fetch();
  }

  private async fetch(): Promise<void> {
    const minutes = this.period.value;
    try {
      const metrics = await get<Metrics>(`apps/${this.app}/metrics?minutes=${minutes}`);
      if (minutes === this.period.value)
        this.show(metrics);
    } catch (error) {
      text(this.note, describe(error));
      this.root.dataset.state = "failed";
    }
  }

  private show({ points, marks }: Metrics): void {
    const lines = marks.map(mark => ({ at: seconds(mark), isFailure: mark.kind !== "deploy" }));
    for (const { chart, value } of this.charts)
      chart.set(points.map(seconds), points.map(point => value(point) ?? null), lines);
    text(this.note, "");
    this.root.dataset.state = "ready";
    this.loadedAt = performance.now();
  }
}

function seconds({ time }: { time: string }): number {
  return Date.parse(time) / 1000;
}
