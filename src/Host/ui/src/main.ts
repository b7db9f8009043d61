import { Actor, Earnings, Frame, get, MeshChange, onlyApps, openSession, session, signOut, Status } from "./api";
import { Actors } from "./actors";
import { Apps } from "./apps";
import { Chat } from "./chat";
import { Consensus } from "./consensus";
import { el, svg, text } from "./dom";
import { Earnings as EarningsPage } from "./earnings";
import { Events } from "./events";
import { Journal } from "./journal";
import { Live } from "./live";
import { Machines } from "./machines";
import { Market } from "./market";
import { Members } from "./members";
import { Menu, pageOf } from "./menu";
import { Mesh } from "./mesh";
import { NodePage } from "./node";
import { Overview } from "./overview";
import { PageView } from "./page-view";
import { Files } from "./files";
import { Query } from "./query";
import { Services } from "./services";
import { Shards } from "./shards";
import { signInPage } from "./sign-in";
import { Storage } from "./storage";
import { Validators } from "./validators";

class App {
  private readonly node = new NodePage();
  private readonly actors = new Actors();
  private readonly mesh = new Mesh();
  private readonly consensus = new Consensus();
  private readonly earnings = new EarningsPage();
  private readonly name = el("b");
  private readonly phase = el("span", { class: "pill" });
  private readonly note = el("div", { class: "note", role: "status" });
  private readonly health = el("div", { class: "health", role: "status" });
  private readonly view = new PageView();
  private readonly menu = new Menu();
  private readonly signIn = signInPage();
  private readonly signOut = el("button", { type: "button", class: "sign-out", hidden: "" }, "sign out");
  private statusRetry?: number;

  constructor(root: HTMLElement) {
    const theme = el("button", { type: "button", title: "switch theme", "aria-label": "switch theme" }, "◐");
    theme.addEventListener("click", () => {
      const dark = getComputedStyle(document.documentElement).colorScheme.includes("dark");
      document.documentElement.dataset.theme = dark ? "light" : "dark";
      localStorage.setItem("quil-theme", dark ? "light" : "dark");
      this.node.redraw();
      this.earnings.redraw();
    });
    this.signOut.addEventListener("click", () => void signOut());
    const logo = svg("svg", { viewBox: "0 0 32 32", class: "logo" }, svg("path", {
      d: "M8 24 24 8M8 24c0-9 6-15 16-16-1 10-7 16-16 16Z", fill: "none", stroke: "currentColor",
      "stroke-width": "2.4", "stroke-linejoin": "round",
    }));
    root.append(el("header", {}, logo, el("span", { class: "brand" }, "QuilActors"), this.name, this.phase,
      this.signOut, theme),
      this.menu.root, el("div", {}, this.note, this.health, this.view.root));
    this.menu.add("", "/", "Overview", new Overview());
    this.menu.add("Build", "/apps", "Apps", new Apps(() => this.view.update()));
    this.menu.add("Build", "/files", "Files", new Files());
    this.menu.add("Build", "/services", "Services", new Services());
    this.menu.add("Build", "/query", "Query", new Query());
    this.menu.add("Build", "/chat", "Chat", new Chat());
    this.menu.add("Operate", "/members", "Members", new Members());
    this.menu.add("Operate", "/events", "Events", new Events());
    this.menu.add("Operate", "/storage", "Storage", new Storage());
    this.menu.add("Operate", "/shards", "Shards", new Shards());
    this.menu.add("Earn", "/earnings", "Earnings", this.earnings);
    this.menu.add("Earn", "/market", "Market", new Market());
    this.menu.add("Earn", "/validators", "Validators", new Validators());
    this.menu.add("Inspect", "/node", "Node", this.node);
    this.menu.add("Inspect", "/consensus", "Consensus", this.consensus);
    this.menu.add("Inspect", "/mesh", "Mesh", this.mesh);
    this.menu.add("Inspect", "/actors", "Actors", this.actors);
    this.menu.add("Inspect", "/journal", "Journal", new Journal());
  }

