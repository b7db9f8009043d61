import { ApiError, get, Items, post, send } from "./api";
import { AppDetail } from "./app-api";
import { Build, buildLog, buildsOf, start } from "./app-builds";
import { el } from "./dom";
import { parseVariables } from "./env-file";
import { Action, Listing } from "./service-card";

interface Previews { dataFrom?: string; shared: string[]; outbound: string[]; password: string }
interface Source {
  pushUrl?: string; flags: string[]; variables: string[]; logins: string[]; compose?: string; branch?: string;
  repository?: string; hookUrl?: string; hookSecret?: string; problem?: string; previews?: Previews;
  branches: Record<string, string>; previewOf?: string; path?: string;
}

/** A row of a card whose rows differ in kind. */
export interface Setting { name: string; value?: string; acts?: Action[] }

const access = ["public", "private"];
const variablesLabel = "variables, as in .env";
const pathLabel = "folder or Compose file";
const gitFields = { "repository URL": "", "branch, if not main": "", "read-only token": { secret: true } };

const words = (list: string) => list.split(/[\s,]+/).filter(Boolean);
const change = (app: string, body: object) => post<Source>(`apps/${app}/source`, body);
const newestBuild = async (app: string) => (await get<Items<Build>>(`apps/${app}/builds`)).items.at(0);

/** The file stays with its build, so a plan changes nothing, and deploying it uses exactly that text. */
function plan(app: string, flags: string[], compose?: string): Promise<HTMLElement> {
  const query = new URLSearchParams(["dry-run", ...flags].map(flag => ["flag", `--${flag}`]));
  return start(`apps/${app}/builds?${query}`,
    compose === undefined ? undefined : new Blob([compose], { type: "application/yaml" }));
}

export async function findApp(app: string): Promise<AppDetail | undefined> {
  try {
    return await get<AppDetail>(`apps/${app}`);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404)
      return undefined;
    throw error;
  }
}

const discard = (app: string): Action => ({
  name: "discard", warning: "the builds and settings of this app are deleted",
  run: async () => send("DELETE", `apps/${await unused(app)}`),
});

/** An app that was never deployed appears only here. */
export function latestBuilds(): Listing<Build> {
  const builds = buildsOf();
  return { ...builds, acts: one => [...builds.acts(one), ...one.isDraft ? [discard(one.app)] : []] };
}

export function settingsCard(title: string, rows: () => Promise<Setting[]>): Listing<Setting> {
  return {
    title, columns: ["setting", "value"], empty: "None.",
    from: async () => [(await rows()).filter(row => row.value), undefined],
    cells: row => [row.name, row.value],
    acts: row => row.acts ?? [],
  };
}

export const newApp: Action[] = [{
  name: "new from Compose", submit: "show the plan", staysOpen: true,
  fields: {
    name: "", access, "web service:port, if several": "", "Compose file": { lines: "" },
    [variablesLabel]: { lines: "" },
  },
  run: async (name, open, web, compose, variables) => {
    const app = await unused(name);
    await change(app, { variables: parseVariables(variables) });
    return plan(app, web ? [open, `web=${web}`] : [open], compose);
  },
}, {
  name: "new from an image", submit: "show the plan", staysOpen: true,
  fields: { name: "", access, image: "", "folders to keep": "" },
  run: async (name, open, image, folders) =>
    plan(await unused(name), [open, `image=${image}`, ...words(folders).map(one => `volume=${one}`)]),
}, {
  name: "new from Git", submit: "show the plan", staysOpen: true,
  fields: { name: "", access, ...gitFields, [pathLabel]: "", [variablesLabel]: { lines: "" } },
  run: async (name, open, repository, branch, token, path, variables) => connect(await unused(name), {
    repository, branch, token, path, flags: open === "public" ? ["--dry-run", "--public"] : ["--dry-run"],
    variables: parseVariables(variables),
  }),
}];

export function sourceOf(app: string): Listing<Setting> {
  return settingsCard("Source", async () => {
    const source = await get<Source>(`apps/${app}/source`);
    return source.previewOf ? [{ name: "preview of", value: source.previewOf }] : [
      { name: "push to", value: source.pushUrl },
      { name: "Compose file", value: source.compose && "kept here", acts: [editing(app, source)] },
      { name: "repository", value: source.repository ?? "none", acts: repositoryActs(app, source) },
      { name: "problem", value: source.problem, acts: [{ name: "resume", run: () => change(app, { resumes: true }) }] },
      ...buildSettings(app, source),
      { name: "previews", value: source.previews ? "on" : "off", acts: previewActs(app, source.previews) },
      ...Object.entries(source.branches).map(([branch, name]) => ({ name: `branch ${branch}`, value: name })),
    ];
  });
}

