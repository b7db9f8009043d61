import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { el, placeholder } from "./dom";
import { time } from "./format";

export interface Series { label: string; unit: string; color: string; empty: string; bars?: boolean }

type Color = (name: string) => string;
type Options = Omit<uPlot.Options, "width" | "height">;

/** A small chart that follows the width of its box and the colours of the page. */
abstract class Chart {
  protected readonly caption = el("p", { class: "chart-note" }, placeholder());
  readonly root = el("div", { class: "chart" }, this.caption);
  protected data: uPlot.AlignedData = [[], []];
  private plot?: uPlot;

  constructor() {
    new ResizeObserver(() => this.draw(true)).observe(this.root);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.draw(true));
  }

  redraw(): void {
    this.draw(true);
  }

  protected abstract options(color: Color, axis: uPlot.Axis): Options;

  protected draw(renew: boolean): void {
    const width = this.root.clientWidth;
    if (width < 50)
      return;
    if (this.plot && !renew) {
      this.plot.setData(this.data);
      return;
    }
    this.plot?.destroy();
    const style = getComputedStyle(document.documentElement);
    const color = (name: string) => style.getPropertyValue(name).trim();
    const axis = {
      stroke: color("--dim"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false },
      font: "11px system-ui",
    };
    this.plot = new uPlot({ width, height: 154, ...this.options(color, axis) }, this.data, this.root);
  }
}

/** One value for each frame. */
export class FrameChart extends Chart {
  constructor(private readonly series: Series) {
    super();
  }

  set(points: { frame: number; value: number }[]): void {
    this.data = [points.map(p => p.frame), points.map(p => p.value)];
    this.caption.replaceChildren(points.some(p => p.value > 0) ? "" : this.series.empty);
    this.draw(false);
  }

  /** The top of the y axis: at most six times the median, so that an outlier does not flatten all other values. */
  private top(): number {
    const values = (this.data[1] as number[]).toSorted((a, b) => a - b);
    const most = values.at(-1) ?? 0;
    const middle = values[values.length >> 1] ?? 0;
    return most === 0 ? 1 : (middle > 0 ? Math.min(most, 6 * middle) : most) * 1.15;
  }

  protected options(color: Color, axis: uPlot.Axis): Options {
    const line = color(this.series.color);
    return {
      legend: { show: false }, cursor: { points: { size: 6 }, y: false },
      // Pad by half a frame so that the first and last bars are not clipped.
      scales: {
        x: { time: false, range: (_u, least, most) => [least - 0.5, most + 0.5] },
        y: { range: () => [0, this.top()] },
      },
      axes: [{ ...axis, size: 26, values: (_u, v) => v.map(n => Number.isInteger(n) ? String(n) : "") },
        { ...axis, size: 58, values: (_u, v) => v.map(n => `${+n.toPrecision(3)}${this.series.unit}`) }],
      series: [{}, {
        label: this.series.label, stroke: line, width: 1.6, fill: `${line}22`, points: { show: false },
        paths: this.series.bars ? uPlot.paths.bars!({ size: [0.7, 14] }) : uPlot.paths.stepped!({ align: 1 }),
      }],
    };
  }
}

export interface Curve { label: string; values: number[]; isDashed?: boolean }

/** Curves over years. */
export class YearChart extends Chart {
  private curves: Curve[] = [];

  constructor(private readonly title: string, private readonly isLog: boolean) {
    super();
  }

  /** @param line the value of an optional horizontal reference line */
  set(years: number[], curves: Curve[], line?: number): void {
    this.curves = line === undefined ? curves
      : [...curves, { label: short(line), values: years.map(() => line), isDashed: true }];
    this.data = [years, ...this.curves.map(curve => curve.values)];
    this.caption.replaceChildren();
    this.draw(true);
  }

  protected options(color: Color, axis: uPlot.Axis): Options {
    const colors = [color("--accent"), color("--blue"), color("--blue"), color("--warn")];
    return {
      title: this.title, legend: { show: false }, cursor: { points: { size: 6 }, y: false },
      scales: { x: { time: false }, y: this.isLog ? { distr: 3 } : { range: (_u, _l, most) => [0, most * 1.05] } },
      axes: [{ ...axis, size: 26 }, {
        ...axis, size: 58, values: (_u, v) => v.map(n => n === null || n === undefined ? "" : short(n)),
      }],
      series: [{}, ...this.curves.map((curve, at) => ({
        label: curve.label, stroke: colors[at % colors.length]!, width: curve.isDashed ? 1.2 : 2,
        points: { show: false },
        ...(curve.isDashed ? { dash: [6, 4] } : {}),
      }))],
    };
  }
}

export interface Mark { at: number; isFailure: boolean }

/** One value over time, with a vertical line for each mark. Times are seconds since 1970. */
export class TimeChart extends Chart {
  private marks: Mark[] = [];

  constructor(private readonly title: string) {
    super();
  }

  set(times: number[], values: (number | null)[], marks: Mark[]): void {
    [this.data, this.marks] = [[times, values], marks];
    this.caption.replaceChildren();
    this.draw(true);
  }

  protected options(color: Color, axis: uPlot.Axis): Options {
    const line = color("--accent");
    return {
      title: this.title, legend: { show: false }, cursor: { show: false },
      scales: {
        // The newest marks come after the last point.
        x: { range: (_u, first, last) => [first, last + (last - first) / 25] },
        y: { range: (_u, _least, most) => [0, most * 1.1 || 1] },
      },
      axes: [{ ...axis, size: 26, space: 44, values: (_u, ticks) => ticks.map(tick) },
        { ...axis, size: 44, values: (_u, ticks) => ticks.map(short) }],
      series: [{}, {
        stroke: line, width: 1.4, fill: `${line}22`,
        // A value between two gaps has no line.
        points: { show: [...this.data[1]].includes(null), size: 3, fill: line },
      }],
      hooks: { drawAxes: [plot => this.drawMarks(plot, color)] },
    };
  }

  private drawMarks(plot: uPlot, color: Color): void {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.lineWidth = 1.5 * devicePixelRatio;
    for (const { at, isFailure } of this.marks) {
      const x = plot.valToPos(at, "x", true);
      ctx.strokeStyle = color(isFailure ? "--bad" : "--blue");
      ctx.setLineDash(isFailure ? [] : [4, 3]);
      ctx.stroke(new Path2D(`M${x} ${bbox.top}v${bbox.height}`));
    }
    ctx.restore();
  }
}

/** The day at midnight, and otherwise the time. */
function tick(seconds: number): string {
  const full = time(new Date(1000 * seconds).toISOString());
  return full.endsWith("00:00:00") ? full.slice(5, 10) : full.slice(11, 16);
}

function short(value: number): string {
  const [size, name] = value >= 1e9 ? [1e9, " bn"] : value >= 1e6 ? [1e6, " M"] : value >= 1e3 ? [1e3, " k"] : [1, ""];
  return `${+(value / size).toPrecision(3)}${name}`;
}
