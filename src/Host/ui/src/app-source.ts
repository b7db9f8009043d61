/** The settings of an app's source, builds and previews. */
import { Action, Field, FieldOptions } from "./action";
import { get, post } from "./api";
import { Build, Source } from "./app-api";
import { planView, startPlan } from "./app-builds";
import { flagsIn, Setting, words } from "./app-setting-rows";
import { buildsOf } from "./app-state";
import { el, note, View, withCode } from "./dom";
import { parseVariables } from "./env-file";
import { copyable } from "./widgets";

const listingSeconds = 180;

export const gitFields: Record<string, Field> = {
  "Repository URL": { isRequired: true, example: "https://git.example/team/shop.git" },
  "Branch": { example: "main" },
  "Read-only token": { secret: true, hint: "Only for a private repository. `USER:PASSWORD` works too." },
};

export const pathField = (value = ""): Field =>
  ({ value, example: "apps/shop", hint: "Only if the app is not at the root of the repository." });

export const flagsField = (lines = ""): FieldOptions =>
  ({ lines, example: "volume=/data", hint: "Options of `quil app deploy`, one in each line." });

export const changeSource = (app: string, body: object) => post<Source>(`apps/${app}/source`, body);

/** Waits for the first listing, so that a wrong URL or token can be corrected in the form. */
export async function connect(app: string, settings: object): Promise<{ source: Source; build: Build }> {
  const [before] = await buildsOf(app);
  let source = await changeSource(app, settings);
  for (let seconds = 0; seconds < listingSeconds && source.repository && !source.problem; seconds++) {
    await new Promise(resolve => setTimeout(resolve, 1000));
    source = await get<Source>(`apps/${app}/source`);
    const [build] = await buildsOf(app);
    if (build && build.number !== before?.number)
      return { source, build };
  }
  throw new Error(source.problem ?? "No member has read the repository yet.");
}

export function webhookOf({ hookUrl, hookSecret }: Source): View {
  return el("div", { class: "webhook" },
    note("Add this webhook to the repository, or commits wait up to five minutes."),
    el("b", {}, "URL"), copyable(hookUrl ?? "", "the webhook's URL"),
    el("b", {}, "Secret"), copyable(hookSecret ?? "", "the webhook's secret"));
}

export function pushSteps({ pushUrl, branch }: Source): View[] {
  return [
    note("Run this in your project's folder. The build then appears on this page."),
    copyable(`git remote add quil ${pushUrl}\ngit push quil HEAD:refs/heads/${branch ?? "main"}`, "the commands"),
    el("p", { class: "dim" }, ...withCode("Git asks for a login. Any user name works, and the password is an admin "
      + "token, such as that of `quil admin-token create me --scope all`.")),
  ];
}

export function sourceRows(app: string, source: Source): Setting[] {
  const resume: Action = { name: "Resume", run: () => changeSource(app, { resumes: true }) };
  return [
    { name: "Push to", value: source.pushUrl && copyable(source.pushUrl, "the address for pushes") },
    { name: "Compose file", value: source.compose && "Kept here", acts: [editing(app, source)] },
    { name: "Repository", value: source.repository ?? "None is connected", acts: repositoryActs(app, source) },
    {
      name: "Problem", acts: [resume],
      value: source.problem && el("span", { class: "error" }, ...withCode(source.problem)),
    },
    ...buildRows(app, source),
  ];
}

function editing(name: string, source: Source): Action {
  return {
    name: "Edit", title: "Edit the Compose file", submit: "Show the plan", staysOpen: true,
    fields: { "Compose file": { lines: source.compose ?? "", isRequired: true } },
    run: async compose => planView(await startPlan(name, [], compose)),
  };
}

function repositoryActs(app: string, source: Source): Action[] {
  if (!source.repository) {
    return [{
      name: "Connect", title: "Connect a repository", fields: gitFields,
      help: "Its newest commit is deployed now, and so is each later one.",
      run: async (repository, branch, token) => webhookOf((await connect(app, { repository, branch, token })).source),
    }];
  }
  return [
    { name: "Webhook", run: async () => webhookOf(source) },
    {
      name: "New token", fields: { "Read-only token": { secret: true, isRequired: true } },
      submit: "Save", done: "The token is saved.",
      run: token => changeSource(app, { repository: source.repository, token }),
    },
    {
      name: "Disconnect", warning: "New commits are no longer deployed.",
      run: () => changeSource(app, { repository: "" }),
    },
  ];
}

function buildRows(app: string, { branch, path, flags, logins }: Source): Setting[] {
  const saving = (name: string, title: string, fields: Record<string, Field>, body: (...all: string[]) => object) => ({
    name, title, fields, submit: "Save", done: "Saved. The next build uses it.",
    run: (...values: string[]) => changeSource(app, body(...values)),
  });
  const loginFields = { Registry: "docker.io", User: "", Password: { secret: true } };
  return [{
    name: "Branch", value: branch ?? "main or master",
    acts: [saving("Change", "Change the branch", { Branch: branch ?? "" }, typed => ({ branch: typed }))],
  }, {
    name: "Path", value: path ?? "The root",
    acts: [saving("Change", "Change the path", { "Folder or Compose file": pathField(path) }, one => ({ path: one }))],
  }, {
    name: "Flags", value: flags.length > 0 ? el("code", {}, flags.join(" ")) : "None",
    acts: [saving("Change", "Change the flags of builds", { Flags: flagsField(flags.join("\n")) },
      all => ({ flags: flagsIn(all) }))],
  }, {
    name: "Registry logins", value: logins.join(", ") || "None",
    acts: [
      saving("Add", "Add a login", loginFields, (host, user, key) => {
        if (logins.includes(host))
          throw new Error(`There is a login for ${host}. Remove that one first.`);
        return { logins: { [host]: `${user}:${key}` } };
      }),
      ...logins.length === 0 ? []
        : [{
          ...saving("Remove", "Remove a login", { Registry: logins }, host => ({ logins: { [host]: null } })),
          warning: "Its password is lost, and builds can no longer pull that registry's private images.",
        }],
    ],
  }];
}

export function previewRows(app: string, { previews, branches }: Source): Setting[] {
  return [
    {
      name: "Previews", value: previews ? "On" : "Off",
      acts: previews ? previewActs(app, previews.password) : [enabling(app)],
      hint: "Each other branch gets an address of its own, behind a password.",
    },
    ...Object.entries(branches).map(([branch, name]) =>
      ({ name: `Branch ${branch}`, value: el("a", { href: `/apps/${name}` }, name) })),
  ];
}

function previewActs(app: string, password: string): Action[] {
  return [{ name: "Password", title: "The password of previews", run: async () => password }, {
    name: "Turn off", title: "Turn previews off", warning: "All previews are deleted with their data.",
    run: () => changeSource(app, { endsPreviews: true }),
  }];
}

function enabling(app: string): Action {
  return {
    name: "Turn on", title: "Turn previews on",
    help: "Everyone who can push a branch can read copied data, including any secrets in it.",
    fields: {
      "Data": { choices: { "Empty": "", "A copy of this app's": app } },
      "Names to share": { hint: "Of this app's variables and registry logins." },
      "Outbound access": { example: "https://api.example" },
      "Variables": { lines: "", example: "NAME=value", hint: "Only for previews, as in a .env file." },
    },
    run: (data, shared, outbound, variables) => changeSource(app, {
      previews: {
        dataFrom: data || undefined, shared: words(shared), outbound: words(outbound),
        variables: parseVariables(variables),
      },
    }),
  };
}
