import { ApiError, get, post } from "./api";
import { start } from "./app-builds";
import { parseVariables } from "./env-file";
import { Action, Listing } from "./service-card";

interface Previews { dataFrom?: string; shared: string[]; outbound: string[]; password: string }
interface Source {
  pushUrl?: string; flags: string[]; variables: string[]; logins: string[]; compose?: string; branch?: string;
  repository?: string; hookUrl?: string; hookSecret?: string; problem?: string; previews?: Previews;
  branches: Record<string, string>; previewOf?: string;
}

/** A row of a card whose rows differ in kind. */
export interface Setting { name: string; value?: string; acts?: Action[] }

const access = ["public", "private"];
const variablesLabel = "variables, as in .env";
const gitFields = { "repository URL": "", "branch, if not main": "", "read-only token": { secret: true } };

const words = (list: string) => list.split(/[\s,]+/).filter(Boolean);
const change = (app: string, body: object) => post<Source>(`apps/${app}/source`, body);
const plan = (app: string, flag?: string) => start(`apps/${app}/builds?flag=--dry-run${flag ? `&flag=--${flag}` : ""}`);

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
    await change(app, { compose, flags: web ? [`--web=${web}`] : [], variables: parseVariables(variables) });
    return plan(app, open);
  },
}, {
  name: "new from an image", submit: "show the plan", staysOpen: true,
  fields: { name: "", access, image: "", "folders to keep": "" },
  run: async (name, open, image, folders) => {
    const app = await unused(name);
    await change(app, { compose: "", flags: [`--image=${image}`, ...words(folders).map(one => `--volume=${one}`)] });
    return plan(app, open);
  },
}, {
  name: "new from Git", submit: "connect",
  fields: { name: "", access, ...gitFields, [variablesLabel]: { lines: "" } },
  run: async (name, open, repository, branch, token, variables) => connect(await unused(name), {
    repository, branch, token, compose: "", flags: open === "public" ? ["--public"] : [],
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
      { name: "problem", value: source.problem },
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
  try {
    await get(`apps/${app}`);
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 404))
      throw error;
    history.replaceState(null, "", `/apps?app=${app}`);
    return app;
  }
  throw new Error(`the app ${app} exists; change it under Source, or choose another name`);
}

/** Waits briefly for the first listing, so that a wrong URL or token can be corrected in the form. */
async function connect(app: string, settings: object): Promise<string> {
  await change(app, settings);
  await new Promise(resolve => setTimeout(resolve, 3000));
  const source = await get<Source>(`apps/${app}/source`);
  if (source.problem || !source.repository)
    throw new Error(source.problem ?? "give the repository's URL");
  return webhookOf(source);
}

function webhookOf({ hookUrl, hookSecret }: Source): string {
  return `Add this webhook to the repository, or commits wait up to five minutes.\nURL: ${hookUrl}\n`
    + `secret: ${hookSecret}`;
}

function editing(app: string, source: Source): Action {
  return {
    name: "edit", submit: "show the plan", staysOpen: true, fields: { "Compose file": { lines: source.compose ?? "" } },
    run: compose => change(app, { compose }).then(() => plan(app)),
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
    { name: "disconnect", warning: "new commits are not deployed", run: () => change(app, { repository: "" }) },
  ];
}

function buildSettings(app: string, { flags, variables, logins }: Source): Setting[] {
  const save = (body: object) => change(app, body).then(() => "Saved. The next build uses it.");
  const removal = (field: string, names: string[]): Action[] => names.length === 0 ? []
    : [{ name: "unset", fields: { name: names }, run: name => save({ [field]: { [name]: null } }) }];
  return [{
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
