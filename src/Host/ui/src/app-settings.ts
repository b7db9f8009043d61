import { Action } from "./action";
import { get, Items, may, post, send } from "./api";
import { AppDetail } from "./app-api";
import { within } from "./app-processes";
import { confirmed, nameField, Setting, settingRows, words } from "./app-setting-rows";
import { previewRows, sourceRows } from "./app-source";
import { AppContext, AppState, findApp, Tab } from "./app-state";
import { card, Child, el, note } from "./dom";
import { bytes, duration, group } from "./format";
import { copyable, emptyState, section, Slot } from "./widgets";

interface Certificate { host: string; state: string; error?: string }

/** Access, domains, source and previews of an app, and its removal. */
export class SettingsTab implements Tab {
  private readonly cards = new Slot("stack", card("Settings", "", new Slot().root));
  readonly root = this.cards.root;
  private readonly path: string;
  private state?: AppState;
  private certificates: Certificate[] = [];

  constructor(private readonly context: AppContext) {
    this.path = `apps/${context.name}`;
  }

  async show(state: AppState): Promise<void> {
    this.state = state;
    this.draw();
    if (!state.detail || hostsOf(state.detail).length === 0 || !may("read"))
      return;
    // A node without a CA has no such list.
    this.certificates = (await get<Items<Certificate>>("certificates").catch(() => undefined))?.items ?? [];
    this.draw();
  }

  private draw(): void {
    const { detail, source, deploys } = this.state!;
    const { name, dialogs } = this.context;
    const rows = (title: string, all: Setting[]) => card(title, "", settingRows(dialogs, all));
    const app = detail && { ...detail.app, nodes: undefined, formation: undefined };
    const isOwn = source !== undefined && !source.previewOf;
    this.cards.draw([app, detail?.settings, source, this.certificates, deploys.length === 0], () => [
      detail && rows("Access", this.accessRows(detail, !source?.previewOf)),
      detail && this.domainCard(detail),
      isOwn && rows("Source", sourceRows(this.context, source)),
      isOwn && detail && rows("Previews", previewRows(name, source)),
      detail && rows("Live version", versionRows(detail)),
      source && rows("Danger zone", detail ? this.dangerRows(detail) : [this.discardRow()]),
      !detail && !source && card("Settings", "", emptyState("No settings yet", "They appear with the first deploy.")),
    ]);
  }

  private accessRows({ app, settings: { outbound } }: AppDetail, canChange: boolean): Setting[] {
    const change = (body: object) => post(`${this.path}/access`, body);
    const opening: Action = app.isPublic ? {
      name: "Make private", help: "Only signed requests, and visitors with its password, will reach the app.",
      done: "The app is private.", run: () => change({ isPublic: false }),
    } : {
      name: "Make public", done: "The app is public.", run: () => change({ isPublic: true }),
      help: app.hasPassword ? "Visitors need its password until you remove that." : "Anyone will reach the app.",
    };
    const isOpen = outbound.includes("*");
    const reaching: Action = {
      name: "Change", title: "Change outbound access", submit: "Save", done: "Outbound access is changed.",
      help: "The app restarts with it, and later deploys keep it.",
      fields: {
        "Outbound access": {
          choices: { "Everything that the servers allow": "*", "Only these origins": "", "Nothing": "none" },
          value: isOpen ? "*" : outbound.length === 0 ? "none" : "",
        },
        "Origins": { lines: isOpen ? "" : outbound.join("\n"), example: "https://api.example\ntcp://db.example:5432" },
      },
      run: async (choice, origins) => {
        if (choice === "" && words(origins).length === 0)
          throw new Error("Name at least one origin.");
        if (choice !== "" && words(origins).some(one => !outbound.includes(one)))
          throw new Error("To use these origins, choose \"Only these origins\".");
        return change({ outbound: choice === "" ? words(origins) : [choice] });
      },
    };
    return [{
      name: "Public", value: app.isPublic ? "Yes" : "No", acts: canChange ? [opening] : [],
      hint: app.hasPassword ? "Visitors need the password in either case."
        : app.isPublic ? "Anyone can open the app." : "Requests must be signed, so a browser cannot open the app.",
    }, {
      name: "Password", value: app.hasPassword ? "Visitors need it" : "None", acts: this.passwordActs(app),
    }, {
      name: "Outbound access", acts: canChange ? [reaching] : [],
      value: isOpen ? "Everything that the servers allow" : outbound.join(", ") || "Nothing",
    }];
  }

