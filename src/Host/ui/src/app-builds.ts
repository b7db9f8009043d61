import { h } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, describe, get, post } from "./api";
import { Build } from "./app-api";
import { apiPathOf, deployBadge } from "./app-deploy-row";
import { stateOfBuild } from "./app-history";
import { pathOfBuild } from "./app-state";
import { el, View, warning, withCode } from "./dom";
import { Form } from "./form";

/** The node holds a request for a while if the log has no new text. */
const [retryMilliseconds, waitMilliseconds] = [2000, 45_000];

/** The log of a build, which grows for as long as it is on the page. */
export function BuildLog({ build, onBuild }: { build: Build; onBuild?(build: Build): void }): View {
  const [[parts, setParts], [trouble, setTrouble]] = [useState<string[]>([]), useState("")];
  const [lines, isAtEnd] = [useRef<HTMLElement>(null), useRef(true)];
  useLayoutEffect(() => void (isAtEnd.current && lines.current!.scrollTo(0, lines.current!.scrollHeight)), [parts]);
  useEffect(() => {
    const end = new AbortController();
    void follow(end.signal);
    return () => end.abort();
  }, []);

  async function follow(signal: AbortSignal): Promise<void> {
    for (let after: number | undefined = 0; after !== undefined && !signal.aborted;) {
      try {
        after = await read(after);
      } catch (error) {
        setTrouble(describe(error));
        if (error instanceof ApiError && error.status >= 400 && error.status < 500)
          return;
        await new Promise(resolve => setTimeout(resolve, retryMilliseconds));
      }
      // A hidden tab must not hold one of the browser's few connections.
      if (document.hidden)
        await new Promise(resolve => document.addEventListener("visibilitychange", resolve, { once: true }));
    }
  }

  async function read(after: number): Promise<number | undefined> {
    const page = await get<{ build: Build; text: string; next?: number }>(
      `${apiPathOf(build)}/log?after=${after}`, waitMilliseconds);
    const text = page.text || (page.next === undefined && after === 0 ? "The build has written nothing." : "");
    if (text !== "")
      setParts(earlier => [...earlier, text]);
    setTrouble("");
    onBuild?.(page.build);
    return page.next;
  }

  const onScroll = () => {
    const { scrollTop, clientHeight, scrollHeight } = lines.current!;
    isAtEnd.current = scrollTop + clientHeight >= scrollHeight - 4;
  };
  return el("div", { class: "build-log" }, el("pre", {
    "class": "console", "tabindex": 0, "role": "log", "aria-label": "build log", "aria-live": "off", "ref": lines,
    onScroll,
  }, parts), warning(trouble));
}

/** The file stays with its build, so a plan changes nothing, and deploying it uses exactly that text. */
export function startPlan(app: string, flags: string[], compose?: string): Promise<Build> {
  const query = new URLSearchParams(["--dry-run", ...flags].map(flag => ["flag", flag]));
  return post<Build>(`apps/${app}/builds?${query}`,
    compose === undefined ? undefined : new Blob([compose], { type: "application/yaml" }));
}

/** The log of a plan, which ends with the button that deploys it. */
export function planView(plan: Build, onFailed?: () => void): View {
  return h(Plan, { plan, onFailed, key: apiPathOf(plan) });
}

function Plan({ plan, onFailed }: { plan: Build; onFailed?(): void }): View {
  const [build, onBuild] = useState(plan);
  useEffect(() => void (build.state === "failed" && onFailed?.()), [build.state]);
  const act = {
    name: "Deploy this plan", run: async () => ({ goTo: pathOfBuild(await post<Build>(`${apiPathOf(build)}/repeat`)) }),
  };
  return el("div", { class: "plan" },
    el("div", { class: "plan-head", role: "status" }, el("h3", {}, `Plan for ${build.app}`),
      deployBadge(stateOfBuild(build)), build.error && el("p", { class: "cause error" }, withCode(build.error))),
    h(BuildLog, { build: plan, onBuild }), build.state === "planned" && h(Form, { act }));
}
