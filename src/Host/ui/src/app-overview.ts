import { may } from "./api";
import { AppDetail, AppNode, totals } from "./app-api";
import { deployRow } from "./app-deploy-row";
import { lastDeploy } from "./app-history";
import { jobsOf } from "./app-jobs";
import { instancesOf, within } from "./app-processes";
import { pushSteps } from "./app-source";
import { portsOf, schedulesOf, servicesOf } from "./app-stacks";
import { AppContext, AppState, Tab } from "./app-state";
import { AppUsage } from "./app-usage";
import { card, Child, el, note, stats, table, withCode } from "./dom";
import { group } from "./format";
import { ServiceCard } from "./service-card";
import { isTroubled } from "./verdicts";
import { callout, emptyState, section, Slot } from "./widgets";

/** What needs attention, the last deploy, and what runs. */
export class OverviewTab implements Tab {
  private readonly faults = new Slot("stack", "");
  private readonly warnings = new Slot("stack", "");
  private readonly deploys = new Slot("stack", card("Last deploy", "", new Slot().root));
  private readonly traffic = new Slot("", "");
  private readonly tables = new Slot("stack", "");
  private readonly usage: AppUsage;
  private readonly lists: [ServiceCard<unknown>, (detail: AppDetail) => unknown][];
  private readonly running: HTMLElement;
  readonly root: HTMLElement;
  private detail?: AppDetail;
  private isMissing = false;

  constructor(private readonly context: AppContext) {
    const { name, dialogs } = context;
    const detail = () => this.detail!;
    this.usage = new AppUsage(name, this.traffic.root);
    this.lists = [
      [new ServiceCard(instancesOf(name, detail), dialogs), one => one.settings.process],
      [new ServiceCard(servicesOf(name, detail), dialogs), one => one.instances?.services],
      [new ServiceCard(portsOf(detail), dialogs), one => one.ports],
      [new ServiceCard(schedulesOf(detail), dialogs), one => one.schedules],
      [new ServiceCard(jobsOf(name), dialogs), one => !one.settings.process && may("all")],
    ];
    const [instances, services, ...others] = this.lists.map(([list]) => list.root);
    this.lists.forEach(([list]) => list.root.hidden = true);
    this.running = el("div", { class: "stack", hidden: "" },
      instances, services, this.usage.root, ...others, this.tables.root);
    this.root = el("div", { class: "stack" }, this.faults.root, this.deploys.root, this.warnings.root, this.running);
  }

  async load(): Promise<void> {
    if (this.isMissing)
      return;
    await this.usage.load();
    if (this.usage.root.dataset.state === "ready")
      this.running.hidden = this.isMissing;
  }

  async show(state: AppState): Promise<void> {
    const { detail, deploys, source } = state;
    const problems = this.problemsOf(state);
    // Any number of warnings must not push the last deploy out of sight.
    for (const [slot, tone] of [[this.faults, "bad"], [this.warnings, "warn"]] as const) {
      const own = problems.filter(one => one.classList.contains(tone));
      slot.draw(own.map(one => one.textContent), () => own);
    }
    this.deploys.draw([deploys, detail?.app.version, source], () => this.deployCards(state));
    this.running.hidden = this.isMissing = !detail;
    if (!detail)
      return;
    this.detail = detail;
    const counts = countsOf(detail);
    this.traffic.draw(counts, () => [stats(counts)]);
    this.tables.draw([detail.app.nodes, detail.settings.triggers, detail.app.isDisabled], () => tablesOf(detail));
    this.lists.forEach(([list, applies]) => list.root.hidden = !applies(detail));
    this.usage.fitTo(detail.versions.at(-1)?.deployed);
    await Promise.all(this.lists.map(([list]) => list.root.hidden || list.load()));
  }

  private problemsOf({ detail, source }: AppState): HTMLElement[] {
    const link = (tab: string, title: string) =>
      el("a", { class: "button", href: `/apps/${this.context.name}/${tab}` }, title);
    const parts = [...detail?.instances?.services ?? [], ...detail?.instances?.items ?? []];
    const cause = parts.find(one => one.problem && !["ready", "healthy", "running"].includes(one.state))
      ?? parts.find(one => one.problem);
    const data = detail?.volume ?? detail?.database;
    return [
      detail && isTroubled(detail.app) && callout("bad", [
        el("b", {}, detail.app.formation?.state === "degraded" ? "A part of the app fails. " : "The app is down. "),
        ...withCode(cause ? `${cause.name}: ${cause.problem}` : ""),
      ], link("logs", "Open the logs")),
      detail?.app.isDisabled && callout("warn", ["The app is disabled. Its requests fail, and its triggers pause."]),
      source?.problem && callout("warn", ["The repository: ", ...withCode(source.problem)], link("settings", "Fix")),
      data?.problem && callout("warn", withCode(data.problem), link("data", "Open the data")),
      ...(detail?.warnings ?? []).map(warning => callout("warn", withCode(warning))),
    ].filter(one => one instanceof HTMLElement);
  }

  private deployCards({ deploys, detail, source }: AppState): Child[] {
    const { name } = this.context;
    const [last, live] = [lastDeploy(deploys), deploys.find(one => one.state === "live")];
    const all = el("a", { href: `/apps/${name}/deploys` }, "All deploys");
    const rows = [...new Set([last, live])].flatMap(one => one ? deployRow(this.context, one, detail) : []);
    return [
      last ? section("Last deploy", [all], el("ol", { class: "rows" }, ...rows))
        : card("Last deploy", "", emptyState("Nothing is deployed under this name", "Its first deploy appears here.")),
      !detail && source?.pushUrl && !source.repository && !source.previewOf && (!last || last.build?.commit)
        && card("Deploy with Git", "", ...pushSteps(source), el("p", { class: "dim" },
          "A ", el("a", { href: "/new" }, "form"), " takes a repository, a Compose file or an image instead.")),
    ];
  }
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
  const nodes = table(["node", "state", "version", "running", "calls", "errors"], "No node has reported.");
  const triggers = table(["kind", "source", "state"], "");
  nodes.rows(app.nodes.map(nodeRow));
  triggers.rows(settings.triggers.map(one =>
    [one.kind, within(one.source, one.prefix), one.isDisabled || app.isDisabled ? "paused" : "active"]));
  return [
    settings.triggers.length > 0 && card("Triggers", "", triggers.root),
    card("Nodes", "", nodes.root, note("Each node counts calls from its last start.")),
  ];
}

function nodeRow({ node, state, version, running, calls, errors }: AppNode): (string | Node)[] {
  const failures = Object.entries(errors).map(([outcome, count]) => `${group(count)} ${outcome}`).join(", ");
  return [node, el("span", { class: state === "current" ? "" : "warn" }, state),
    ...version === undefined ? ["–", "–", "–", "–"]
      : [group(version), group(running), group(calls), failures ? el("span", { class: "error" }, failures) : "0"]];
}
