import { h } from "preact";
import { useRef, useState } from "preact/hooks";
import { Action, Field, FieldOptions, Outcome } from "./action";
import { may, send } from "./api";
import { planView, startPlan } from "./app-builds";
import { keptDataText } from "./app-data";
import { flagsIn, words } from "./app-setting-rows";
import { changeSource, connect, flagsField, gitFields, pathField, webhookOf } from "./app-source";
import { fetchState, findApp, isAppName } from "./app-state";
import { changeVariables, entriesOf, forBuildsField, variablesField } from "./app-variables";
import { card, el, useReveal, View } from "./dom";
import { Form } from "./form";
import { emptyState, section } from "./widgets";

/** What the user has typed, by the fields' labels. */
type Values = Record<string, string | undefined>;

interface Way {
  title: string; summary: string; fields: Record<string, Field>; submit?: string;
  /** A Compose file has its own databases. */
  lacksDatabase?: boolean;
  /** Returns the plan, if there is one to show. */
  start(app: string, flags: string[], values: Values, onFailed: () => void): Promise<View | Outcome>;
}

const adoptData = "--adopt-data";

const rareFields: Record<string, Field> = {
  "Web service": { isRare: true, example: "app:80", hint: "Only if a Compose file has several ports: SERVICE:PORT." },
  "Outbound access": {
    isRare: true, example: "*", hint: "Origins such as `https://api.example`, or `none`. Empty allows all.",
  },
  "Flags": { ...flagsField(), isRare: true },
};

/** Its text outlasts a visit to another page. */
const composeField: FieldOptions = {
  lines: "", isRequired: true, example: "services:\n  web:\n    image: nginx",
  onText: text => composeField.lines = text,
};

const ways: Record<string, Way> = {
  git: {
    title: "Git repository", summary: "Connect GitHub, GitLab or Gitea, and deploy each commit.",
    fields: { ...gitFields, "Folder or Compose file": pathField() },
    start: async (app, flags, values, onFailed) => {
      const { source, build } = await connect(app, {
        repository: values["Repository URL"], branch: values["Branch"], token: values["Read-only token"],
        path: values["Folder or Compose file"], flags: ["--dry-run", ...flags],
      });
      return el("div", { class: "stack" }, planView(build, onFailed), webhookOf(source));
    },
  },
  push: {
    title: "Git push", summary: "Push from your computer straight to this server.", fields: {}, submit: "Create",
    start: async (app, flags) => {
      await changeSource(app, { flags: flags.filter(one => one !== adoptData) });
      return { goTo: `/apps/${app}` };
    },
  },
  compose: {
    title: "Compose file", summary: "Paste the file that the software comes with.", lacksDatabase: true,
    fields: { "Compose file": composeField },
    start: async (app, flags, values, onFailed) =>
      planView(await startPlan(app, flags, values["Compose file"]), onFailed),
  },
  image: {
    title: "Image", summary: "Run one container image from a registry.",
    fields: {
      "Image": { isRequired: true, example: "nginx:stable" },
      "Folders to keep": { example: "/data", hint: "They are replicated, and outlast restarts and deploys." },
    },
    start: async (app, flags, values, onFailed) => {
      const volumes = words(values["Folders to keep"]!).map(one => `--volume=${one}`);
      return planView(await startPlan(app, [...flags, `--image=${values["Image"]}`, ...volumes]), onFailed);
    },
  },
};

const databases = {
  "None": "", "PostgreSQL": "--with=postgres", "MySQL": "--with=mysql", "SQLite": "--database", "Redis": "--with=redis",
};

/** The links to the forms for a new app. */
export function wayLinks(current?: string): View {
  return el("nav", { "class": "ways", "aria-label": "Ways to deploy" }, Object.entries(ways).map(([part, way]) =>
    el("a", { "href": `/new/${part}`, "aria-current": part === current ? "page" : undefined },
      el("b", {}, way.title), el("span", {}, way.summary))));
}

/** The names that these forms have created, each with the variables that they have stored. */
type Created = Map<string, string[]>;

