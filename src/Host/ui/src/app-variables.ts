import { Action, Field } from "./action";
import { ApiError, get, may, post, send } from "./api";
import { Build } from "./app-api";
import { Setting, settingRows } from "./app-setting-rows";
import { changeSource } from "./app-source";
import { AppContext, AppState, findApp, pathOfBuild, Tab } from "./app-state";
import { card, Child, el, note } from "./dom";
import { parseVariables } from "./env-file";
import { badge, callout, emptyState, section, Slot } from "./widgets";

interface Variable {
  name: string; kind: "listed" | "build-only" | "app-only" | "separate" | "generated"; forApp: boolean;
  forBuilds: boolean; isPending?: boolean; needsBuild?: boolean; overriddenBy?: string; isRemoved?: boolean;
}

/** `build` is the one to repeat, so that the changes take effect. */
interface Variables { items: Variable[]; needsBuild: boolean; build?: number }

interface Change { set?: Record<string, { value?: string; forBuilds?: boolean }>; remove?: string[] }

/** The chain level from which an app has one list. */
const listLevel = 8;

export const variablesField: Field =
  { lines: "", example: "API_KEY=value", hint: "One NAME=value in each line, as in a .env file." };

export const forBuildsField = (isChecked: boolean): Field => ({
  isChecked, hint: "Frameworks such as Vite need that. Every dependency's install script can then read the values.",
});

export function entriesOf(lines: string, forBuilds?: boolean): NonNullable<Change["set"]> {
  return Object.fromEntries(Object.entries(parseVariables(lines)).map(([name, value]) => [name, { value, forBuilds }]));
}

const isRefusal = (error: unknown): error is ApiError => error instanceof ApiError && error.status === 400;

function earlierLists(secrets: string[], ofBuilds: string[]): Variables {
  const items = [...new Set([...secrets, ...ofBuilds])].toSorted().map((name): Variable => {
    const [forApp, forBuilds] = [secrets.includes(name), ofBuilds.includes(name)];
    return { name, forApp, forBuilds, kind: !forApp ? "build-only" : forBuilds ? "separate" : "app-only" };
  });
  return { items, needsBuild: false };
}

export async function changeVariables(app: string, change: Change, isDeferred: boolean): Promise<unknown> {
  try {
    const result = await post(`apps/${app}/variables`, { ...change, isDeferred });
    // The notes of a deferred change advise a command, where the page has a button.
    return isDeferred ? undefined : result;
  } catch (error) {
    if (!isRefusal(error) || (await get<{ level: number }>("upgrade")).level >= listLevel)
      throw error;
    return changeEarlierLists(app, change, isDeferred, error);
  }
}

/** Until an upgrade is finished, an app has its secrets and, apart from them, the variables of its builds. */
async function changeEarlierLists(
  app: string, { set = {}, remove = [] }: Change, isDeferred: boolean, refusal: ApiError): Promise<unknown> {
  const [entries, detail] = [Object.entries(set), await findApp(app)];
  if (entries.some(([, one]) => one.value === undefined || (isDeferred && !one.forBuilds)))
    throw refusal;
  const forBuilds = entries.filter(([, one]) => one.forBuilds).map(([name, one]) => [name, one.value]);
  await changeSource(app, { variables: Object.fromEntries([...forBuilds, ...remove.map(name => [name, null])]) });
  for (const name of remove.filter(one => detail?.secrets.includes(one)))
    await send("DELETE", `apps/${app}/secrets/${name}`);
  const values = Object.fromEntries(entries.map(([name, one]) => [name, one.value]));
  return entries.length === 0 ? undefined : !isDeferred ? post(`apps/${app}/secrets`, { values })
    : { notes: ["Until you run `quil upgrade finish`, these values reach only builds and Compose references."] };
}

/** The one list of an app's variables. Their values are never shown, unless the network has generated them. */
export class VariablesTab implements Tab {
  private readonly cards = new Slot("stack", card("Variables", "", new Slot().root));
  readonly root = this.cards.root;
  private readonly path: string;
  private requested = 0;
  private applied = 0;

  constructor(private readonly context: AppContext) {
    this.path = `apps/${context.name}`;
  }

  async show({ detail, source }: AppState): Promise<void> {
    const request = ++this.requested;
    const earlier = earlierLists(detail?.secrets ?? [], source?.variables ?? []);
    // A leader of an earlier release refuses the request.
    const list = !may("all") ? earlier : await get<Variables>(`${this.path}/variables`)
      .catch(error => isRefusal(error) ? earlier : Promise.reject(error));
    if (request < this.applied)
      return;
    this.applied = request;
    const [isDeployed, inFiles] = [detail !== undefined, Object.entries(detail?.settings.vars ?? {})];
    const { dialogs } = this.context;
    this.cards.draw([list, isDeployed, inFiles], () => [
      isDeployed && this.pendingNote(list),
      section("Variables", dialogs.buttons(isDeployed || may("all") ? [this.adding(list, isDeployed)] : []),
        list.items.length === 0
          ? emptyState("No variables", "They override the project's files, and their values are not shown again.")
          : settingRows(dialogs, list.items.map(one => this.rowOf(one, list, isDeployed)))),
      inFiles.length > 0 && card("From app.conf", "", note("The live version has these from the project's files."),
        settingRows(dialogs, inFiles.map(([name, value]) => ({ name, value: el("code", {}, JSON.stringify(value)) })))),
    ]);
  }

