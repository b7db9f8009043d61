import { describe, get, Items, may, post } from "./api";
import { el, text } from "./dom";
import { time } from "./format";
import { Action, Listing } from "./service-card";

export interface Build {
  app: string; number: number; state: string; caller: string; commit?: string; subject?: string; created: string;
  isDraft?: boolean; error?: string; gains?: Record<string, string>;
}

const isOpen = (build: Build) => ["waiting", "running"].includes(build.state);
const pathOf = (build: Build) => `apps/${build.app}/builds/${build.number}`;

/** The builds of one app, or the newest of each app. */
export function buildsOf(app?: string): Listing<Build> {
  return {
    title: app ? "Builds" : "Latest builds", columns: ["build", "state", "started", "by", "commit"],
    empty: "No builds yet. A push or a new app starts one.",
    from: async () => [(await get<Items<Build>>(app ? `apps/${app}/builds` : "builds")).items, undefined],
    cells: one => [
      `${one.app} ${one.number}`,
      el("span", { class: one.state === "failed" ? "error" : one.state === "held" ? "warn" : "" }, one.state),
      time(one.created), one.caller, one.commit ? `${one.commit.slice(0, 7)} ${one.subject ?? ""}` : "–",
    ],
    acts: actsOf,
  };
}

/** A log that grows for as long as it is on the page. A plan ends with the button that deploys it. */
export function buildLog(build: Build): HTMLElement {
  const state = el("b", {}, summaryOf(build));
  const lines = el("pre", { tabindex: "0", "aria-label": "build log", "aria-live": "off" });
  const root = el("div", { class: "build-log" }, state, lines);
  follow().catch(error => text(state, describe(error)));
  return root;

  async function follow(): Promise<void> {
    let page: { build: Build; text: string; next?: number } | undefined;
    do {
      page = await get<NonNullable<typeof page>>(`${pathOf(build)}/log?after=${page?.next ?? 0}`);
      const isAtEnd = lines.scrollTop + lines.clientHeight >= lines.scrollHeight - 4;
      lines.append(page.text);
      if (isAtEnd)
        lines.scrollTop = lines.scrollHeight;
      text(state, summaryOf(page.build));
      state.className = page.build.error ? "error" : "";
    } while (page.next !== undefined && root.isConnected);
    if (page.build.state === "planned" && may("deploy"))
      offerDeploy();
  }

  function offerDeploy(): void {
    const button = el("button", { type: "submit" }, "deploy this plan");
    root.appendChild(el("form", {}, button)).addEventListener("submit", event => {
      event.preventDefault();
      button.disabled = true;
      start(`${pathOf(build)}/repeat`).then(log => root.replaceWith(log)).catch(error => text(state, describe(error)));
    });
    if (document.activeElement === document.body)
      button.focus();
  }
}

export async function start(path: string, source?: Blob): Promise<HTMLElement> {
  return buildLog(await post<Build>(path, source));
}

function summaryOf({ app, number, state, error }: Build): string {
  return `Build ${number} of ${app}: ${state}${error ? `; ${error}` : ""}`;
}

function actsOf(build: Build): Action[] {
  const path = pathOf(build);
  const log: Action = { name: "log", needs: "deploy", run: async () => buildLog(build) };
  const cancel: Action = { name: "cancel", needs: "deploy", run: () => post(`${path}/cancel`) };
  if (build.state === "held") {
    const gains = Object.entries(build.gains ?? {}).map(([name, value]) => value ? `${name} (${value})` : name);
    const warning = `the app gets ${gains.join("; ")}`;
    return [log, { name: "approve", warning, run: () => start(`${path}/approve`) }, cancel];
  }
  return [log, isOpen(build) ? cancel : {
    name: "redeploy", needs: "deploy", fields: { images: ["keep the live ones", "pull again"] },
    run: images => start(`${path}/repeat${images === "pull again" ? "?flag=--pull" : ""}`),
  }];
}
