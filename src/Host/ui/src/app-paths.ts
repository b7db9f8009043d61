import { el, note, table, View } from "./dom";
import { group } from "./format";

export interface SlowPath {
  path: string; requests: number; failed: number; meanMilliseconds: number; maxMilliseconds: number;
}

const [pathsShown, slowMilliseconds] = [10, 1000];

export const latency = (milliseconds?: number) => milliseconds === undefined ? "–"
  : milliseconds < 1000 ? `${milliseconds.toFixed(milliseconds < 1 ? 2 : 1)} ms`
    : `${(milliseconds / 1000).toFixed(1)} s`;

/** The paths with the slowest requests. Each links to its lines in the log. */
export function slowestPaths(app: string, paths: SlowPath[]): View[] {
  const rows = paths.slice(0, pathsShown).map(({ path, requests, failed, meanMilliseconds, maxMilliseconds }) => {
    const filter = new URLSearchParams({
      part: maxMilliseconds < slowMilliseconds ? "requests" : "problems",
      text: path.includes(":id") ? path.split(":id")[0] : `${path} `,
    });
    return [el("a", { class: "slow-path", href: `/apps/${app}/logs?${filter}` }, path), latency(maxMilliseconds),
      latency(meanMilliseconds), group(requests), group(failed)];
  });
  return rows.length === 0 ? [] : [
    table(["slowest paths", "slowest", "mean", "requests", "failed"], rows, ""),
    note("A path's requests count while it is among a server's 20 slowest."),
  ];
}
