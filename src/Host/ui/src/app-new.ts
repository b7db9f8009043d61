import { Action, Field } from "./action";
import { may } from "./api";
import { planView, startPlan } from "./app-builds";
import { flagsIn, words } from "./app-setting-rows";
import { changeSource, connect, flagsField, gitFields, pathField, webhookOf } from "./app-source";
import { findApp, isAppName } from "./app-state";
import { changeVariables, entriesOf, forBuildsField, variablesField } from "./app-variables";
import { card, el, withCode } from "./dom";
import { Form } from "./form";
import { navigate } from "./menu";
import { callout, emptyState, section } from "./widgets";

/** What the user has typed, by the fields' labels. */
type Values = Record<string, string | undefined>;

interface Way {
  title: string; summary: string; fields: Record<string, Field>; submit?: string;
  /** A Compose file has its own databases. */
  lacksDatabase?: boolean;
  /** Returns the plan, if there is one to show. */
  start(app: string, flags: string[], values: Values, go: (path: string) => void): Promise<HTMLElement | void>;
}

const webField: Field = { example: "app:80", hint: "Only if a Compose file publishes several ports: SERVICE:PORT." };

const ways: Record<string, Way> = {
  git: {
    title: "Git repository", summary: "Connect GitHub, GitLab or Gitea, and deploy each commit.",
    fields: { ...gitFields, "Folder or Compose file": pathField() },
    start: async (app, flags, values, go) => {
      const { source, build } = await connect(app, {
        repository: values["Repository URL"], branch: values["Branch"], token: values["Read-only token"],
        path: values["Folder or Compose file"], flags: ["--dry-run", ...flags],
      });
      return el("div", { class: "stack" }, planView(build, go), webhookOf(source));
    },
  },
  push: {
    title: "Git push", summary: "Push from your computer straight to this server.", fields: {}, submit: "Create",
    start: async (app, flags, _, go) => {
      await changeSource(app, { flags });
      go(`/apps/${app}`);
    },
  },
  compose: {
    title: "Compose file", summary: "Paste the file that the software comes with.", lacksDatabase: true,
    fields: { "Compose file": { lines: "", isRequired: true, example: "services:\n  web:\n    image: nginx" } },
    start: async (app, flags, values, go) => planView(await startPlan(app, flags, values["Compose file"]), go),
  },
  image: {
    title: "Image", summary: "Run one container image from a registry.",
    fields: {
      "Image": { isRequired: true, example: "nginx:stable" },
      "Folders to keep": { example: "/data", hint: "They are replicated, and outlast restarts and deploys." },
    },
    start: async (app, flags, values, go) => {
      const volumes = words(values["Folders to keep"]!).map(one => `--volume=${one}`);
      return planView(await startPlan(app, [...flags, `--image=${values["Image"]}`, ...volumes]), go);
    },
  },
};

const databases = {
  "None": "", "PostgreSQL": "--with=postgres", "MySQL": "--with=mysql", "SQLite": "--database", "Redis": "--with=redis",
};

/** The links to the forms for a new app. */
export function wayLinks(): HTMLElement {
  return el("nav", { class: "ways", "aria-label": "Ways to deploy" }, ...Object.entries(ways).map(([part, way]) =>
    el("a", { href: `/new/${part}` }, el("b", {}, way.title), el("span", {}, way.summary))));
}

/** The forms for a new app. Each keeps its values while the user looks at another. */
export class NewApp {
  private readonly links = wayLinks();
  private readonly content = el("div");
  private readonly forms = new Map<string, HTMLElement>();
  readonly root = el("div", { class: "stack" },
    el("div", { class: "page-head" },
      el("div", { class: "page-title" }, el("a", { href: "/apps" }, "Apps"), el("h1", {}, "New app"))),
    this.links, this.content);

  async load([asked = ""]: string[]): Promise<void> {
    const part = Object.hasOwn(ways, asked) ? asked : "git";
    this.links.querySelectorAll("a").forEach(one => one.ariaCurrent = one.pathname === `/new/${part}` ? "page" : null);
    if (!this.forms.has(part)) {
      this.forms.set(part, this.content.appendChild(may("all") ? this.formOf(ways[part])
        : card("New app", "", emptyState("Not with this token", "Only a token with the scope all creates apps."))));
    }
    this.forms.forEach((form, key) => form.hidden = key !== part);
  }