/** A new app must not replace an existing one. The page selects it once it exists. */
async function unused(typed: string): Promise<string> {
  const app = typed.toLowerCase();
  if (!/^[a-z\d][a-z\d-]*$/.test(app))
    throw new Error("give the app a name of letters, digits and hyphens");
  if (await findApp(app))
    throw new Error(`the app ${app} exists; change it under Source, or choose another name`);
  history.replaceState(null, "", `/apps?app=${app}`);
  return app;
}

/** Waits for the first listing, so that a wrong URL or token can be corrected in the form. */
async function connect(app: string, settings: object): Promise<HTMLElement> {
  const before = await newestBuild(app);
  let source = await change(app, settings);
  for (let seconds = 0; seconds < 180 && source.repository && !source.problem; seconds++) {
    await new Promise(resolve => setTimeout(resolve, 1000));
    source = await get<Source>(`apps/${app}/source`);
    const build = await newestBuild(app);
    if (build && build.number !== before?.number)
      return el("div", {}, el("pre", {}, webhookOf(source)), buildLog(build));
  }
  throw new Error(source.problem ?? (source.repository ? "no member has read it yet" : "give the repository's URL"));
}

function webhookOf({ hookUrl, hookSecret }: Source): string {
  return `Add this webhook to the repository, or commits wait up to five minutes.\nURL: ${hookUrl}\n`
    + `secret: ${hookSecret}`;
}

function editing(app: string, source: Source): Action {
  return {
    name: "edit", submit: "show the plan", staysOpen: true, fields: { "Compose file": { lines: source.compose ?? "" } },
    run: compose => plan(app, [], compose),
  };
}

function repositoryActs(app: string, source: Source): Action[] {
  if (!source.repository) {
    return [{
      name: "connect", fields: gitFields,
      run: (repository, branch, token) => connect(app, { repository, branch, token }),
    }];
  }
  return [
    { name: "webhook", run: async () => webhookOf(source) },
    {
      name: "new token", fields: { "read-only token": { secret: true } },
      run: token => change(app, { repository: source.repository, token }),
    },
    { name: "disconnect", warning: "new commits are not deployed", run: () => change(app, { repository: "" }) },
  ];
}

function buildSettings(app: string, { branch, path, flags, variables, logins }: Source): Setting[] {
  const save = (body: object) => change(app, body).then(() => "Saved. The next build uses it.");
  const removal = (field: string, names: string[]): Action[] => names.length === 0 ? []
    : [{ name: "unset", fields: { name: names }, run: name => save({ [field]: { [name]: null } }) }];
  return [{
    name: "branch", value: branch ?? "main or master",
    acts: [{ name: "change", fields: { branch: branch ?? "" }, run: typed => save({ branch: typed }) }],
  }, {
    name: "path", value: path ?? "the root",
    acts: [{ name: "change", fields: { [pathLabel]: path ?? "" }, run: typed => save({ path: typed }) }],
  }, {
    name: "flags", value: flags.join(" ") || "none",
    acts: [{
      name: "change", fields: { "one in each line, as in --web=app:80": { lines: flags.join("\n") } },
      run: all => save({ flags: all.split("\n").map(one => one.trim()).filter(Boolean) }),
    }],
  }, {
    name: "build variables", value: variables.join(", ") || "none",
    acts: [{
      name: "set", fields: { [variablesLabel]: { lines: "" } }, run: all => save({ variables: parseVariables(all) }),
    }, ...removal("variables", variables)],
  }, {
    name: "registry logins", value: logins.join(", ") || "none",
    acts: [{
      name: "add", fields: { registry: "docker.io", user: "", password: { secret: true } },
      run: (registry, user, password) => save({ logins: { [registry]: `${user}:${password}` } }),
    }, ...removal("logins", logins)],
  }];
}

function previewActs(app: string, previews?: Previews): Action[] {
  if (previews) {
    return [
      { name: "password", run: async () => previews.password },
      { name: "turn off", warning: "all are deleted with their data", run: () => change(app, { endsPreviews: true }) },
    ];
  }
  return [{
    name: "turn on", warning: "everyone who can push a branch can read copied data, including any secrets in it",
    fields: {
      data: ["empty", "a copy of this app's"], "names to share": "", "outbound origins": "",
      [variablesLabel]: { lines: "" },
    },
    run: (data, shared, outbound, variables) => change(app, {
      previews: {
        dataFrom: data === "empty" ? undefined : app, shared: words(shared), outbound: words(outbound),
        variables: parseVariables(variables),
      },
    }),
  }];
}