  async start(): Promise<void> {
    // Poll: pasting a URL with a token does not reload the page, and another tab may sign in.
    while (!await this.hasSession())
      await new Promise(resolve => setTimeout(resolve, 2000));
    this.showNote("");
    addEventListener("unauthorized", () => void this.hasSession());
    addEventListener("popstate", () => this.show());
    if (onlyApps()) {
      if (pageOf(location.pathname) !== "/apps")
        history.replaceState(null, "", "/apps");
      this.menu.root.replaceChildren();
      this.show();
      return;
    }
    if (session.hasCluster)
      this.menu.add("Operate", "/machines", "Machines", new Machines());
    const live = new Live(connected => connected ? this.showNote("") : void this.hasSession(), () => {
      void this.loadStatus();
      this.view.reload();
    });
    live.on<Status>("overview", status => this.onStatus(status));
    live.on<Frame>("frame", frame => {
      this.node.addFrames([frame]);
      this.view.refresh(this.consensus);
    });
    live.on<Earnings>("earning", earnings => this.node.onEarnings(earnings));
    live.on("peer", () => void this.node.loadPeers().catch(() => undefined));
    live.on<Actor>("actor", tree => this.actors.onTree(tree));
    live.on<MeshChange>("mesh", change => {
      this.mesh.onChange(change);
      this.view.refresh(this.mesh);
    });
    await live.open();
    this.show();
    await this.loadStatus();
  }

  /** Opens the session, or shows why it cannot: the node is unreachable or the browser is not signed in. */
  private async hasSession(): Promise<boolean> {
    try {
      const isOpen = await openSession();
      if (!isOpen)
        this.showNote("You are not signed in. Enter a token, or open the link that `quil dashboard` prints.");
      this.signOut.hidden = !isOpen;
      if (isOpen)
        this.signIn.remove();
      else if (!this.signIn.isConnected)
        this.view.root.before(this.signIn);
      return isOpen;
    } catch {
      this.showNote("No connection to the node; trying again.");
      return false;
    }
  }

  /** Fetches the status for the header, retrying until it succeeds. Events keep it current afterwards. */
  private async loadStatus(): Promise<void> {
    try {
      this.onStatus(await get<Status>("status"));
    } catch {
      clearTimeout(this.statusRetry);
      this.statusRetry = setTimeout(() => void this.loadStatus(), 5000);
    }
  }

  private onStatus(status: Status): void {
    text(this.name, status.name);
    this.showTitle();
    const ready = status.health?.ready ?? true;
    const misleads = !ready && ["Following", "Leading"].includes(status.phase);
    text(this.phase, misleads ? "Not ready" : status.phase);
    this.phase.className = `pill ${misleads ? "degraded" : status.phase.toLowerCase()}`;
    text(this.health, (status.health?.issues ?? [])
      .map(issue => `${issue.isFault ? "Not ready" : "Warning"}: ${issue.message}; ${issue.fix}`).join("\n"));
    this.health.classList.toggle("fault", !ready);
    this.phase.title = status.phaseReason;
    this.node.onStatus(status);
    this.mesh.self = status.name;
  }

  private showNote(message: string): void {
    text(this.note, message);
  }

  private show(): void {
    this.view.show(this.menu.select());
    this.showTitle();
  }

  /** The browser's history lists an app's tab by this. */
  private showTitle(): void {
    const [, top, ...parts] = location.pathname.split("/");
    const place = top === "apps" && parts.join(" ");
    document.title = [place, this.name.textContent, "QuilActors"].filter(Boolean).join(" · ");
  }
}

const theme = localStorage.getItem("quil-theme");
if (theme !== null)
  document.documentElement.dataset.theme = theme;
// The second click of a double click would repeat an action, or answer the question that the first one has raised.
document.addEventListener("click", event => {
  if (event.detail > 1 && (event.target as Element).closest("button")) {
    event.preventDefault();
    event.stopPropagation();
  }
}, { capture: true });
void new App(document.getElementById("app")!).start();
