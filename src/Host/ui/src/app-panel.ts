import { get, may, post } from "./api";
import { AppActor, AppDetail, AppNode, AppVersion, Paged, totals } from "./app-api";
import { AppControls } from "./app-controls";
import { jobsOf } from "./app-jobs";
import { AppLog } from "./app-log";
import { DatabaseCard, instancesOf } from "./app-processes";
import { portsOf, schedulesOf, servicesOf } from "./app-stacks";
import { AppUsage } from "./app-usage";
import { card, el, stat, table } from "./dom";
import { bytes, duration, group, time } from "./format";
import { call, Listing, ServiceCard } from "./service-card";

interface DeadLetter {
  Body: string; Attributes: { SentTimestamp: string }; MessageAttributes?: Record<string, { StringValue?: string }>;
}

type ListName = "instances" | "services" | "ports" | "schedules" | "versions" | "actors" | "letters" | "jobs";

const previewChars = 200;

/** The cards that describe one app. */
export class AppPanel {
  private readonly stats = ["live version", "calls", "errors", "mean call time", "dead letters"].map(stat);
  private readonly nodes = table(["node", "state", "version", "running", "calls", "errors"], "No node has reported.");
  private readonly settings = table(["setting", "value"], "");
  private readonly triggers = table(["kind", "source", "state"], "No triggers.");
  private readonly log: AppLog;
  private readonly usage: AppUsage;
  private readonly database = new DatabaseCard("Database");
  private readonly volume = new DatabaseCard("Volume");
  private readonly lists: Record<ListName, ServiceCard<unknown>>;
  private readonly controls: ServiceCard<unknown>[];
  readonly root: HTMLElement;
  private detail?: AppDetail;

  constructor(readonly name: string, private readonly reload: () => void) {
    this.log = new AppLog(name);
    this.usage = new AppUsage(name);
    const detail = () => this.detail!;
    const { instances, services, ports, schedules, versions, actors, letters, jobs } = this.lists = {
      instances: new ServiceCard(instancesOf(name, detail, reload)),
      services: new ServiceCard(servicesOf(name, detail, reload)),
      ports: new ServiceCard(portsOf(detail)), schedules: new ServiceCard(schedulesOf(detail)),
      versions: new ServiceCard(this.versions()), actors: new ServiceCard(actorsOf(name)),
      letters: new ServiceCard(this.deadLetters()), jobs: new ServiceCard(jobsOf(name)),
    };
    [instances, services, ports, schedules, letters, jobs].forEach(one => one.root.classList.add("wide"));
    this.controls = new AppControls(name, detail, reload).cards;
    const optional = [instances, services, ports, schedules, this.database, this.volume].map(one => one.root);
    optional.forEach(one => one.hidden = true);
    this.root = el("div", { class: "app-panel" },
      card(name, "app-summary", el("div", { class: "stats" }, ...this.stats.map(one => one.root)),
        el("p", { class: "dim" }, "Each node counts calls from its last start.")),
      card("Nodes", "", this.nodes.root), this.usage.root, ...optional, this.log.root, versions.root,
      card("Settings", "app-settings", this.settings.root), card("Triggers", "", this.triggers.root),
      actors.root, letters.root, jobs.root);
    this.log.root.after(...this.controls.map(one => one.root));
  }

  /** The log and the plots are loaded independently, because they need no quorum. */
  async load(): Promise<void> {
    await Promise.all([this.log.load(), this.usage.load(), this.loadDetail()]);
  }

  private async loadDetail(): Promise<void> {
    this.show(await get<AppDetail>(`apps/${this.name}`));
    for (const list of [...Object.values(this.lists), ...this.controls]) {
      if (this.root.isConnected && !list.root.hidden)
        await list.load();
    }
  }

  private show(detail: AppDetail): void {
    const { calls, errors, seconds } = totals(detail.app);
    const mean = calls === 0 ? "–" : `${(1000 * seconds / calls).toFixed(1)} ms`;
    [group(detail.app.version), group(calls), group(errors), mean, group(detail.deadLetters)]
      .forEach((value, at) => this.stats[at].set(value));
    this.nodes.rows(detail.app.nodes.map(nodeRow));
    this.triggers.rows(detail.settings.triggers.map(trigger => [trigger.kind, within(trigger.source, trigger.prefix),
      trigger.isDisabled || detail.app.isDisabled ? "paused" : "active"]));
    const [before, after] = [this.detail, detail].map(one => JSON.stringify([one?.settings, one?.secrets]));
    if (before !== after)
      this.settings.rows(settingRows(detail));
    this.selectCards(detail);
    this.detail = detail;
  }