  private passwordActs({ hasPassword, isPublic }: AppDetail["app"]): Action[] {
    const path = `${this.path}/password`;
    const acts: Action[] = [{
      name: "New password", help: "Every visitor will need the new password.",
      run: async () => el("div", {}, note("Copy it now, because it is not shown again. Any user name works."),
        copyable((await post<{ password: string }>(path)).password, "the password")),
    }, {
      name: "Remove", title: "Remove the password", warning: `The app becomes ${isPublic ? "public" : "private"}.`,
      run: () => send("DELETE", path),
    }];
    return hasPassword ? acts : acts.slice(0, 1);
  }

  private domainCard(detail: AppDetail): Child {
    const { dialogs } = this.context;
    const change = (method: string, host: string) => send(method, `${this.path}/domains/${encodeURIComponent(host)}`);
    const target = new URL(detail.app.url ?? "http://app.localhost").hostname;
    const add: Action = {
      name: "Add a domain", fields: { Domain: { isRequired: true, example: "www.shop.example" } },
      run: typed => change("PUT", hostIn(typed)),
    };
    const rows = hostsOf(detail).map((host): Setting => {
      const found = this.certificates.find(one => one.host === host);
      const isDirect = target.endsWith(".localhost") || target === host;
      return {
        name: host, value: `DNS record: ${isDirect ? "A, to each server" : `CNAME ${target}`}`,
        hint: found && `Certificate: ${found.error ?? found.state}`,
        acts: !detail.app.domains?.includes(host) ? [] : [{
          name: "Remove", title: `Remove ${host}`, warning: "It will no longer lead to the app.",
          run: () => change("DELETE", host),
        }],
      };
    });
    return section("Domains", dialogs.buttons([add]),
      rows.length > 0 ? settingRows(dialogs, rows) : note("No domains of its own."));
  }

  private dangerRows({ app }: AppDetail): Setting[] {
    const { name, go } = this.context;
    const [paused, deleted] =
      ["Its requests fail, and its triggers pause.", "Its versions, variables, builds and previews are deleted."];
    return [{
      name: "Stop serving", hint: app.isDisabled ? undefined : `${paused} You can enable it again.`,
      acts: [{ name: "Disable", warning: paused, run: () => post(`${this.path}/disable`) }],
    }, {
      name: "The app", hint: deleted,
      acts: [{
        name: "Remove", title: `Remove ${name}`, warning: deleted,
        fields: { "Delete its data too": { isChecked: false }, ...nameField(name) },
        run: (withData, typed) => confirmed(name, typed,
          () => send("DELETE", `${this.path}?withData=${withData !== ""}`).then(() => go("/apps"))),
      }],
    }];
  }

  private discardRow(): Setting {
    const { name, go } = this.context;
    const warning = "The builds, variables and settings under this name are deleted.";
    return {
      name: "The draft", hint: warning,
      acts: [{
        name: "Discard", title: `Discard ${name}`, warning,
        run: async () => {
          if (await findApp(name))
            throw new Error("The app has been deployed meanwhile.");
          await send("DELETE", this.path);
          go("/apps");
        },
      }],
    };
  }
}

const hostsOf = ({ app, settings }: AppDetail) => [...new Set([...settings.hosts, ...app.domains ?? []])];

/** The browser drops the rest of a URL, and encodes an international name. */
function hostIn(typed: string): string {
  const url = URL.parse(typed.includes("://") ? typed : `https://${typed}`);
  return url?.hostname || typed;
}

function versionRows({ settings, instances }: AppDetail): Setting[] {
  const { process, limits: { fuel, memoryBytes, seconds } } = settings;
  const rows: [string, Child][] = [
    ["Engine", settings.engine],
    ...Object.entries(process?.commands ?? {}).map(([type, line]): [string, Child] =>
      [`Command ${type}`, el("code", {}, line)]),
    ["Needs", process?.requirements.join(", ")], ["Health check", process?.health],
    ["Sleeps after", process?.idleSeconds ? duration(process.idleSeconds) : ""],
    ["Memory", process && `${bytes(memoryBytes)} per ${instances?.services ? "service" : "instance"}`],
    ["Main", settings.main], ["Site", settings.site], ["Routes", settings.routes.join(", ")],
    ["Limits", settings.main && `${group(fuel)} fuel, ${bytes(memoryBytes)}, ${seconds} s`],
    ["Receipts", settings.hasReceipts ? "On" : ""],
    ...settings.bindings.map((one): [string, Child] =>
      [`env.${one.name}`, `${one.kind} ${within(one.target, one.prefix)}${one.canWrite ? ", writable" : ""}`]),
  ];
  return rows.map(([name, value]) => ({ name, value }));
}
