import { when } from "./action";
import { post, send } from "./api";
import { App, AppFormation, AppInstance } from "./app-api";
import { Child, el, state as dotted, View } from "./dom";
import { bytes, group, time } from "./format";
import { Listing } from "./service-card";
import { stateOfApp } from "./verdicts";
import { badge, Tone } from "./widgets";

/** The class of the dot for each state of an app, an instance, a service, a port or a database. The others are grey. */
const dots: Record<string, string> = {
  running: "running", ready: "running", replicating: "running", healthy: "running", listening: "running",
  deploying: "busy", releasing: "busy", starting: "starting", degraded: "starting", waiting: "starting",
  down: "failed", failed: "failed", failing: "failed", crashed: "failed", declined: "failed",
  unhealthy: "failed", restarting: "failed", closed: "failed", unreachable: "failed",
};

const tones: Record<string, Tone> = {
  running: "good", deploying: "busy", degraded: "warn", disabled: "warn", down: "bad", failed: "bad",
};

export function appBadge(app: App): View {
  const state = stateOfApp(app);
  return badge(state[0].toUpperCase() + state.slice(1), tones[state]);
}

export const accessOf = (app: App) => app.hasPassword ? "Password" : app.isPublic ? "Public" : "Private";

export const within = (name: string, prefix: string) => prefix === "" ? name : `${name}/${prefix}`;

export const stateLabel = (state: string) => dotted(state, dots[state]);

export function errorCell(error?: string): Child {
  return error ? el("span", { class: "error" }, error) : "–";
}

export function formationText({ state, ready, wanted }: AppFormation): string {
  return wanted === 0 ? state : `${ready} of ${wanted} instances`;
}

const isCommand = ({ name }: AppInstance) => name.startsWith("run.");

export function instancesOf(app: string, instances: AppInstance[]): Listing<AppInstance> {
  const types = instances.filter(one => !one.state.startsWith("stop")).map(one => one.name.split(".")[0]);
  const first = types.includes("web") ? "web" : types.at(0) ?? "web";
  return {
    title: "Instances", empty: "No instance is running.",
    columns: ["instance", "state", "node", "version", "since", "restarts", "memory", "latest error"],
    cells: one => [
      one.name, stateLabel(one.state), one.node ?? "–", one.version, time(one.since), group(one.restarts),
      one.memoryBytes ? bytes(one.memoryBytes) : "–", errorCell(one.problem),
    ],
    acts: instances.some(isCommand) ? one => when(isCommand(one), {
      name: "Stop", title: `Stop ${one.name}`, needs: "manage", warning: "The command ends, and is not repeated.",
      done: `${one.name} is stopping.`, run: () => send("DELETE", `apps/${app}/commands/${one.name}`),
    }) : undefined,
    add: {
      name: "Scale", needs: "manage",
      fields: { "Process type": first, "Instances": String(types.filter(one => one === first).length) },
      run: async (type, count) => {
        if (!/^\d{1,4}$/.test(count))
          throw new Error("The number of instances must be a whole number.");
        return post(`apps/${app}/scale`, { counts: { [type]: Number(count) } });
      },
    },
  };
}
