import { Action } from "./action";
import { get, Items, may, post, send } from "./api";
import { AppDetail } from "./app-api";
import { deletingData, keptDataText, undeleting } from "./app-data";
import { linkCard } from "./app-links";
import { outageRows } from "./app-outages";
import { within } from "./app-processes";
import { confirmed, nameField, Setting, settingRows, words } from "./app-setting-rows";
import { previewRows, sourceRows } from "./app-source";
import { AppState, findApp, TabProps } from "./app-state";
import { useData } from "./data";
import { buttons } from "./dialogs";
import { all, card, Child, el, note, placeholder, View } from "./dom";
import { bytes, duration, group } from "./format";
import { copyable, emptyState, section } from "./widgets";

interface Certificate { host: string; state: string; error?: string }

const rowsCard = (title: string, rows: Setting[]) => card(title, "", settingRows(rows));

/** Access, domains, source and previews of an app, and its removal. */
export function SettingsTab({ name, state }: TabProps): View {
  const { detail, source } = state ?? {};
  // A node without a CA has no such list.
  const certificates = useData(detail !== undefined && hostsOf(detail).length > 0 && may("read") && "certificates",
    () => get<Items<Certificate>>("certificates").catch(() => undefined)).value?.items ?? [];
  if (!state)
    return card("Settings", "", placeholder());
  const isOwn = source !== undefined && !source.previewOf;
  return all(
    detail && rowsCard("Access", accessRows(detail, !source?.previewOf)), detail && domainCard(detail, certificates),
    detail?.settings.process && !source?.previewOf && linkCard(detail),
    detail && rowsCard("Outages", outageRows(detail.app)),
    isOwn && rowsCard("Source", sourceRows(name, source)),
    isOwn && detail && rowsCard("Previews", previewRows(name, source)),
    detail && rowsCard("Live version", versionRows(detail)),
    source && rowsCard("Danger zone", detail ? dangerRows(state, detail) : [discardRow(state)]),
    !detail && !source && card("Settings", "", emptyState("No settings yet", "They appear with the first deploy.")));
}

function accessRows({ app, settings: { outbound } }: AppDetail, canChange: boolean): Setting[] {
  const change = (body: object) => post(`apps/${app.name}/access`, body);
  const opening: Action = app.isPublic ? {
    name: "Make private", help: "Only signed requests, and visitors with its password, will reach the app.",
    done: "The app is private.", run: () => change({ isPublic: false }),
  } : {
    name: "Make public", done: "The app is public.", run: () => change({ isPublic: true }),
    warning: app.hasPassword ? "Visitors need its password until you remove that." : "Anyone will reach the app.",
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
    name: "Password", value: app.hasPassword ? "Visitors need it" : "None", acts: passwordActs(app),
  }, {
    name: "Outbound access", acts: canChange ? [reaching] : [],
    value: isOpen ? "Everything that the servers allow" : outbound.join(", ") || "Nothing",
  }];
}

function passwordActs({ name, hasPassword, isPublic }: AppDetail["app"]): Action[] {
  const path = `apps/${name}/password`;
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

function domainCard(detail: AppDetail, certificates: Certificate[]): Child {
  const change = (method: "PUT" | "DELETE", host: string, query = "") =>
    send(method, `apps/${detail.app.name}/domains/${encodeURIComponent(host)}${query}`);
  const target = new URL(detail.app.url ?? "http://app.localhost").hostname;
  const add: Action = {
    name: "Add a domain",
    fields: {
      "Domain": { isRequired: true, example: "www.shop.example", hint: "`*.shop.example` covers all names below it." },
      "Redirect to": { hint: "A host name or a URL. Leave it empty to serve the app." },
    },
    run: (typed, to) => change("PUT", hostIn(typed), to && `?redirectTo=${encodeURIComponent(to)}`),
  };
  const rows = hostsOf(detail).map((host): Setting => {
    const found = certificates.find(one => one.host === host);
    const isDirect = target.endsWith(".localhost") || target === host;
    const redirect = detail.app.redirects?.[host];
    const certificate = host.startsWith("*.") ? "HTTPS needs a wildcard certificate of your own."
      : found && `Certificate: ${found.error ?? found.state}`;
    return {
      name: host, value: `DNS record: ${isDirect ? "A, to each server" : `CNAME ${target}`}`,
      hint: [redirect && `Redirects to ${redirect}.`, certificate].filter(Boolean).join(" "),
      acts: !detail.app.domains?.includes(host) ? [] : [{
        name: "Remove", title: `Remove ${host}`, warning: "It will no longer lead to the app.",
        run: () => change("DELETE", host),
      }],
    };
  });
  return section("Domains", buttons([add]),
    rows.length > 0 ? settingRows(rows) : note("No domains of its own."));
}

function dangerRows({ name, store }: AppState, { app }: AppDetail): Setting[] {
  const [paused, deleted] =
    ["Its requests fail, and its triggers pause.", "Its versions, variables, builds and previews are deleted."];
  const hint = store
    ? `${undeleting} Otherwise its ${store.kind} is kept under this name, where you can download or delete it.`
    : "This is required if its actors have state.";
  return [{
    name: "Stop serving", hint: app.isDisabled ? undefined : `${paused} You can enable it again.`,
    acts: [{ name: "Disable", warning: paused, done: "The app is disabled.", run: () => post(`apps/${name}/disable`) }],
  }, {
    name: "The app", hint: deleted,
    acts: [{
      name: "Remove", title: `Remove ${name}`, warning: deleted, done: `${name} is removed.`,
      fields: { "Delete its data too": { isChecked: false, hint }, ...nameField(name) },
      run: (withData, typed) => confirmed(name, typed, async () => {
        await send("DELETE", `apps/${name}?withData=${withData !== ""}`);
        return { goTo: "/apps", notes: store && !withData ? [`Its ${store.kind} is kept.`] : [] };
      }),
    }],
  }];
}

function discardRow({ name, store }: AppState): Setting {
  if (store)
    return { name: "The kept data", hint: keptDataText(store), acts: [deletingData(name)] };
  const warning = "The builds, variables and settings under this name are deleted.";
  return {
    name: "The draft", hint: warning,
    acts: [{
      name: "Discard", title: `Discard ${name}`, warning, done: `${name} is discarded.`,
      run: async () => {
        if (await findApp(name))
          throw new Error("The app has been deployed meanwhile.");
        await send("DELETE", `apps/${name}`);
        return { goTo: "/apps" };
      },
    }],
  };
}

const hostsOf = ({ app, settings }: AppDetail) => [...new Set([...settings.hosts, ...app.domains ?? []])];

/** The browser drops the rest of a URL, and encodes an international name. */
function hostIn(typed: string): string {
  const url = URL.parse(typed.includes("://") ? typed : `https://${typed}`);
  return url?.hostname.replace(/^%2a/i, "*") || typed;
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
    ["Affinity", settings.affinity && `By ${settings.affinity}`], ["Compression", settings.isUncompressed ? "Off" : ""],
    ["Receipts", settings.hasReceipts ? "On" : ""],
    ...settings.bindings.map((one): [string, Child] =>
      [`env.${one.name}`, `${one.kind} ${within(one.target, one.prefix)}${one.canWrite ? ", writable" : ""}`]),
  ];
  return rows.map(([name, value]) => ({ name, value }));
}
