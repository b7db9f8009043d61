import { h } from "preact";
import { may } from "./api";
import { AppDetail, AppNode, totals } from "./app-api";
import { keptDataText } from "./app-data";
import { deployRow } from "./app-deploy-row";
import { lastDeploy } from "./app-history";
import { jobsOf } from "./app-jobs";
import { instancesOf, within } from "./app-processes";
import { pushSteps } from "./app-source";
import { ports, schedulesOf, servicesOf } from "./app-stacks";
import { AppState, TabProps } from "./app-state";
import { AppUsage } from "./app-usage";
import { all, card, Child, el, note, placeholder, Row, stats, table, View, withCode } from "./dom";
import { group } from "./format";
import { listCard, pagedCard } from "./service-card";
import { isTroubled } from "./verdicts";
import { callout, emptyState, section } from "./widgets";

/** What needs attention, the last deploy, and what runs. Any number of warnings must not push the last deploy out of
 * sight, so they follow it. */
export function OverviewTab({ name, state }: TabProps): View {
  const detail = state?.detail;
  const { settings, instances } = detail ?? {};
  return all(state && faultOf(state), state ? deployCards(state) : card("Last deploy", "", placeholder()),
    state && warningsOf(state),
    settings?.process && listCard(instancesOf(name, instances?.items ?? []), instances?.items ?? []),
    instances?.services && listCard(servicesOf(name), instances.services),
    (detail || !state)
      && h(AppUsage, { name, born: detail?.versions.at(-1)?.deployed }, detail && stats(countsOf(detail))),
    detail?.ports && listCard(ports, detail.ports.flatMap(port => port.nodes.map(on => ({ ...port, ...on })))),
    detail?.schedules && listCard(schedulesOf(name), detail.schedules),
    settings && !settings.process && may("all") && pagedCard(jobsOf(name)), detail && tablesOf(detail));
}

const link = (app: string, tab: string, title: string) =>
  el("a", { class: "button", href: `/apps/${app}/${tab}` }, title);

function faultOf({ name, detail, store }: AppState): Child {
  if (!detail)
    return store && callout("warn", withCode(keptDataText(store)), link(name, "data", "Download or delete it"));
  const parts = [...detail.instances?.services ?? [], ...detail.instances?.items ?? []];
  const cause = parts.find(one => one.problem && !["ready", "healthy", "running"].includes(one.state))
    ?? parts.find(one => one.problem);
  return isTroubled(detail.app) && callout("bad", [
    el("b", {}, detail.app.formation?.state === "degraded" ? "A part of the app fails. " : "The app is down. "),
    ...withCode(cause ? `${cause.name}: ${cause.problem}` : ""),
  ], link(name, "logs", "Open the logs"));
}

function warningsOf({ name, detail, source, store }: AppState): Child[] {
  return [
    detail?.app.isDisabled && callout("warn", ["The app is disabled. Its requests fail, and its triggers pause."]),
    detail?.app.isInMaintenance
      && callout("warn", ["Visitors get the maintenance page."], link(name, "settings", "Open the settings")),
    source?.problem && callout("warn", withCode(`The repository: ${source.problem}`), link(name, "settings", "Fix")),
    store?.data.problem && callout("warn", withCode(store.data.problem), link(name, "data", "Open the data")),
    ...(detail?.warnings ?? []).map(warning => callout("warn", withCode(warning))),
  ];
}

function deployCards({ name, deploys, detail, source }: AppState): Child[] {
  const [last, live] = [lastDeploy(deploys), deploys.find(one => one.state === "live")];
  const rows = [...new Set([last, live])].map(one => one && deployRow(one, detail));
  return [
    last ? section("Last deploy", el("a", { href: `/apps/${name}/deploys` }, "All deploys"),
      el("ol", { class: "rows" }, rows))
      : card("Last deploy", "", emptyState("Nothing is deployed under this name", "Its first deploy appears here.")),
    !detail && source?.pushUrl && !source.repository && !source.previewOf
      && card("Deploy with Git", "", ...pushSteps(source)),
  ];
}

function countsOf({ app, deadLetters }: AppDetail): Record<string, string> {
  const { calls, errors, seconds } = totals(app);
  return {
    "live version": group(app.version), calls: group(calls), errors: group(errors),
    "mean call time": calls === 0 ? "–" : `${(1000 * seconds / calls).toFixed(1)} ms`,
    "dead letters": group(deadLetters),
  };
}

function tablesOf({ app, settings }: AppDetail): Child[] {
  const nodes = table(
    ["node", "state", "version", "running", "calls", "errors"], app.nodes.map(nodeRow), "No node has reported.");
  const triggers = table(["kind", "source", "state"], settings.triggers.map(one =>
    [one.kind, within(one.source, one.prefix), one.isDisabled || app.isDisabled ? "paused" : "active"]), "");
  return [
    settings.triggers.length > 0 && card("Triggers", "", triggers),
    card("Nodes", "", nodes, note("Each node counts calls from its last start.")),
  ];
}

function nodeRow({ node, state, version, running, calls, errors }: AppNode): Row {
  const failures = Object.entries(errors).map(([outcome, count]) => `${group(count)} ${outcome}`).join(", ");
  return [node, el("span", { class: state === "current" ? "" : "warn" }, state),
    ...version === undefined ? ["–", "–", "–", "–"]
      : [group(version), group(running), group(calls), failures ? el("span", { class: "error" }, failures) : "0"]];
}