  /** A process app has instances and perhaps a database or a volume, but neither actors nor jobs. */
  private selectCards(detail: AppDetail): void {
    const { settings, database, volume } = detail;
    const { instances, services, ports, schedules, actors, letters, jobs } = this.lists;
    const isProcess = settings.process !== undefined;
    instances.root.hidden = !isProcess;
    services.root.hidden = !detail.instances?.services;
    ports.root.hidden = !detail.ports;
    schedules.root.hidden = !detail.schedules;
    actors.root.hidden = jobs.root.hidden = isProcess || !may("all");
    letters.root.hidden = !may("all");
    letters.root.classList.toggle("wide", !isProcess);
    this.database.show(volume ? undefined : database);
    this.volume.show(volume);
  }

  private versions(): Listing<AppVersion & { isLive: boolean }> {
    return {
      title: "Versions", columns: ["version", "deployed", "by"], empty: "No versions.",
      from: async () => [
        this.detail!.versions.map(one => ({ ...one, isLive: one.version === this.detail!.app.version })), undefined,
      ],
      cells: one => [one.isLive ? el("b", {}, `${one.version} (live)`) : one.version, time(one.deployed), one.user],
      acts: ({ version, isLive }) => isLive ? [] : [{
        name: "make live", needs: "deploy", warning: "this version's code, site and settings go live on all nodes",
        run: () => post(`apps/${this.name}/rollback?version=${version}`).then(this.reload),
      }],
    };
  }

  private deadLetters(): Listing<DeadLetter> {
    return {
      title: "Oldest dead letters", columns: ["sent", "cause", "message"], empty: "No dead letters.",
      from: async () => {
        const { deadLetters, deadLetterQueue: QueueUrl } = this.detail!;
        const input = { QueueUrl, MaxNumberOfMessages: 10, MessageAttributeNames: ["All"] };
        const peeked = deadLetters === 0 ? {} : await call<{ Messages?: DeadLetter[] }>("sqs/PeekMessages", input);
        return [peeked.Messages ?? [], undefined];
      },
      cells: ({ Body, Attributes, MessageAttributes }) => [
        time(new Date(Number(Attributes.SentTimestamp)).toISOString()), MessageAttributes?.ERROR_MESSAGE?.StringValue,
        Body.length > previewChars ? `${Body.slice(0, previewChars)}…` : Body,
      ],
      acts: letter => [{ name: "show", run: async () => JSON.stringify(letter, null, 2) }],
    };
  }
}

function actorsOf(app: string): Listing<AppActor> {
  return {
    title: "Actors", columns: ["class", "id", "keys", "size", "alarm"], empty: "No actor has stored state.",
    from: async after => {
      const query = after ? `?after=${encodeURIComponent(String(after))}` : "";
      const page = await get<Paged<AppActor>>(`apps/${app}/actors${query}`);
      return [page.items, page.next];
    },
    cells: one => [one.class, one.id, group(one.keys), bytes(one.bytes), one.alarm && time(one.alarm)],
    acts: () => [],
  };
}

function nodeRow({ node, state, version, running, calls, errors }: AppNode): (string | Node)[] {
  const failures = Object.entries(errors).map(([outcome, count]) => `${group(count)} ${outcome}`).join(", ");
  return [node, el("span", { class: state === "current" ? "" : "warn" }, state),
    ...version === undefined ? ["–", "–", "–", "–"]
      : [group(version), group(running), group(calls), failures ? el("span", { class: "error" }, failures) : "0"]];
}

function settingRows({ settings, secrets, instances }: AppDetail): (string | undefined)[][] {
  const { fuel, memoryBytes, seconds } = settings.limits;
  const { process } = settings;
  return [
    ["engine", settings.engine],
    ...process ? [
      ...Object.entries(process.commands), ["needs", process.requirements.join(", ")], ["health", process.health],
      ["sleeps after", process.idleSeconds ? duration(process.idleSeconds) : ""],
      ["memory", `${bytes(memoryBytes)} per ${instances?.services ? "service" : "instance"}`],
    ] : [],
    ["main", settings.main], ["site", settings.site], ["hosts", settings.hosts.join(", ")],
    ["routes", settings.routes.join(", ")], ["outbound", settings.outbound.join(", ")],
    ["limits", settings.main && `${group(fuel)} fuel, ${bytes(memoryBytes)}, ${seconds} s`],
    ["receipts", settings.hasReceipts ? "on" : ""],
    ...settings.bindings.map(one =>
      [`env.${one.name}`, `${one.kind} ${within(one.target, one.prefix)}${one.canWrite ? ", writable" : ""}`]),
    ...Object.entries(settings.vars).map(([name, value]) => [`env.${name}`, JSON.stringify(value)]),
    ...secrets.map(name => [`env.${name}`, "secret"]),
  ].filter(([, value]) => value);
}

function within(name: string, prefix: string): string {
  return prefix === "" ? name : `${name}/${prefix}`;
}
