import { FunctionComponent, h } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Action, when } from "./action";
import { may, post } from "./api";
import { App } from "./app-api";
import { DataTab } from "./app-data";
import { DeploysTab } from "./app-deploys";
import { isOpen } from "./app-history";
import { LogsTab } from "./app-log";
import { OverviewTab } from "./app-overview";
import { accessOf, appBadge } from "./app-processes";
import { SettingsTab } from "./app-settings";
import { AppState, fetchState, TabProps } from "./app-state";
import { VariablesTab } from "./app-variables";
import { useData } from "./data";
import { buttons, Scope, withdrawDialog } from "./dialogs";
import { all, card, el, View } from "./dom";
import { badge, emptyState, outsideLink } from "./widgets";

/** By their part of the address. */
const tabs: Record<string, [string, FunctionComponent<TabProps>]> = {
  "": ["Overview", OverviewTab], "deploys": ["Deploys", DeploysTab], "logs": ["Logs", LogsTab],
  "variables": ["Variables", VariablesTab], "data": ["Data", DataTab], "settings": ["Settings", SettingsTab],
};

/** @param parts Those of the address after the app's name. */
export function AppPage({ name, parts: [asked = "", ...parts] }: { name: string; parts: string[] }): View {
  const state = useData(name, () => fetchState(name), { every: 3000 }).value;
  const [part, app] = [Object.hasOwn(tabs, asked) ? asked : "", state?.detail?.app];
  // A dialog of this app must not act on the next one of its name.
  useLayoutEffect(() => () => {
    if (app && location.pathname.split("/")[2] === name)
      withdrawDialog(`The app ${name} was removed meanwhile.`);
  }, [app?.serial]);
  if (state?.exists === false)
    return noSuchApp(`There is no app named ${name}`);
  return h(Scope.Provider, { value: name }, el("div", { class: "app-page" },
    el("div", { class: "page-head" },
      el("div", { class: "page-title" }, el("a", { href: "/apps" }, "Apps"), el("h1", {}, name)),
      el("div", { class: "app-summary" }, state && summaryOf(state)),
      el("div", { class: "buttons" }, app && buttons(actsOf(app)))),
    el("nav", { "class": "tabs", "aria-label": `Sections of ${name}` }, Object.entries(tabs).map(([key, [title]]) =>
      el("a", { "href": `/apps/${name}${key && `/${key}`}`, "aria-current": key === part ? "page" : undefined },
        title))),
    el("div", { class: "stack" }, h(tabs[part][1], { name, state, parts }))));
}

export function noSuchApp(title: string): View {
  return card("Not found", "", emptyState(title, el("a", { href: "/apps" }, "All apps"),
    may("all") && all(" · ", el("a", { href: "/new" }, "New app"))));
}

function summaryOf({ detail, deploys, source, store }: AppState): View {
  const [app, parent] = [detail?.app, source?.previewOf];
  const isBuilding = deploys.some(({ build }) => build && isOpen(build) && !build.isPlan);
  return all(
    app ? all(appBadge(app), badge(accessOf(app)), app.url && outsideLink(app.url))
      : store && deploys.length === 0 ? badge("Removed") : badge("Not deployed yet", isBuilding ? "busy" : "plain"),
    app?.pool && el("span", { class: "dim" }, `Runs in the pool ${app.pool}`),
    parent && el("span", { class: "dim" }, "Preview of ", el("a", { href: `/apps/${parent}` }, parent)));
}

function actsOf({ name, isDisabled, formation }: App): Action[] {
  if (isDisabled)
    return [{ name: "Enable", isPrimary: true, done: "The app is enabled.", run: () => post(`apps/${name}/enable`) }];
  return when(formation, {
    name: "Restart", needs: "deploy", help: "All its instances are replaced.", done: "The app has restarted.",
    run: () => post(`apps/${name}/restart`),
  });
}