  private formOf(way: Way): HTMLElement {
    const fields: Record<string, Field> = {
      "Name": { isRequired: true, example: "shop", hint: "Letters, digits and hyphens. It is part of the address." },
      ...way.fields,
      ...way.lacksDatabase ? {} : {
        Database: { choices: databases, hint: "The app finds it in `DATABASE_URL`, and Redis in `REDIS_URL`." },
      },
      "Public": { isChecked: true, hint: "Anyone can open the app. A private one answers only signed requests." },
      "Variables": variablesField, "Builds can read them": forBuildsField(true),
    };
    const advanced: Record<string, Field> = {
      "Web service": webField,
      "Outbound access": { example: "*", hint: "Origins such as `https://api.example`, or `none`. Empty allows all." },
      "Flags": flagsField(),
    };
    const labels = Object.keys({ ...fields, ...advanced });
    const go = (path: string) => void (this.root.isConnected && navigate(path));
    const sent = new Map<string, string[]>();
    const notes = el("div", { class: "stack" });
    const act: Action = {
      name: way.submit ?? "Show the plan", fields: { ...fields, ...advanced },
      run: async (...all) => {
        const values: Values = Object.fromEntries(labels.map((label, at) => [label, all[at]]));
        const app = await unused(values["Name"]!);
        notes.replaceChildren(...(await storeVariables(app, values, sent)).map(one => callout("warn", withCode(one))));
        return way.start(app, flagsOf(values), values, go);
      },
    };
    const intro = way.submit
      ? emptyState("Then push", "The app's page shows the two commands, and follows the build.")
      : emptyState("The plan appears here", "It shows what would run. Nothing is deployed before you agree.");
    const plan = el("div", { class: "card" }, intro);
    const form = new Form(act, result => {
      if (result instanceof Node) {
        plan.replaceChildren(result);
        plan.scrollIntoView({ block: "nearest" });
      }
    });
    const rarely = [...form.root.querySelectorAll(".field")].slice(-Object.keys(advanced).length);
    const more = el("details", {}, el("summary", {}, "More options"));
    rarely[0].before(more);
    more.append(...rarely);
    form.root.addEventListener("submit", () => plan.replaceChildren(intro));
    // The log's advice may name one of those fields.
    plan.addEventListener("plan-failed", () => more.open = true);
    return el("div", { class: "new-app" }, section(way.title, [], form.root),
      el("div", { class: "stack plan-side" }, notes, plan));
  }
}

function flagsOf(values: Values): string[] {
  return [
    values["Public"] ? "--public" : "--private", values["Database"],
    values["Web service"] && `--web=${values["Web service"]}`,
    ...words(values["Outbound access"]!).map(origin => `--outbound=${origin}`), ...flagsIn(values["Flags"]!),
  ].filter((flag): flag is string => Boolean(flag));
}

/** @param sent The names that this form has stored, by app. Those that it no longer has are removed. */
async function storeVariables(app: string, values: Values, sent: Map<string, string[]>): Promise<string[]> {
  const set = entriesOf(values["Variables"]!, values["Builds can read them"] !== "");
  const remove = (sent.get(app) ?? []).filter(name => !Object.hasOwn(set, name));
  if (Object.keys(set).length + remove.length === 0)
    return [];
  const result = await changeVariables(app, { set, remove }, true) as { notes?: string[] } | undefined;
  sent.set(app, Object.keys(set));
  return result?.notes ?? [];
}

/** A new app must not replace an existing one. */
async function unused(typed: string): Promise<string> {
  const app = typed.toLowerCase();
  if (!isAppName(app))
    throw new Error("Give the app a name of up to 60 letters, digits and inner hyphens.");
  if (await findApp(app))
    throw new Error(`The app ${app} exists. Change it on its own page, or choose another name.`);
  return app;
}
