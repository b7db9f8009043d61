import { Actor, Earnings, Frame, get, MeshChange, openSession, session, Status } from "./api";
import { Actors } from "./actors";
import { Chat } from "./chat";
import { Consensus } from "./consensus";
import { el, svg, text } from "./dom";
import { Earnings as EarningsPage } from "./earnings";
import { Journal } from "./journal";
import { Live } from "./live";
import { Machines } from "./machines";
import { Members } from "./members";
import { Mesh } from "./mesh";
import { Overview } from "./overview";
import { Files } from "./files";
import { Query } from "./query";
import { Services } from "./services";
import { Shards } from "./shards";

interface Page { root: HTMLElement; load(): Promise<void> }

class App {
  private readonly overview = new Overview();
  private readonly actors = new Actors();
  private readonly mesh = new Mesh();
  private readonly journal = new Journal();
  private readonly consensus = new Consensus();
  private readonly earnings = new EarningsPage();
  private readonly members = new Members();
  private readonly shards = new Shards();
  private readonly machines = new Machines();
  private readonly name = el("b");
  private readonly phase = el("span", { class: "pill" });
  private readonly note = el("div", { class: "note", role: "status" });
  private readonly health = el("div", { class: "health", role: "status" });
  private readonly page = el("div", {});
  private readonly nav = el("nav");
  private readonly links = new Map<string, { link: HTMLElement; page: Page }>();
  /** Why the last load failed; the next refresh tries again. */
  private fault = "";
  /** Under way: a node that is slow is not asked again and again meanwhile. */
  private loads = 0;

  constructor(root: HTMLElement) {
    const theme = el("button", { type: "button", title: "dark or light", "aria-label": "dark or light" }, "◐");
    theme.addEventListener("click", () => {
      const dark = getComputedStyle(document.documentElement).colorScheme.includes("dark");
      document.documentElement.dataset.theme = dark ? "light" : "dark";
      localStorage.setItem("quil-theme", dark ? "light" : "dark");
      this.overview.redraw();
      this.earnings.redraw();
    });
    const logo = svg("svg", { viewBox: "0 0 32 32", class: "logo" }, svg("path", {
      d: "M8 24 24 8M8 24c0-9 6-15 16-16-1 10-7 16-16 16Z", fill: "none", stroke: "currentColor",
      "stroke-width": "2.4", "stroke-linejoin": "round",
    }));
    root.append(el("header", {}, logo, el("span", { class: "brand" }, "QuilActors"), this.nav,
      this.name, this.phase, theme), this.note, this.health, this.page);
    this.addLink("/", "Overview", this.overview);
    this.addLink("/consensus", "Consensus", this.consensus);
    this.addLink("/earnings", "Earnings", this.earnings);
    this.addLink("/members", "Members", this.members);
    this.addLink("/shards", "Shards", this.shards);
    this.addLink("/files", "Files", new Files());
    this.addLink("/chat", "Chat", new Chat());
    this.addLink("/query", "Query", new Query());
    this.addLink("/services", "Services", new Services());
    this.addLink("/mesh", "Mesh", this.mesh);
    this.addLink("/actors", "Actors", this.actors);
    this.addLink("/journal", "Journal", this.journal);
    addEventListener("popstate", () => this.show());
  }

  async start(): Promise<void> {
    // An address with a token that is given to this tab does not load the page anew, and another tab may be let in.
    while (!await this.hasSession())
      await new Promise(resolve => setTimeout(resolve, 2000));
    this.tell("");
    if (session.hasCluster)
      this.addLink("/machines", "Machines", this.machines);
    this.show();
    const live = new Live(connected => connected ? this.tell("") : void this.hasSession(), () => void this.load());
    live.on<Status>("overview", status => this.onStatus(status));
    live.on<Frame>("frame", frame => {
      this.overview.addFrames([frame]);
      void this.consensus.load().catch(() => undefined);
    });
    live.on<Earnings>("earning", earnings => this.overview.onEarnings(earnings));
    live.on("peer", () => void this.overview.loadPeers().catch(() => undefined));
    live.on<Actor>("actor", tree => this.actors.onTree(tree));
    live.on<MeshChange>("mesh", change => this.mesh.onChange(change));
    live.open();
    await this.load();
    setInterval(() => void this.refresh(), 5000);
  }

  /** Says why when there is none: the node is gone, or this browser was not let in. */
  private async hasSession(): Promise<boolean> {
    try {
      const isOpen = await openSession();
      if (!isOpen)
        this.tell("This page needs a new address, each is good for one browser: `quil dashboard` prints one.");
      return isOpen;
    } catch {
      this.tell("No connection to the node; trying again.");
      return false;
    }
  }

  /** What has no events of its own. */
  private async refresh(): Promise<void> {
    if (document.visibilityState !== "visible")
      return;
    // A machine that stands by answers for the machines, and for nothing else.
    void this.machines.load().catch(() => undefined);
    if (this.fault !== "" && this.loads === 0)
      await this.load();
    if (this.note.textContent !== "")
      return;
    const parts = [
      this.overview.loadPeers(), this.overview.loadObjects(), this.overview.loadCoins(),
      this.actors.loadLetters(), this.mesh.load(),
      this.journal.load(), this.consensus.load(), this.earnings.load(), this.members.load(), this.shards.load(),
    ];
    await Promise.all(parts).catch(() => undefined);
  }

  private async load(): Promise<void> {
    this.loads++;
    const status = get<Status>("status").then(status => this.onStatus(status));
    const parts = await Promise.allSettled([status, this.overview.load(), this.actors.load(), this.mesh.load()]);
    this.loads--;
    const failure: Error | undefined = parts.find(part => part.status === "rejected")?.reason;
    // What is said of the connection or of the session is not replaced.
    if (this.note.textContent === "" || this.note.textContent === this.fault)
      this.tell(failure?.message ?? "");
    this.fault = failure?.message ?? "";
  }

  private onStatus(status: Status): void {
    text(this.name, status.name);
    document.title = `${status.name} · QuilActors`;
    const ready = status.health?.ready ?? true;
    const misleads = !ready && ["Following", "Leading"].includes(status.phase);
    text(this.phase, misleads ? "Not ready" : status.phase);
    this.phase.className = `pill ${misleads ? "degraded" : status.phase.toLowerCase()}`;
    text(this.health, (status.health?.issues ?? [])
      .map(issue => `${issue.isFault ? "Not ready" : "Warning"}: ${issue.message}; ${issue.fix}`).join("\n"));
    this.health.classList.toggle("fault", !ready);
    this.phase.title = status.phaseReason;
    this.overview.onStatus(status);
    this.mesh.self = status.name;
  }

  private addLink(path: string, title: string, page: Page): void {
    const link = el("a", { href: path }, title);
    link.addEventListener("click", event => {
      event.preventDefault();
      history.pushState(null, "", path);
      this.show();
    });
    this.links.set(path, { link, page });
    this.nav.append(link);
  }

  private tell(message: string): void {
    text(this.note, message);
  }

  private show(): void {
    const here = this.links.has(location.pathname) ? location.pathname : "/";
    const shown = this.links.get(here)!.page;
    this.page.replaceChildren(shown.root);
    for (const [path, { link }] of this.links)
      link.className = path === here ? "here" : "";
    if (shown === this.overview)
      this.overview.redraw();
    else
      void shown.load().catch(() => undefined);
  }
}

const theme = localStorage.getItem("quil-theme");
if (theme !== null)
  document.documentElement.dataset.theme = theme;
void new App(document.getElementById("app")!).start();
