import { useParameter } from "./address";
import { get, Items, may, onlyApps } from "./api";
import { App, Build, Drafts, Paged, totals } from "./app-api";
import { deployBadge } from "./app-deploy-row";
import { diskSpace } from "./app-disk";
import { stateOfBuild } from "./app-history";
import { jobsOf } from "./app-jobs";
import { wayLinks } from "./app-new";
import { accessOf, appBadge, formationText } from "./app-processes";
import { findApp } from "./app-state";
import { useData } from "./data";
import { all, Child, el, placeholder, View } from "./dom";
import { group } from "./format";
import { pagedCard } from "./service-card";
import { age, badge, emptyState, outsideLink } from "./widgets";

/** An app, or a name that has none. */
interface Entry { name: string; app?: App; build?: Build; hasKeptData?: boolean }

/** All apps with their latest builds, the jobs of commands, and the disk. */
export function AppList(): View {
  const cursor = useParameter("cursor");
  const { items, next } = useData(`apps ${cursor}`, () => listEntries(cursor), { every: 3000 }).value ?? {};
  return el("div", { class: "stack" },
    el("div", { class: "page-head" }, el("h1", {}, "Apps"),
      el("div", { class: "buttons" }, may("all") && el("a", { class: "button primary", href: "/new" }, "New app"))),
    el("div", { class: "card" },
      !items ? placeholder() : items.length > 0 ? el("ul", { class: "rows" }, items.map(rowOf))
      : all(emptyState("No apps yet", "Choose where the first one comes from."), may("all") && wayLinks()),
      el("div", { class: "buttons" }, cursor && el("a", { class: "button", href: "/apps" }, "First page"),
        next && el("a", { class: "button", href: `/apps?cursor=${encodeURIComponent(next)}` }, "Next page"))),
    may("read") && items && all(pagedCard(jobsOf()), pagedCard(diskSpace)));
}

async function listEntries(cursor: string): Promise<Paged<Entry>> {
  const own = onlyApps();
  if (own)
    return { items: await Promise.all(own.map(async name => ({ name, app: (await findApp(name))?.app }))) };
  const [page, builds, drafts] = await Promise.all([
    get<Paged<App>>(cursor ? `apps?cursor=${encodeURIComponent(cursor)}` : "apps"), get<Items<Build>>("builds"),
    cursor ? { names: [], keptData: [] } as Drafts : get<Drafts>("drafts"),
  ]);
  const items = [...new Set([...drafts.names, ...drafts.keptData, ...page.items.map(app => app.name)])].map(name => ({
    name, app: page.items.find(one => one.name === name), build: builds.items.find(one => one.app === name),
    hasKeptData: drafts.keptData.includes(name),
  }));
  return { items, next: page.next };
}

function rowOf({ name, app, build, hasKeptData }: Entry): View {
  // After a rollback, the newest build is not what runs.
  const isCurrent = build && (build.state !== "deployed" || build.version === app?.version);
  return el("li", { class: "app-row", key: name },
    app ? appBadge(app) : badge(hasKeptData ? "Removed" : "Not deployed"),
    el("div", {}, el("b", {}, el("a", { href: `/apps/${name}` }, name)), app?.url && el("p", {}, outsideLink(app.url))),
    el("div", {}, isCurrent && buildLine(build), app && factsOf(app),
      hasKeptData && el("p", { class: "hint" }, "Its data is kept.")));
}

function buildLine(build: Build): View {
  const isNotable = build.state !== "deployed" && (build.state !== "planned" || Boolean(build.subject));
  return el("p", { class: "last-build" }, isNotable && deployBadge(stateOfBuild(build)),
    el("span", {}, build.subject || `${build.isPlan ? "Plan" : "Build"} ${build.number}`), age(build.created));
}

function factsOf(app: App): View {
  const { nodes, calls, errors } = totals(app);
  const facts: Child[] = [
    accessOf(app), `version ${app.version}`, app.formation ? formationText(app.formation) : `${nodes} nodes`,
    app.pool && `pool ${app.pool}`, `${group(calls)} calls`,
    errors > 0 && el("span", { class: "error" }, `${group(errors)} failed`),
  ];
  return el("p", { class: "facts" }, ...facts.filter(Boolean).map(fact => el("span", {}, fact)));
}
