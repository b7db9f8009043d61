import { post } from "./api";
import { AppDatabase, AppDetail, AppFormation, AppInstance } from "./app-api";
import { card, el, stat, text } from "./dom";
import { bytes, group, time } from "./format";
import { Listing } from "./service-card";

/** The class of the dot for each state of an app, an instance, a service, a port or a database. The others are grey. */
const dots: Record<string, string> = {
  running: "running", ready: "running", replicating: "running", healthy: "running", listening: "running",
  deploying: "busy", releasing: "busy", starting: "starting", degraded: "starting", waiting: "starting",
  down: "failed", failed: "failed", failing: "failed", crashed: "failed", declined: "failed",
  unhealthy: "failed", restarting: "failed", closed: "failed",
};

const databaseWarningShare = 0.8;

export function stateLabel(state: string, label = state): HTMLElement {
  return el("span", { class: "figure" }, el("span", { class: `dot ${dots[state] ?? ""}` }), label);
}

export function errorCell(error?: string): HTMLElement | string {
  return error ? el("span", { class: "error" }, error) : "–";
}

export function formationText({ state, ready, wanted }: AppFormation): string {
  return wanted === 0 ? state : `${ready} of ${wanted}, ${state}`;
}

export function instancesOf(app: string, detail: () => AppDetail, reload: () => void): Listing<AppInstance> {
  return {
    title: "Instances", empty: "No instance is running.",
    columns: ["instance", "state", "node", "version", "since", "restarts", "memory", "latest error"],
    from: async () => [detail().instances?.items ?? [], undefined],
    cells: one => [
      one.name, stateLabel(one.state), one.node ?? "–", one.version, time(one.since), group(one.restarts),
      one.memoryBytes ? bytes(one.memoryBytes) : "–", errorCell(one.problem),
    ],
    acts: () => [],
    add: {
      name: "scale", fields: { "process type": "web", "instances": "1" },
      run: async (type, count) => {
        if (!/^\d{1,4}$/.test(count))
          throw new Error("The number of instances must be a whole number.");
        await post(`apps/${app}/scale`, { counts: { [type]: Number(count) } });
        reload();
      },
    },
  };
}

/** The size and replication state of an app's database or volume. */
export class DatabaseCard {
  private readonly stats = ["state", "primary", "size", "position", "history"].map(stat);
  private readonly history = el("p", { class: "dim" });
  private readonly problem = el("p", { class: "trouble", role: "alert" });
  readonly root: HTMLElement;

  constructor(title: string) {
    this.root = card(title, `app-${title.toLowerCase()} wide`,
      el("div", { class: "stats" }, ...this.stats.map(one => one.root)), this.history, this.problem);
  }

  show(data?: AppDatabase): void {
    this.root.hidden = !data;
    if (!data)
      return;
    [data.state, data.primary ?? "–", bytes(data.bytes), group(data.position), bytes(data.historyBytes)]
      .forEach((value, at) => this.stats[at].set(value));
    text(this.history, `${volumeText(data)}Last changed at ${time(data.changed)}. `
      + `It can be restored to any time since ${time(data.earliest)}.`);
    const isLarge = data.bytes >= databaseWarningShare * data.limitBytes;
    text(this.problem, data.problem ?? (isLarge ? `The app stops above ${bytes(data.limitBytes)}.` : ""));
  }
}

function volumeText({ paths, files, standby, isStandbyReady }: AppDatabase): string {
  if (!paths)
    return "";
  const state = standby ? `The standby ${standby} is ${isStandbyReady ? "ready" : "catching up"}` : "It has no standby";
  return `${group(files ?? 0)} files in ${paths.join(", ") || "the volume"}. ${state}. `;
}
