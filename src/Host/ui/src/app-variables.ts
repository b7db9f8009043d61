import { Action, Field, FieldOptions, when } from "./action";
import { may, post, send } from "./api";
import { Build } from "./app-api";
import { Setting, settingRows } from "./app-setting-rows";
import { pathOfBuild, TabProps } from "./app-state";
import { useGet } from "./data";
import { buttons } from "./dialogs";
import { all, card, Child, el, note, placeholder, View } from "./dom";
import { parseVariables } from "./env-file";
import { badge, callout, emptyState, section } from "./widgets";

interface Variable {
  name: string; kind: "listed" | "build-only" | "app-only" | "separate" | "generated"; forApp: boolean;
  forBuilds: boolean; isPending?: boolean; needsBuild?: boolean; overriddenBy?: string; isRemoved?: boolean;
  value?: string;
}

/** `build` is the one to repeat, so that the changes take effect. */
interface Variables { items: Variable[]; needsBuild: boolean; build?: number }

/** The variables of one app. */
interface List extends Variables { app: string; isDeployed: boolean }

interface Entry { value?: string; forBuilds?: boolean; isPlain?: boolean }

interface Change { set?: Record<string, Entry>; remove?: string[] }

const onlyForApp = "With this token, only the running app gets the change. Builds keep their values.";

export const variablesField: FieldOptions =
  { lines: "", example: "API_KEY=value", hint: "One NAME=value in each line, as in a .env file." };

export const forBuildsField = (isChecked: boolean): Field => ({
  isChecked, hint: "Frameworks such as Vite need that. Every dependency's install script can then read the values.",
});

export function entriesOf(lines: string, forBuilds?: boolean, isPlain?: boolean): Record<string, Entry> {
  return Object.fromEntries(
    Object.entries(parseVariables(lines)).map(([name, value]) => [name, { value, forBuilds, isPlain }]));
}

export async function changeVariables(app: string, change: Change, isDeferred: boolean): Promise<unknown> {
  const result = await post(`apps/${app}/variables`, { ...change, isDeferred });
  // The notes of a deferred change advise a command, where the page has a button.
  return isDeferred ? undefined : result;
}

/** The one list of an app's variables. A secret is never shown, unless the network has generated it. */
export function VariablesTab({ name: app, state }: TabProps): View {
  const variables = useGet<Variables>(`apps/${app}/variables`).value;
  if (!state || !variables)
    return card("Variables", "", placeholder());
  const list = { ...variables, app, isDeployed: state.detail !== undefined };
  const inFiles = Object.entries(state.detail?.settings.vars ?? {});
  return all(list.isDeployed && pendingNote(list),
    section("Variables", buttons(when(list.isDeployed || may("manage"), adding(list))), list.items.length === 0
      ? emptyState("No variables", "They override the project's files, and their values are not shown again.")
      : settingRows(list.items.map(one => rowOf(one, list)))),
    inFiles.length > 0 && card("From app.conf", "", note("The live version has these from the project's files."),
      settingRows(inFiles.map(([name, value]) => ({ name, value: el("code", {}, JSON.stringify(value)) })))));
}

function pendingNote(list: List): Child {
  const { items, needsBuild, build } = list;
  return (needsBuild || items.some(one => one.isPending)) && callout("warn", [
    el("b", {}, needsBuild ? "These changes need a build. " : "These changes wait for the next deploy. "),
    build === undefined ? "Push or deploy the app again." : "The live version does not have them all yet.",
  ], buttons(when(build !== undefined, { name: "Rebuild now", isPrimary: true, run: () => rebuild(list) })));
}

function rowOf(variable: Variable, list: List): Setting {
  const { name, kind, forApp, forBuilds, isRemoved, overriddenBy } = variable;
  const waits = variable.needsBuild ? "Needs a build" : variable.isPending && "With the next deploy";
  const hints = {
    "listed": undefined, "app-only": undefined, "generated": undefined,
    "build-only": "It fills builds and Compose references, but does not reach the app's environment.",
    "separate": "Builds and the app have different values. A new value replaces both.",
  };
  return {
    name, acts: isRemoved ? [] : actsOf(variable, list),
    hint: overriddenBy ? `Overridden by ${overriddenBy}.` : hints[kind],
    value: el("div", { class: "badges" }, variable.value !== undefined && el("code", {}, variable.value || '""'),
      isRemoved ? badge("Removed") : kind === "generated" ? badge("Generated")
        : badge(forApp && forBuilds ? "App and builds" : forBuilds || !forApp ? "Builds only" : "App only"),
      overriddenBy && badge("Overridden", "warn"), list.isDeployed && waits && badge(waits, "warn")),
  };
}