/** The forms for a new app. Each keeps its values while the user looks at another. */
export function NewApp({ asked }: { asked: string }): View {
  const [part, created] = [Object.hasOwn(ways, asked) ? asked : "git", useRef<Created>(new Map()).current];
  return el("div", { class: "stack" },
    el("div", { class: "page-head" },
      el("div", { class: "page-title" }, el("a", { href: "/apps" }, "Apps"), el("h1", {}, "New app"))),
    wayLinks(part),
    may("all")
      ? Object.entries(ways).map(([key, way]) => el("div", { hidden: key !== part }, h(WayForm, { way, created })))
      : card("New app", "", emptyState("Not with this token", "Only a token with the scope all creates apps.")));
}

function WayForm({ way, created }: { way: Way; created: Created }): View {
  // The log's advice may name a rare field.
  const [[plan, setPlan], [showsAll, setShowsAll]] = [useState<View>(), useState(false)];
  const fields: Record<string, Field> = {
    "Name": { isRequired: true, example: "shop", hint: "Letters, digits and hyphens. It is part of the address." },
    ...way.fields,
    ...!way.lacksDatabase && {
      Database: { choices: databases, hint: "See `DATABASE_URL`, also `DATABASE_PATH` for SQLite, or `REDIS_URL`." },
    },
    "Public": { isChecked: true, hint: "Anyone can open the app. A private one answers only signed requests." },
    "Variables": variablesField, "Builds can read them": forBuildsField(true), ...rareFields,
  };
  const act: Action = {
    name: way.submit ?? "Show the plan", fields,
    run: (...all) => create(Object.fromEntries(Object.keys(fields).map((label, at) => [label, all[at]])), created,
      (app, values) => way.start(app, flagsOf(values), values, () => setShowsAll(true))),
  };
  const intro = way.submit
    ? emptyState("Then push", "The app's page shows the two commands, and follows the build.")
    : emptyState("The plan appears here", "It shows what would run. Nothing is deployed before you agree.");
  const onEnd = (result: unknown) => way.submit || setPlan(result as View | undefined);
  return el("div", { class: "new-app" },
    section(way.title, [], h(Form, { act, showsAll, onStart: () => setPlan(undefined), onEnd })),
    el("div", { class: "card plan-side", ref: useReveal(plan ? "plan" : "", true) }, plan ?? intro));
}

/** A refused form leaves nothing under a new name. */
async function create<T>(
  values: Values, created: Created, start: (app: string, all: Values) => Promise<T>): Promise<T> {
  const app = values["Name"]!.toLowerCase();
  const [stored, set] = [created.get(app), entriesOf(values["Variables"]!, values["Builds can read them"] !== "")];
  await requireUnused(app, stored !== undefined, flagsOf(values).includes(adoptData));
  const remove = (stored ?? []).filter(name => !Object.hasOwn(set, name));
  created.set(app, Object.keys(set));
  try {
    if (Object.keys(set).length + remove.length > 0)
      await changeVariables(app, { set, remove }, true);
    return await start(app, values);
  } catch (error) {
    if (!stored)
      await discard(app).then(() => created.delete(app), () => undefined);
    throw error;
  }
}

const discard = async (app: string) => await findApp(app) ?? send("DELETE", `apps/${app}`);

function flagsOf(values: Values): string[] {
  return [
    values["Public"] ? "--public" : "--private", values["Database"],
    values["Web service"] && `--web=${values["Web service"]}`,
    ...words(values["Outbound access"]!).map(origin => `--outbound=${origin}`), ...flagsIn(values["Flags"]!),
  ].filter((flag): flag is string => Boolean(flag));
}

/** A new app must not replace an existing one, its settings, or the data that it has left. */
async function requireUnused(app: string, isOwn: boolean, adoptsData: boolean): Promise<void> {
  if (!isAppName(app))
    throw new Error("Give the app a name of up to 60 letters, digits and inner hyphens.");
  const { detail, store, exists, deploys } = await fetchState(app);
  if (!detail && store && !adoptsData)
    throw new Error(`${keptDataText(store)} Add that under Flags, delete the data, or choose another name.`);
  if (detail || (exists && !isOwn && (!store || deploys.length > 0)))
    throw new Error(`The app ${app} exists. Change it on its own page, or choose another name.`);
}
