import { Action } from "./action";
import { may, post } from "./api";
import { AppDetail, Build } from "./app-api";
import { Deploy, isOpen } from "./app-history";
import { pathOfBuild } from "./app-state";
import { buttons } from "./dialogs";
import { el, View, withCode } from "./dom";
import { duration } from "./format";
import { age, badge, Tone } from "./widgets";

const looks: Record<string, [string, Tone]> = {
  live: ["Live", "good"], deployed: ["Inactive", "plain"], waiting: ["Waiting", "busy"], building: ["Building", "busy"],
  planning: ["Planning", "busy"], deploying: ["Deploying", "busy"], planned: ["Planned", "plain"],
  failed: ["Failed", "bad"], cancelled: ["Cancelled", "plain"], replaced: ["Replaced", "plain"],
  skipped: ["Skipped", "plain"], held: ["Held", "warn"],
};

export const deployBadge = (state: string) => badge(...looks[state] ?? [state]);

export const apiPathOf = (build: Build) => `apps/${build.app}/builds/${build.number}`;

/** @param isLinked Whether it leads to the log of its build. */
export function deployRow(deploy: Deploy, detail?: AppDetail, isLinked = true): View {
  const { build, version, state } = deploy;
  const { commit, branch, author, caller } = { ...version, ...build };
  const seconds = build?.ended && (Date.parse(build.ended) - Date.parse(build.created)) / 1000;
  const facts = [
    commit && el("code", { title: commit }, commit.slice(0, 7)), branch, author,
    build && `build ${build.number}`, version && `version ${version.version}`,
    version?.copyOf ? `version ${version.copyOf} with other settings`
      : version?.promotedFrom ? `promoted from ${version.promotedFrom}` : `started by ${caller ?? version?.user}`,
  ];
  const log = build && isLinked && may("deploy")
    && el("a", { class: "button", href: pathOfBuild(build), "aria-label": `Log: ${nameOf(deploy)}` }, "Log");
  const trouble = ["live", "cancelled"].includes(state) ? undefined : build?.error;
  return el("li", { class: `deploy ${state}`, key: build?.number ?? `version ${version!.version}` }, deployBadge(state),
    el("div", { class: "deploy-what" }, el("b", {}, titleOf(deploy)),
      el("p", { class: "facts" }, ...facts.filter(Boolean).map(fact => el("span", {}, fact))),
      trouble && el("p", { class: state === "failed" ? "cause error" : "cause dim" }, ...withCode(trouble))),
    el("div", { class: "deploy-when" }, age(deploy.started),
      seconds ? el("span", {}, `took ${duration(seconds)}`) : ""),
    el("div", { class: "buttons" }, buttons(actsOf(deploy, detail), nameOf(deploy)), log));
}

function titleOf({ build, version }: Deploy): string {
  return build?.subject || version?.subject
    || (build ? `${build.isPlan ? "Plan" : "Build"} ${build.number}` : `Version ${version!.version}`);
}

function nameOf({ build, version }: Deploy): string {
  const commit = (build?.commit ?? version?.commit)?.slice(0, 7);
  return [commit, version ? `version ${version.version}` : `build ${build!.number}`].filter(Boolean).join(", ");
}

function actsOf(deploy: Deploy, detail?: AppDetail): Action[] {
  const { build, version, state } = deploy;
  const canActivate = version && version.version !== detail!.app.version && state !== "deploying";
  return [...build ? buildActs(build) : [], ...canActivate ? [rollback(deploy, detail!)] : [],
    ...version && state === "live" ? [promotion(detail!.app.name, version.version)] : []];
}

function promotion(source: string, version: number): Action {
  return {
    name: "Promote", title: `Promote version ${version}`, needs: "deploy", done: "The other app runs this code.",
    help: "The other app gets this code without a build. It keeps its data, variables and access.",
    fields: { "To the app": { example: "production", isRequired: true } },
    run: app => post(`apps/${encodeURIComponent(app.trim())}/promotions/${source}?sourceVersion=${version}`),
  };
}

function rollback(deploy: Deploy, detail: AppDetail): Action {
  const { version } = deploy.version!;
  const isEarlier = version < detail.app.version;
  return {
    name: isEarlier ? "Roll back" : "Make live", needs: "deploy", done: `The code of version ${version} is live.`,
    title: isEarlier ? `Roll back to ${nameOf(deploy)}` : `Make ${nameOf(deploy)} live`,
    help: `"${titleOf(deploy)}" goes live again without a build. The data stays as it is. `
      + (detail.settings.process ? "If you have made the app private, or restricted its outbound access, that stays so."
        : "It is public if its app.conf says so, unless you have made the live version private."),
    run: () => post(`apps/${detail.app.name}/rollback?version=${version}`),
  };
}

function buildActs(build: Build): Action[] {
  const path = apiPathOf(build);
  const start = async (verb: string) => ({ goTo: pathOfBuild(await post<Build>(`${path}/${verb}`)) });
  const cancel: Action =
    { name: "Cancel", needs: "deploy", done: "The build is cancelled.", run: () => post(`${path}/cancel`) };
  if (isOpen(build))
    return [cancel];
  if (build.canRepeat === false)
    return build.state === "held" ? [cancel] : [];
  if (build.state === "held") {
    const gains = Object.entries(build.gains ?? {}).map(([name, value]) => value ? `${name} (${value})` : name);
    const warning = `The app gets ${gains.join("; ")}.`;
    const title = `Approve build ${build.number}`;
    return [{ name: "Approve", title, needs: "manage", warning, run: () => start("approve") }, cancel];
  }
  if (build.state === "planned")
    return [{ name: "Deploy this plan", needs: "deploy", run: () => start("repeat") }];
  return [{
    name: "Redeploy", title: `Redeploy build ${build.number}`, needs: "deploy",
    help: "The same source is built again, with the current variables and settings.",
    fields: {
      "Pull the images again": { isChecked: false, hint: "Otherwise each service keeps its live image." },
      "Discard files": { isChecked: false, isRare: true, hint: "What it has written outside its volumes is lost." },
      "Adopt kept data": { isChecked: false, isRare: true, hint: "It serves what a removed app of its name has left." },
    },
    run: (...ticks) => start(`repeat?${new URLSearchParams(
      ["--pull", "--discard-files", "--adopt-data"].filter((_, at) => ticks[at]).map(flag => ["flag", flag]))}`),
  }];
}