function actsOf(variable: Variable, list: List): Action[] {
  return changesOf(variable, list).map(act => ({ needs: "manage", ...act }));
}

function changesOf({ name, kind, forApp, forBuilds, overriddenBy, value: shown }: Variable, list: List): Action[] {
  const [path, apply] = [`apps/${list.app}`, applyField(list)];
  if (!may("manage")) {
    return when(forApp && kind !== "generated" && list.isDeployed, {
      name: "Delete", title: `Delete ${name}`, needs: "deploy", warning: "The app restarts without it.",
      run: () => send("DELETE", `${path}/secrets/${name}`),
    });
  }
  if (kind === "generated") {
    const run = async () => (await post<{ value: string }>(`${path}/variables/${name}/reveal`)).value;
    return [{ name: "Reveal", title: name, run }];
  }
  const isAdmin = may("all");
  return [...when(isAdmin && (kind === "build-only" || (overriddenBy && kind === "app-only")), {
    name: "Use everywhere", title: `Use ${name} everywhere`, submit: "Save", fields: apply,
    help: "It keeps its value, overrides the project's files, and reaches the app's environment.",
    run: choice => save(list, { set: { [name]: {} } }, choice),
  }), {
    name: "Edit", title: `Edit ${name}`, submit: "Save", done: `${name} is saved.`,
    fields: isAdmin ? {
      "New value": { lines: shown ?? "", hint: "Leave it empty to keep the present value." },
      "Builds can read it": forBuildsField(forBuilds), ...apply,
    } : { "New value": { lines: shown ?? "", isRequired: true, hint: onlyForApp }, ...apply },
    run: (text, ...rest) => {
      const value = text.replace(/\n$/, "") || undefined;
      const isPlain = value !== undefined && shown !== undefined ? true : undefined;
      const isRead = isAdmin ? rest.shift() !== "" : undefined;
      return save(list, { set: { [name]: { value, forBuilds: isRead, isPlain } } }, rest[0]);
    },
  }, ...when(isAdmin || forApp, {
    name: "Delete", title: `Delete ${name}`, warning: "Its value cannot be recovered.", fields: apply,
    done: `${name} is deleted.`, run: choice => save(list, { remove: [name] }, choice),
  })];
}

function adding(list: List): Action {
  const act = { name: "Add variables", submit: "Save", isPrimary: true, done: "The variables are saved." };
  const fields = {
    "Variables": { ...variablesField, isRequired: true },
    "Replace what exists": { isChecked: false, hint: "The present values cannot be recovered." },
  };
  const checked = (lines: string, replaces: string) => {
    const taken = list.items.filter(one => !one.isRemoved && Object.hasOwn(parseVariables(lines), one.name));
    if (taken.length > 0 && !replaces)
      throw new Error(`The app has ${taken.map(one => one.name).join(", ")}. Tick "Replace what exists" to go on.`);
    return lines;
  };
  return may("manage") ? {
    ...act, needs: "manage", help: may("all") ? undefined : onlyForApp,
    fields: {
      ...fields, ...may("all") && { "Builds can read them": forBuildsField(false) },
      "They are no secrets": { isChecked: false, hint: "Their values are then shown in this list." },
      ...applyField(list),
    },
    run: async (lines, replaces, ...rest) => {
      const [isRead, isPlain, choice] = may("all") ? rest : ["", ...rest];
      const set = entriesOf(checked(lines, replaces), isRead ? true : undefined, isPlain ? true : undefined);
      return save(list, { set }, choice);
    },
  } : {
    ...act, fields, needs: "deploy", help: "The app restarts with them.",
    run: async (lines, replaces) =>
      post(`apps/${list.app}/secrets`, { values: parseVariables(checked(lines, replaces)) }),
  };
}

async function save(list: List, change: Change, apply?: string): Promise<unknown> {
  const result = await changeVariables(list.app, change, apply !== "restart");
  return apply === "rebuild" ? rebuild(list) : result;
}

async function rebuild({ app, build }: List): Promise<unknown> {
  return { goTo: pathOfBuild(await post<Build>(`apps/${app}/builds/${build}/repeat`)) };
}

function applyField({ build, isDeployed }: List): Record<string, Field> {
  const anew: Record<string, string> = build === undefined || !may("all") ? {} : { "Now, with a new build": "rebuild" };
  return !isDeployed ? {}
    : { Apply: { choices: { "Now, with a restart": "restart", ...anew, "With the next deploy": "later" } } };
}
