import { get, post } from "./api";
import { AppJob, Paged } from "./app-api";
import { el } from "./dom";
import { group, time } from "./format";
import { PagedListing } from "./service-card";

/** The jobs of an app, or without one those of WASI commands. */
export function jobsOf(app?: string): PagedListing<AppJob> {
  const path = app ? `apps/${app}/jobs` : "jobs";
  const warning = app ? "The job cannot be resumed." : "Its running tasks are stopped.";
  return {
    title: app ? "Jobs" : "WASI commands", empty: "No jobs.", hidesEmpty: !app,
    columns: ["job", "state", "input", "progress", "started", "result"],
    from: async () => [(await get<Paged<AppJob>>(path)).items],
    cells: job => [
      job.id, el("span", { class: job.state === "Failed" ? "error figure" : "figure" }, job.state), job.over,
      progressOf(job), time(job.started), resultOf(job),
    ],
    acts: ({ id, ended }) => ended ? []
      : [{ name: "Cancel the job", warning, run: () => post(`${path}/${id}/cancel`) }],
  };
}

function progressOf({ command, round, rounds, mapped, objects }: AppJob): string {
  const count = `${group(mapped)} of ${group(objects)}${command?.isListed === false ? "+" : ""} objects`;
  return command
    ? `${command.name}: ${count}, ${group(command.reused)} reused, ${group(command.failed)} failed`
    : `round ${round} of ${rounds}, ${count}`;
}

function resultOf({ command, error, errorKey, out, result }: AppJob): string | undefined {
  return errorKey ? `${errorKey}: ${error}` : error ?? (command ? out : result);
}
