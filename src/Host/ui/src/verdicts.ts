/** The overview's answers, derived from what the admin API reports. */
import { Status } from "./api";
import { App, Paged } from "./app-api";
import { duration, group, time } from "./format";
import { StorageStatus } from "./storage";

export interface Verdict { tone: "good" | "warn" | "error" | "plain"; headline: string; detail: string }

export interface BackupStatus {
  schedule?: { target: string }; last?: { time: string }; failures: number; problems: string[];
}

/** The health checks that concern the copies of stored data. */
const dataChecks = ["startup", "membership", "quorum", "shards", "learner", "blocks", "storage", "disk", "component"];

const count = (number: number, noun: string) => `${group(number)} ${noun}${number === 1 ? "" : "s"}`;
const ago = (then: string) => `${duration(Math.max(0, Date.now() - Date.parse(then)) / 1000)} ago`;

export function stateOfApp(app: App): string {
  return app.isDisabled ? "disabled"
    : app.formation?.state ?? (app.nodes.some(node => node.state === "current") ? "running" : "down");
}

export const isTroubled = (app: App) => ["down", "failed", "degraded"].includes(stateOfApp(app));

export function appsVerdict({ items, next }: Paged<App>): Verdict {
  if (items.length === 0)
    return { tone: "plain", headline: "None yet", detail: "A Git repository, a Compose file or an image becomes one." };
  const states = items.map(stateOfApp);
  const detail = [...new Set(states)].map(state => `${states.filter(one => one === state).length} ${state}`).join(", ")
    + (next ? `, among the first ${group(items.length)}.` : ".");
  const up = states.filter(state => ["running", "asleep"].includes(state)).length;
  const tone = items.some(isTroubled) ? "error" : up > 0 ? "good" : "plain";
  return { tone, headline: `${up} of ${items.length} up`, detail };
}

export function dataVerdict(status: Status, members: number, storage: StorageStatus): Verdict {
  if (storage.unreadableStripes > 0) {
    const detail = `${count(storage.unreadableStripes, "stripe")} cannot be read.`;
    return { tone: "error", headline: "Unreadable", detail };
  }
  const issues = status.health?.issues.filter(one => dataChecks.includes(one.check)) ?? [];
  const fault = issues.find(one => one.isFault || one.check === "blocks");
  if (fault) {
    const headline = fault.check === "disk" ? "Disk nearly full" : fault.isFault ? "Unavailable" : "Damaged";
    return { tone: "error", headline, detail: fault.message };
  }
  if (issues.length > 0 || storage.degradedStripes > 0) {
    const detail = issues.at(0)?.message ?? `${count(storage.degradedStripes, "stripe")} with a missing piece.`;
    return { tone: "warn", headline: "Degraded", detail };
  }
  if (members < 2)
    return { tone: "warn", headline: "One member", detail: "Add members, so that one can fail." };
  const stripes = storage.weakest
    ? ` Each stripe can lose ${count(storage.weakest.available - storage.weakest.needed, "piece")}.` : "";
  const detail = `${count(status.objects, "object")}, ${members} members.${stripes}`;
  return { tone: "good", headline: "Replicated", detail };
}

/** Undefined without a schedule. */
export function backupVerdict({ schedule, last, failures, problems }: BackupStatus): Verdict | undefined {
  if (schedule === undefined)
    return undefined;
  const headline = failures > 0 ? "Failed" : last ? ago(last.time) : "None yet";
  const state = last ? `The 24 words restore the state of ${time(last.time)}.` : "No backup is complete yet.";
  return problems.length > 0 ? { tone: failures > 0 ? "error" : "warn", headline, detail: `${problems[0]}. ${state}` }
    : { tone: last ? "good" : "plain", headline, detail: state };
}

export function recoveryVerdict({ recoveryPoint, holders }: StorageStatus): Verdict {
  if (recoveryPoint === undefined) {
    return holders.length > 0 ? { tone: "warn", headline: "None yet", detail: "`quil account status` says why." }
      : { tone: "plain", headline: "None", detail: "`quil backup schedule` backs up to a folder or a bucket." };
  }
  const detail = `The 24 words restore the state of ${time(recoveryPoint.time)}.`;
  return { tone: "plain", headline: ago(recoveryPoint.time), detail };
}
