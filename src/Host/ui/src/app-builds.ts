import { ApiError, describe, get, post } from "./api";
import { Build } from "./app-api";
import { apiPathOf, deployBadge } from "./app-deploy-row";
import { stateOfBuild } from "./app-history";
import { pathOfBuild } from "./app-state";
import { el, text, withCode } from "./dom";
import { Form } from "./form";
import { Slot } from "./widgets";

const retryMilliseconds = 2000;

/** The log of a build, which grows for as long as it is on the page. */
export function buildLog(build: Build, onBuild?: (build: Build) => void): HTMLElement {
  const lines = el("pre", { class: "console", tabindex: "0", role: "log", "aria-label": "build log" });
  const trouble = el("p", { class: "warn", role: "status" });
  const root = el("div", { class: "build-log" }, lines, trouble);
  lines.ariaLive = "off";
  void follow();
  return root;

  async function follow(): Promise<void> {
    let after: number | undefined = 0;
    do {
      try {
        after = await read(after);
      } catch (error) {
        text(trouble, describe(error));
        if (error instanceof ApiError && error.status < 500)
          return;
        await new Promise(resolve => setTimeout(resolve, retryMilliseconds));
      }
    } while (after !== undefined && root.isConnected);
  }

  async function read(after: number): Promise<number | undefined> {
    const page = await get<{ build: Build; text: string; next?: number }>(`${apiPathOf(build)}/log?after=${after}`);
    const isAtEnd = lines.scrollTop + lines.clientHeight >= lines.scrollHeight - 4;
    if (page.text !== "")
      lines.append(page.text);
    if (page.next === undefined && !lines.hasChildNodes())
      lines.append("The build has written nothing.");
    if (isAtEnd)
      lines.scrollTop = lines.scrollHeight;
    text(trouble, "");
    onBuild?.(page.build);
    return page.next;
  }
}

/** The file stays with its build, so a plan changes nothing, and deploying it uses exactly that text. */
export function startPlan(app: string, flags: string[], compose?: string): Promise<Build> {
  const query = new URLSearchParams(["--dry-run", ...flags].map(flag => ["flag", flag]));
  return post<Build>(`apps/${app}/builds?${query}`,
    compose === undefined ? undefined : new Blob([compose], { type: "application/yaml" }));
}

/** The log of a plan, which ends with the button that deploys it, or with the event `plan-failed`. */
export function planView(plan: Build, go: (path: string) => void): HTMLElement {
  const [head, foot] = [new Slot("plan-head", ""), new Slot("", "")];
  head.root.role = "status";
  const root = el("div", { class: "plan" }, head.root, buildLog(plan, show), foot.root);
  show(plan);
  return root;

  function show(build: Build): void {
    head.draw([build.state, build.error], () => [
      el("h3", {}, `Plan for ${build.app}`), deployBadge(stateOfBuild(build)),
      build.error && el("p", { class: "cause error" }, ...withCode(build.error)),
    ]);
    if (build.state === "failed")
      root.dispatchEvent(new Event("plan-failed", { bubbles: true }));
    foot.draw(build.state, () => [build.state === "planned" && deployForm(build)]);
  }

  function deployForm(build: Build): HTMLElement {
    const deploy = { name: "Deploy this plan", run: () => post<Build>(`${apiPathOf(build)}/repeat`) };
    return new Form(deploy, started => started && root.isConnected && go(pathOfBuild(started as Build))).root;
  }
}
