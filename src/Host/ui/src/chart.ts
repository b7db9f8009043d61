import { h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { el, placeholder, View } from "./dom";
import { time } from "./format";
import { theme } from "./theme";

type Color = (name: string) => string;

interface Props {
  /** Undefined until it has arrived. */
  data?: uPlot.AlignedData;
  options(color: Color, axis: uPlot.Axis): Omit<uPlot.Options, "width" | "height">;
  /** What else the options depend on. */
  revision?: unknown;
  caption?: string;
}

/** A small chart that follows the width of its box and the colours of the page. */
function Chart({ data, options, revision, caption }: Props): View {
  const [box, plot, [width, setWidth]] = [useRef<HTMLElement>(null), useRef<uPlot>(undefined), useState(0)];
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry.contentRect.width)));
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    const style = getComputedStyle(document.documentElement);
    const color = (name: string) => style.getPropertyValue(name).trim();
    const axis = {
      stroke: color("--dim"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false },
      font: "11px system-ui",
    };
    plot.current = data && width >= 50
      ? new uPlot({ width, height: 154, legend: { show: false }, ...options(color, axis) }, data, box.current!)
      : undefined;
    return () => plot.current?.destroy();
  }, [width, theme.use(), data === undefined, JSON.stringify(revision)]);
  useEffect(() => void (data && plot.current?.setData(data)), [JSON.stringify(data)]);
  return el("div", { class: "chart" },
    el("p", { class: "chart-note" }, data ? caption : placeholder()), el("div", { ref: box }));
}

export interface Series { unit: string; color: string; empty: string; bars?: boolean }

/** One value for each frame. */
export function frameChart(series: Series, points?: [frame: number, value: number][]): View {
  return h(Chart, {
    data: points && [points.map(([frame]) => frame), points.map(([, value]) => value)],
    caption: points?.some(([, value]) => value > 0) ? "" : series.empty,
    options: (color, axis) => ({
      cursor: { points: { size: 6 }, y: false },
      // Pad by half a frame so that the first and last bars are not clipped.
      scales: {
        x: { time: false, range: (_u, least, most) => [least - 0.5, most + 0.5] },
        y: { range: plot => [0, top(plot.data[1] as number[])] },
      },
      axes: [{ ...axis, size: 26, values: (_u, v) => v.map(n => Number.isInteger(n) ? String(n) : "") },
        { ...axis, size: 58, values: (_u, v) => v.map(n => `${+n.toPrecision(3)}${series.unit}`) }],
      series: [{}, {
        stroke: color(series.color), width: 1.6, fill: `${color(series.color)}22`, points: { show: false },
        paths: series.bars ? uPlot.paths.bars!({ size: [0.7, 14] }) : uPlot.paths.stepped!({ align: 1 }),
      }],
    }),
  });
}

/** The top of the y axis: at most six times the median, so that an outlier does not flatten all other values. */
function top(all: number[]): number {
  const values = all.toSorted((a, b) => a - b);
  const [most, middle] = [values.at(-1) ?? 0, values[values.length >> 1] ?? 0];
  return most === 0 ? 1 : (middle > 0 ? Math.min(most, 6 * middle) : most) * 1.15;
}

/** Curves over years. All but the first are dashed. */
export function yearChart(title: string, isLog: boolean, years?: number[], ...curves: number[][]): View {
  return h(Chart, {
    data: years && [years, ...curves],
    options: (color, axis) => ({
      title, cursor: { points: { size: 6 }, y: false },
      scales: { x: { time: false }, y: isLog ? { distr: 3 } : { range: (_u, _l, most) => [0, most * 1.05] } },
      axes: [{ ...axis, size: 26 }, { ...axis, size: 58, values: (_u, v) => v.map(n => n === null ? "" : short(n)) }],
      series: [{}, ...curves.map((_, at) => ({
        stroke: color(["--accent", "--blue", "--blue", "--warn"][at]), points: { show: false },
        ...at === 0 ? { width: 2 } : { width: 1.2, dash: [6, 4] },
      }))],
    }),
  });
}

export interface Mark { at: number; isFailure: boolean }

/** One value over time, with a vertical line for each mark. Times are seconds since 1970. */
export function timeChart(title: string, data: [number[], (number | null)[]] | undefined, marks: Mark[]): View {
  // A value between two gaps has no line.
  const hasGaps = data?.[1].includes(null);
  return h(Chart, {
    data, revision: [marks, hasGaps],
    options: (color, axis) => ({
      title, cursor: { show: false },
      scales: {
        // The newest marks come after the last point.
        x: { range: (_u, first, last) => [first, last + (last - first) / 25] },
        y: { range: (_u, _least, most) => [0, most * 1.1 || 1] },
      },
      axes: [{ ...axis, size: 26, space: 44, values: (_u, ticks) => ticks.map(tick) },
        { ...axis, size: 44, values: (_u, ticks) => ticks.map(short) }],
      series: [{}, {
        stroke: color("--accent"), width: 1.4, fill: `${color("--accent")}22`,
        points: { show: hasGaps, size: 3, fill: color("--accent") },
      }],
      hooks: { drawAxes: [plot => drawMarks(plot, marks, color)] },
    }),
  });
}

function drawMarks(plot: uPlot, marks: Mark[], color: Color): void {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.lineWidth = 1.5 * devicePixelRatio;
  for (const { at, isFailure } of marks) {
    const x = plot.valToPos(at, "x", true);
    ctx.strokeStyle = color(isFailure ? "--bad" : "--blue");
    ctx.setLineDash(isFailure ? [] : [4, 3]);
    ctx.stroke(new Path2D(`M${x} ${bbox.top}v${bbox.height}`));
  }
  ctx.restore();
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
