import { get, Items, may, post, send } from "./api";
import { AppDetail } from "./app-api";
import { buildsOf } from "./app-builds";
import { Setting, settingsCard, sourceOf } from "./app-source";
import { parseVariables } from "./env-file";
import { time } from "./format";
import { Action, Listing, ServiceCard } from "./service-card";

interface Domain { host: string; isAdded: boolean; record: string; certificate: string }
interface Restored { undoPosition?: number; problem?: string; wasDamaged: boolean }

const confirmation = "type the app's name";

/** The cards that change an app: its builds, variables, domains, source and data. */
export class AppControls {
  readonly cards: ServiceCard<unknown>[];
  private readonly path: string;
  private undoPosition?: number;

  constructor(
    private readonly app: string, private readonly detail: () => AppDetail, private readonly reload: () => void) {
    this.path = `apps/${app}`;
    const ofAdmins = [sourceOf(app), settingsCard("Access and data", async () => [this.password(), ...this.data()])];
    const listings: Listing<unknown>[] = [buildsOf(app), this.secrets(), this.domains(), ...may("all") ? ofAdmins : []];
    this.cards = listings.map(listing => new ServiceCard(listing));
    this.cards[0].root.classList.add("wide");
    this.cards.slice(3).forEach(one => one.root.classList.add("app-settings"));
  }

  private secrets(): Listing<string> {
    return {
      title: "Variables", columns: ["name"], empty: "No variables. Their values are never shown again.",
      from: async () => [this.detail().secrets, undefined],
      cells: name => [name],
      add: {
        name: "set variables", submit: "save and restart", needs: "deploy",
        fields: { "lines of NAME=value": { lines: "" } },
        run: all => post(`${this.path}/secrets`, { values: parseVariables(all) }).then(this.reload),
      },
      acts: name => [{
        name: "delete", needs: "deploy", warning: "the app restarts without it",
        run: () => send("DELETE", `${this.path}/secrets/${name}`).then(this.reload),
      }],
    };
  }

  private domains(): Listing<Domain> {
    const change = (method: string, host: string) =>
      send(method, `${this.path}/domains/${encodeURIComponent(host)}`).then(this.reload);
    return {
      title: "Domains", columns: ["domain", "DNS record", "certificate"], empty: "No domains of its own.",
      from: async () => [await this.findDomains(), undefined],
      cells: one => [one.host, one.record, one.certificate],
      add: { name: "add a domain", fields: { domain: "" }, run: host => change("PUT", host) },
      acts: ({ host, isAdded }) => !isAdded ? []
        : [{ name: "delete", warning: "it no longer leads to the app", run: () => change("DELETE", host) }],
    };
  }

  private async findDomains(): Promise<Domain[]> {
    const { app: { url, domains = [] }, settings } = this.detail();
    const hosts = [...new Set([...settings.hosts, ...domains])];
    const target = new URL(url ?? "http://app.localhost").hostname;
    // A node without a CA has no such list.
    const known = hosts.length === 0 || !may("read") ? undefined
      : await get<Items<{ host: string; state: string; error?: string }>>("certificates").catch(() => undefined);
    return hosts.map(host => {
      const found = known?.items.find(one => one.host === host);
      const record = target.endsWith(".localhost") || target === host ? "A, to each server" : `CNAME ${target}`;
      return { host, isAdded: domains.includes(host), record, certificate: found?.error ?? found?.state ?? "–" };
    });
  }

  private password(): Setting {
    const { hasPassword, isPublic } = this.detail().app;
    const path = `${this.path}/password`;
    const acts: Action[] = [{
      name: "new password", warning: "every visitor needs the new password",
      run: async () => `${(await post<{ password: string }>(path)).password}\nAny user name works. Copy it now.`,
    }, {
      name: "no password", warning: `the app becomes ${isPublic ? "public" : "private"}`,
      run: () => send("DELETE", path).then(this.reload),
    }];
    const value = hasPassword ? "need the password" : isPublic ? "anyone" : "must sign requests";
    return { name: "visitors", value, acts: hasPassword ? acts : acts.slice(0, 1) };
  }

  private data(): Setting[] {
    const data = this.detail().volume ?? this.detail().database;
    const restore: Action = {
      name: "restore", warning: "the app restarts on its data of that time",
      fields: { "local time": { time: true }, [confirmation]: "" },
      run: (at, name) => this.confirmed(name, () => this.restore(new Date(at).toISOString())),
    };
    const undo: Action = {
      name: "undo the restore", warning: "the app restarts on its data from just before the restore",
      run: () => this.restore(`position:${this.undoPosition}`),
    };
    const remove: Action = {
      name: "remove", warning: "its versions, variables, builds and previews are deleted",
      fields: { "its data": ["keep", "delete"], [confirmation]: "" },
      run: (fate, name) =>
        this.confirmed(name, () => send("DELETE", `${this.path}?withData=${fate === "delete"}`).then(this.reload)),
    };
    const acts = this.undoPosition === undefined ? [restore] : [restore, undo];
    return [
      { name: "data", value: data && `restorable since ${time(data.earliest)}`, acts },
      { name: "app", value: this.app, acts: [remove] },
    ];
  }

  private confirmed<T>(typed: string, act: () => Promise<T>): Promise<T> {
    return typed === this.app ? act() : Promise.reject(new Error(`type ${this.app} to confirm`));
  }

  private async restore(at: string): Promise<string> {
    const kind = this.detail().volume ? "volume" : "database";
    const result = await post<Restored>(`${this.path}/${kind}/restore?at=${encodeURIComponent(at)}`);
    this.undoPosition = result.wasDamaged ? undefined : result.undoPosition;
    return `The data is restored. ${result.problem ?? ""}`;
  }
}