  private pendingNote({ items, needsBuild, build }: Variables): Child {
    if (!needsBuild && !items.some(one => one.isPending))
      return undefined;
    const rebuild: Action = { name: "Rebuild now", isPrimary: true, run: () => this.rebuild(build!) };
    return callout("warn", [
      el("b", {}, needsBuild ? "These changes need a build. " : "These changes wait for the next deploy. "),
      build === undefined ? "Push or deploy the app again." : "The live version does not have them all yet.",
    ], ...this.context.dialogs.buttons(build === undefined ? [] : [rebuild]));
  }

  private rowOf(variable: Variable, list: Variables, isDeployed: boolean): Setting {
    const { name, kind, forApp, forBuilds, isRemoved, overriddenBy } = variable;
    const waits = isDeployed && (variable.needsBuild ? "Needs a build" : variable.isPending && "With the next deploy");
    const hints = {
      "listed": undefined, "app-only": undefined, "generated": undefined,
      "build-only": "It fills builds and Compose references, but does not reach the app's environment.",
      "separate": "Builds and the app have different values. A new value replaces both.",
    };
    return {
      name, acts: isRemoved ? [] : this.actsOf(variable, list, isDeployed),
      hint: overriddenBy ? `Overridden by ${overriddenBy}.` : hints[kind],
      value: el("div", { class: "badges" },
        isRemoved ? badge("Removed") : kind === "generated" ? badge("Generated")
          : badge(forApp && forBuilds ? "App and builds" : forBuilds || !forApp ? "Builds only" : "App only"),
        overriddenBy && badge("Overridden", "warn"), waits && badge(waits, "warn")),
    };
  }

  private actsOf({ name, kind, forBuilds, overriddenBy }: Variable, list: Variables, isDeployed: boolean): Action[] {
    if (!may("all")) {
      return [{
        name: "Delete", title: `Delete ${name}`, needs: "deploy", warning: "The app restarts without it.",
        run: () => send("DELETE", `${this.path}/secrets/${name}`),
      }];
    }
    if (kind === "generated") {
      const run = async () => (await post<{ value: string }>(`${this.path}/variables/${name}/reveal`)).value;
      return [{ name: "Reveal", title: name, run }];
    }
    const when = whenField(list, isDeployed);
    const adopting: Action = {
      name: "Use everywhere", title: `Use ${name} everywhere`, submit: "Save", fields: when,
      help: "It keeps its value, overrides the project's files, and reaches the app's environment.",
      run: choice => this.save({ set: { [name]: {} } }, choice, list),
    };
    return [...kind === "build-only" || (overriddenBy && kind === "app-only") ? [adopting] : [], {
      name: "Edit", title: `Edit ${name}`, submit: "Save", done: `${name} is saved.`,
      fields: {
        "New value": { lines: "", hint: "Leave it empty to keep the present value." },
        "Builds can read it": forBuildsField(forBuilds), ...when,
      },
      run: (value, isRead, choice) => this.save(
        { set: { [name]: { value: value.replace(/\n$/, "") || undefined, forBuilds: isRead !== "" } } }, choice, list),
    }, {
      name: "Delete", title: `Delete ${name}`, warning: "Its value cannot be recovered.", fields: when,
      done: `${name} is deleted.`, run: choice => this.save({ remove: [name] }, choice, list),
    }];
  }

  private adding(list: Variables, isDeployed: boolean): Action {
    const act = { name: "Add variables", submit: "Save", isPrimary: true, done: "The variables are saved." };
    const lines = { Variables: { ...variablesField as object, isRequired: true } };
    return may("all") ? {
      ...act, fields: { ...lines, "Builds can read them": forBuildsField(false), ...whenField(list, isDeployed) },
      run: async (all, isRead, choice) => this.save({ set: entriesOf(all, isRead ? true : undefined) }, choice, list),
    } : {
      ...act, fields: lines, needs: "deploy", help: "The app restarts with them.",
      run: async all => post(`${this.path}/secrets`, { values: parseVariables(all) }),
    };
  }

  private async save(change: Change, when: string | undefined, { build }: Variables): Promise<unknown> {
    const result = await changeVariables(this.context.name, change, when !== "restart");
    return when === "rebuild" ? this.rebuild(build!) : result;
  }

  private async rebuild(build: number): Promise<void> {
    this.context.go(pathOfBuild(await post<Build>(`${this.path}/builds/${build}/repeat`)));
  }
}

function whenField({ build }: Variables, isDeployed: boolean): Record<string, Field> {
  const rebuild: Record<string, string> = build === undefined ? {} : { "Now, with a new build": "rebuild" };
  return !isDeployed ? {}
    : { Apply: { choices: { "Now, with a restart": "restart", ...rebuild, "With the next deploy": "later" } } };
}
