import { when } from "./action";
import { post } from "./api";
import { AppPort, AppPortNode, AppSchedule, AppService } from "./app-api";
import { errorCell, stateLabel } from "./app-processes";
import { el } from "./dom";
import { bytes, group, time } from "./format";
import { Listing } from "./service-card";

export function servicesOf(app: string): Listing<AppService> {
  return {
    title: "Services", empty: "No services.",
    columns: ["service", "state", "image", "ports", "started", "restarts", "memory", "latest error"],
    cells: one => [
      el("span", { class: "figure" }, one.name), stateLabel(one.state), el("div", { class: "app-image" }, one.image),
      one.ports.join(", ") || "–", one.started ? time(one.started) : "–",
      group(one.restarts), one.memoryBytes ? bytes(one.memoryBytes) : "–", errorCell(one.problem),
    ],
    acts: ({ name }) => [{
      name: "Restart", title: `Restart ${name}`, needs: "deploy", help: "Its connections are closed.",
      run: () => post(`apps/${app}/services/${name}/restart`),
    }],
  };
}

export const ports: Listing<AppPort & AppPortNode> = {
  title: "TCP ports", empty: "No node listens.",
  columns: ["port", "target", "node", "state", "address", "open", "total", "failed", "latest error"],
  cells: one => [
    String(one.port), one.target, one.node, stateLabel(one.state), one.address ?? "–",
    group(one.open), group(one.total), group(one.failed), errorCell(one.problem ?? one.lastFailure),
  ],
};

export const schedulesOf = (app: string): Listing<AppSchedule> => ({
  title: "Scheduled commands", empty: "No scheduled commands.",
  columns: ["schedule", "command", "state", "next", "last", "runs", "failed", "skipped", "latest error"],
  cells: one => [
    one.timeZone ? `${one.schedule} (${one.timeZone})` : one.schedule,
    el("code", {}, one.service ? `${one.service}: ${one.command}` : one.command), stateLabel(one.state),
    one.next ? time(one.next) : "–", one.ended ? time(one.ended) : "–",
    group(one.runs), group(one.failures), group(one.skips), errorCell(one.error),
  ],
  acts: ({ command, state }) => when(state === "idle", {
    name: "Run now", title: `Run ${command}`, needs: "manage", help: "Its output goes to the app's log.",
    done: "The command is about to start.", run: () => post(`apps/${app}/schedules/start`, { schedule: command }),
  }),
});
