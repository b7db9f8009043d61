import "./apps.css";
import { get, may, onlyApps, post } from "./api";
import { App, Paged, totals } from "./app-api";
import { diskCard } from "./app-disk";
import { jobsOf } from "./app-jobs";
import { AppPanel } from "./app-panel";
import { formationText, stateLabel } from "./app-processes";
import { findApp, latestBuilds, newApp } from "./app-source";
import { el } from "./dom";
import { group } from "./format";
import { Action, ServiceCard } from "./service-card";

/** The list of apps, the details of the one that the URL selects, and the jobs of commands. */
export class Apps {
  private readonly list = new ServiceCard<App & { isSelected: boolean }>({
    title: "Apps", empty: "No apps yet. Create one here, or with: quil app new hello && quil app deploy hello",
    columns: ["app", "state", "version", "nodes", "instances", "calls", "errors", "address"],
    add: newApp,
    from: async cursor => {
      const page = await listApps(cursor);
      this.select(page.items.map(app => app.name));
      return [page.items.map(app => ({ ...app, isSelected: app.name === this.panel?.name })), page.next];
    },
    cells: app => {
      const { nodes, calls, errors } = totals(app);
      return [
        this.nameButton(app.name, app.isSelected), stateOf(app), app.version, nodes,
        app.formation ? formationText(app.formation) : "–", group(calls),
        el("span", { class: errors > 0 ? "error" : "" }, group(errors)),
        app.url && el("a", { href: app.url, target: "_blank", rel: "noopener noreferrer" }, app.url),
      ];
    },
    acts: app => app.formation && !app.isDisabled ? [restartOf(app), switchOf(app)] : [switchOf(app)],
  });
  private readonly commands = new ServiceCard(jobsOf());
  private readonly builds = new ServiceCard(latestBuilds());
  private readonly disk = diskCard();
  readonly root = el(
    "main", { class: "services apps" }, this.list.root, this.builds.root, this.commands.root, this.disk.root);
  readonly pollMilliseconds = 3000;
  private panel?: AppPanel;

  constructor(private readonly reload: () => void) {}

  async load(): Promise<void> {
    await this.list.load();
    const others = [this.builds, this.commands, this.disk];
    others.forEach(one => one.root.hidden = !may("read"));
    await Promise.all([this.panel?.load(), ...others.filter(one => !one.root.hidden).map(one => one.load())]);
  }

  /** Falls back to the first app if the URL names none of these. */
  private select(names: string[]): void {
    const name = names.find(one => one === new URLSearchParams(location.search).get("app")) ?? names.at(0);
    if (name === this.panel?.name)
      return;
    this.panel?.root.remove();
    this.panel = name === undefined ? undefined : new AppPanel(name, this.reload);
    if (this.panel)
      this.list.root.after(this.panel.root);
  }

  private nameButton(name: string, isSelected: boolean): HTMLElement {
    const button = el("button", { type: "button", class: "link", "aria-pressed": String(isSelected) }, name);
    button.addEventListener("click", () => {
      history.pushState(null, "", `/apps?app=${name}`);
      this.select([name]);
      this.reload();
    });
    return button;
  }
}

async function listApps(cursor: unknown): Promise<Paged<App>> {
  const own = onlyApps();
  return own ? { items: (await Promise.all(own.map(findApp))).flatMap(found => found?.app ?? []) }
    : get(cursor ? `apps?cursor=${encodeURIComponent(String(cursor))}` : "apps");
}

function stateOf(app: App): HTMLElement {
  return app.isDisabled ? stateLabel("disabled")
    : stateLabel(app.formation?.state ?? "running", app.hasPassword ? "password" : app.isPublic ? "public" : "private");
}

function restartOf({ name }: App): Action {
  return { name: "restart", warning: "all its instances are replaced", run: () => post(`apps/${name}/restart`) };
}

function switchOf({ name, isDisabled }: App): Action {
  return isDisabled
    ? { name: "enable", run: () => post(`apps/${name}/enable`) }
    : { name: "disable", warning: "its requests fail and its triggers pause", run: () => post(`apps/${name}/disable`) };
}
