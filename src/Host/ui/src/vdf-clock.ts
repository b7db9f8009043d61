import { useContext } from "preact/hooks";
import { NodeStatus } from "./data";
import { el, stats, View } from "./dom";
import { group, seconds1 } from "./format";
import { useNow } from "./widgets";

const circle = 2 * Math.PI * 52;

/** The progress of the delay function, extrapolated between status updates.
 * @param spacing The milliseconds between the last two frames. */
export function VdfClock({ spacing = 1000 }: { spacing?: number }): View {
  const [{ value: status, at = 0, isStale }, now] = [useContext(NodeStatus), useNow(100)];
  const [vdf, head] = isStale ? [] : [status?.vdf, status?.head];
  const [isProving, perSecond] = [vdf !== undefined && vdf.total > 0, vdf?.perSecond ?? 0];
  const ahead = Math.min((now - at) / 1000, 1);
  // While another node proves, the ring shows the time since the head against the time between the last two.
  const since = head ? Math.max(0, now - Date.parse(head.timestamp)) : 0;
  const part = Math.min(1, isProving ? (vdf!.position + ahead * perSecond) / vdf!.total : since / spacing);
  const proofSeconds = (vdf?.difficulty ?? 0) / perSecond;
  const [big, small] = !vdf ? ["–", ""]
    : !isProving ? [`${since < 100_000 ? (since / 1000).toFixed(1) : "> 99"} s`, "head age"]
    : [`${Math.round(part * 100)} %`, perSecond > 0 && `${proofSeconds.toFixed(proofSeconds < 10 ? 2 : 1)} s/proof`];
  const ring = { cx: 60, cy: 60, r: 52 };
  const caveat = !vdf?.secure && vdf?.isMarketOpen ? ": for development only" : "";
  return el("div", { class: "row" },
    el("svg", { "viewBox": "0 0 120 120", "class": "clock", "role": "img", "aria-label": "progress of the proof" },
      el("circle", { ...ring, class: "ring-back" }),
      el("circle", {
        ...ring, "class": isProving ? "ring" : "ring waiting", "stroke-dasharray": circle,
        "stroke-dashoffset": circle * (1 - part),
      }),
      el("text", { x: 60, y: 58, class: "ring-big" }, big), el("text", { x: 60, y: 78, class: "ring-small" }, small)),
    el("div", { class: "column" },
      vdf && el("p", { title: `profile ${vdf.profile}${caveat}` },
        isProving ? `proving frame ${head ? head.number + 1 : 0}` : "another node proves the next frame"),
      stats({
        "time left": isProving && perSecond > 0 ? seconds1(Math.max(0, vdf!.secondsLeft - ahead)) : undefined,
        "squarings per second": perSecond > 0 ? [group(Math.round(perSecond)), `code path ${vdf!.path}`] : undefined,
        "squarings per frame": vdf && group(vdf.difficulty),
      })));
}
