import "./overview.css";
import { describe, Earnings, get, may, Members, Status } from "./api";
import { App, Paged, totals } from "./app-api";
import { wayLinks } from "./app-new";
import { stateLabel } from "./app-processes";
import { card, el, note, number, placeholder, table, withCode } from "./dom";
import { group, quil } from "./format";
import { StorageStatus } from "./storage";
import {
  appsVerdict, BackupStatus, backupVerdict, dataVerdict, isTroubled, recoveryVerdict, stateOfApp, Verdict,
} from "./verdicts";
import { section } from "./widgets";

const appsShown = 10;

/** Whether apps are up and data is safe, the last backup, earnings, and what needs attention. */
export class Overview {
  private readonly answers = {
    apps: new Answer("Apps", "/apps"), data: new Answer("Data", "/storage"),
    recovery: new Answer("Last backup", "/storage"),
    earned: new Answer("Earned by this node, QUIL", "/earnings"),
  };
  private readonly attention = el("div", {}, placeholder());
  private readonly appRows = table(["app", "state", "version", "calls", "errors", "address"], "");
  private readonly newApp = el("a", { class: "button", href: "/new" }, "New app");
  private readonly appList = section("Your apps", [this.newApp], this.appRows.root);
  private readonly firstApp = card("Deploy your first app", "wide first-app");
  readonly root = el("main", { class: "overview" }, ...Object.values(this.answers).map(answer => answer.root),
    this.firstApp, card("Needs attention", "wide attention", this.attention), this.appList);
  private health: Status["health"];
  private troubled: App[] = [];

  constructor() {
    this.firstApp.hidden = true;
    this.firstApp.append(wayLinks(), el("p", { class: "dim" }, ...withCode(
      "From a terminal, `quil app deploy FOLDER --public` deploys a project, and `quil env` prints the keys of S3.")));
    this.appList.classList.add("wide");
  }

  /** Each answer appears by itself, because some requests wait or fail while there is no majority. */
  async load(): Promise<void> {
    const [status, apps] = [get<Status>("status"), get<Paged<App>>("apps")];
    const storage = get<StorageStatus>("storage/status");
    const members = get<Members>("members").then(all => all.items.filter(one => one.state === "Active").length);
    await Promise.all([
      this.answers.apps.show(apps.then(appsVerdict)),
      this.answers.data.show(Promise.all([status, members, storage]).then(all => dataVerdict(...all))),
      this.answers.recovery.show(get<BackupStatus>("backups/status")
        .then(backups => backupVerdict(backups) ?? storage.then(recoveryVerdict))),
      this.answers.earned.show(get<Earnings>("earnings").then(earningsVerdict)),
      apps.then(page => this.showApps(page.items)),
      status.then(({ health }) => this.health = health).then(() => this.showAttention()),
    ]);
  }

  private showAttention(): void {
    if (this.health === undefined)
      return;
    const rows = [
      ...this.health.issues.toSorted((a, b) => Number(b.isFault) - Number(a.isFault))
        .map(issue => problem(issue.isFault, issue.message, ...withCode(issue.fix))),
      ...this.troubled.map(app => problem(true, `the app ${app.name} is ${stateOfApp(app)}`,
        el("a", { href: `/apps/${app.name}/logs` }, "Open its logs"))),
    ];
    this.attention.replaceChildren(...rows.length > 0 ? rows : [note("Nothing. This node passes its health checks.")]);
  }

  private showApps(apps: App[]): void {
    this.appList.hidden = apps.length === 0;
    this.firstApp.hidden = apps.length > 0 || !may("all");
    this.newApp.hidden = !may("all");
    const shown = apps.toSorted((a, b) => Number(isTroubled(b)) - Number(isTroubled(a))).slice(0, appsShown);
    this.troubled = shown.filter(isTroubled);
    this.showAttention();
    this.appRows.rows(shown.map(app => {
      const { calls, errors } = totals(app);
      return [
        el("a", { href: `/apps/${app.name}` }, app.name), stateLabel(stateOfApp(app)),
        app.version, group(calls), el("span", { class: errors > 0 ? "error" : "" }, group(errors)),
        app.url && el("a", { href: app.url, target: "_blank", rel: "noopener noreferrer" }, app.url),
      ];
    }));
  }
}

/** A card with one verdict, which links to the page that has the details. */
class Answer {
  private readonly headline = el("a", { class: "headline" }, "–");
  private readonly detail = el("p", { class: "dim" }, placeholder());
  readonly root: HTMLElement;

  constructor(title: string, path: string) {
    this.headline.href = path;
    this.root = card(title, "answer", this.headline, this.detail);
  }

  async show(pending: Promise<Verdict>): Promise<void> {
    const verdict = await pending.catch(error => ({ tone: "warn", headline: "Unknown", detail: describe(error) }));
    this.headline.className = `headline ${verdict.tone}`;
    number(this.headline, verdict.headline);
    this.detail.replaceChildren(...withCode(verdict.detail));
  }
}

function earningsVerdict({ pending, totalUnits, hourUnits, confirmedUnits }: Earnings): Verdict {
  return pending ? { tone: "plain", headline: "–", detail: "The journal is being read." } : {
    tone: "plain", headline: quil(totalUnits),
    detail: `${quil(hourUnits)} in the last hour; ${quil(confirmedUnits)} is final.`,
  };
}

function problem(isFault: boolean, message: string, ...fix: (string | Node)[]): HTMLElement {
  return el("p", { class: "problem" }, el("b", { class: isFault ? "error" : "warn" }, isFault ? "Fault" : "Warning"),
    el("span", {}, ...withCode(message), el("br"), el("span", { class: "dim" }, ...fix)));
}
