import { Balance, Bucket, Earnings, EarningEntry, Frame, get, Items, Peer, Status, Storage,
  StoredObject } from "./api";
import { FrameChart } from "./chart";
import { amount, card, el, number, placeholder, stat, svg, table, text } from "./dom";
import { bytes, duration, group, quil, score, seconds1, short, shortPeer, time, who } from "./format";

const framesShown = 120;
/** The API writes its formula with seven decimals; amounts are shown with four. */
const extraDecimals = /(?<=\.\d{4})\d+/g;
const circle = 2 * Math.PI * 52;

/** Frame height, VDF, peers and earnings. Every number is a field of the API. */
export class NodePage {
  readonly root = el("main", { class: "node-page" });
  private readonly height = el("div", { class: "huge" }, "–");
  private readonly heightNote = el("p", { class: "dim" }, placeholder());
  private readonly finalNote = el("p", { class: "dim" }, "");
  private readonly ring = svg("circle", {
    cx: "60", cy: "60", r: "52", class: "ring", "stroke-dasharray": String(circle), "stroke-dashoffset": String(circle),
  });
  private readonly ringText = svg("text", { x: "60", y: "58", class: "ring-big" }, "–");
  private readonly ringNote = svg("text", { x: "60", y: "78", class: "ring-small" }, "");
  private readonly vdfState = el("p", {}, "");
  private readonly vdfLeft = stat("time left");
  private readonly vdfRate = stat("squarings per second");
  private readonly vdfSize = stat("squarings per frame");
  private readonly total = el("div", { class: "huge money" }, "–");
  private readonly formula = el("p", { class: "formula" }, "");
  private readonly terms = el("div", { class: "terms" });
  private readonly now = stat("newest frame");
  private readonly hour = stat("last hour");
  private readonly confirmed = stat("confirmed");
  private readonly reverted = stat("reverted, 10 min");
  private readonly coins = stat("coins");
  private readonly claimable = stat("to claim");
  private readonly peerCount = el("div", { class: "huge" }, "–");
  private readonly peers = table(["peer", "direction", "round trip", "agent"], "No peers are connected.");
  private readonly facts = {
    made: stat("frames made here"), followed: stat("frames received"), behind: stat("frames behind"),
    master: stat("master pulse"), shards: stat("shards"), objects: stat("objects"), accepted: stat("proofs accepted"),
    missed: stat("proofs missed"), memory: stat("memory"), uptime: stat("uptime"),
  };
  private readonly storage = {
    stored: stat("stored here"), live: stat("live"), free: stat("free on the disk"), journal: stat("journal"),
  };
  private readonly frameRows = table(["frame", "time", "made by", "interval", "proofs", "requests", "QUIL",
    "state", "selector"], "No frames yet.");
  private readonly objectRows = table(["bucket", "key", "size", "blocks", "modified"],
    "Nothing is stored yet. Upload with any S3 client, or `quil fs mb` and `quil fs cp`.");
  private readonly spacing = new FrameChart(
    { label: "spacing", unit: " ms", color: "--blue", empty: "No frames yet." });
  private readonly rewards = new FrameChart(
    { label: "earned", unit: "", color: "--accent", empty: "No recent earnings.", bars: true });
  private frames: Frame[] = [];
  private entries = new Map<number, number>();
  private status?: Status;
  private statusAt = 0;

  constructor() {
    const clock = svg("svg", { viewBox: "0 0 120 120", class: "clock", role: "img" },
      svg("title", {}, "progress of the delay function"),
      svg("circle", { cx: "60", cy: "60", r: "52", class: "ring-back" }), this.ring, this.ringText, this.ringNote);
    this.root.append(
      card("Frame", "frame", this.height, this.heightNote, this.finalNote),
      card("Delay function (VDF)", "vdf", el("div", { class: "row" }, clock,
        el("div", { class: "column" }, this.vdfState, this.vdfLeft.root, this.vdfRate.root, this.vdfSize.root))),
      card("Earned, QUIL", "earned", this.total, this.formula, el("div", { class: "stats" },
        this.now.root, this.hour.root, this.confirmed.root, this.reverted.root, this.coins.root,
        this.claimable.root), this.terms),
      card("Peers", "peers", this.peerCount, this.peers.root),
      card("Node", "facts", el("div", { class: "stats" }, ...Object.values(this.facts).map(fact => fact.root))),
      card("Time between frames", "chart1", this.spacing.root),
      card("Earned per frame, QUIL", "chart2", this.rewards.root),
      card("Newest frames", "frames", this.frameRows.root),
      card("Objects", "objects",
        el("div", { class: "stats" }, ...Object.values(this.storage).map(fact => fact.root)), this.objectRows.root));
    requestAnimationFrame(() => this.animate());
  }

  async load(): Promise<void> {
    await Promise.all([this.loadChain(), this.refresh()]);
  }

  async refresh(): Promise<void> {
    await Promise.all([this.loadPeers(), this.loadObjects(), this.loadCoins()]);
  }

  private async loadChain(): Promise<void> {
    const before = new Set(this.frames);
    const [frames, earnings, history] = await Promise.all([
      get<Items<Frame>>(`frames?count=${framesShown}`), get<Earnings>("earnings"),
      get<Items<EarningEntry>>("earnings/history?since=10m"),
    ]);
    // Keep the frames that arrived as events while the requests were in flight.
    const last = frames.items.at(-1)?.number ?? -1;
    const newer = this.frames.filter(frame => !before.has(frame) && frame.number > last);
    this.frames = [];
    this.entries = new Map([
      ...history.items.map(entry => [entry.frame, Number(entry.units) / 8e9] as const),
      ...[...this.entries].filter(([frame]) => frame > last),
    ]);
    const lost = history.items.filter(entry => entry.state === "reverted" && entry.units !== "0");
    this.reverted.set(quil(lost.reduce((sum, entry) => sum + BigInt(entry.units), 0n).toString()),
      lost.at(-1)?.reason ?? "no earnings were reverted");
    this.onEarnings(earnings);
    this.addFrames([...frames.items, ...newer]);
  }

  async loadPeers(): Promise<void> {
    const peers = (await get<Items<Peer>>("peers")).items;
    this.peers.rows(peers.map(peer => [
      el("span", { title: peer.id }, peer.name === "" ? shortPeer(peer.id) : peer.name), peer.direction,
      peer.silentSeconds !== undefined ? `silent for ${Math.round(peer.silentSeconds)} s`
        : peer.roundTripMilliseconds === undefined ? "–" : `${peer.roundTripMilliseconds.toFixed(1)} ms`, peer.agent,
    ]));
  }

  private async loadCoins(): Promise<void> {
    const balance = await get<Balance>("token");
    this.coins.set(quil(balance.units), `${group(balance.coins)} coins of ${balance.chainAddress}`);
    this.claimable.set(quil(balance.claimableUnits ?? "0"),
      balance.warning ?? "`quil token claim` makes a coin of it");
  }

  private async loadObjects(): Promise<void> {
    const use = await get<Storage>("storage");
    this.storage.stored.set(bytes(use.storedBytes), `${group(use.storedBlocks)} blocks`);
    this.storage.live.set(bytes(use.liveBytes),
      `blocks of objects; ${bytes(use.otherBytes)} belong to unfinished uploads or deleted objects`);
    this.storage.free.set(bytes(use.freeBytes), `of ${bytes(use.diskBytes)}`);
    this.storage.journal.set(bytes(use.journalBytes));
    const rows = [];
    // The files of apps are named by their hashes, and would crowd out the user's objects.
    const buckets = (await get<Items<Bucket>>("buckets")).items.filter(one => one.name !== "quil-apps");
    for (const bucket of buckets.slice(0, 10)) {
      const page = await get<Items<StoredObject>>(`objects?bucket=${encodeURIComponent(bucket.name)}&max=10`);
      if (page.items.length === 0)
        rows.push([bucket.name, el("span", { class: "dim" }, "empty"), "", "", time(bucket.created)]);
      for (const item of page.items)
        rows.push([bucket.name, item.key, bytes(item.size), group(item.blocks), time(item.modified)]);
    }
    this.objectRows.rows(rows);
  }

  onStatus(status: Status): void {
    this.status = status;
    this.statusAt = performance.now();
    const head = status.head;
    number(this.height, head === undefined ? "–" : group(head.number));
    text(this.heightNote, head === undefined || status.phaseReason !== ""
      ? `${status.phase}${status.phaseReason === "" ? "" : `: ${status.phaseReason}`}`
      : `made by ${who(head.leaderName, head.leader)} at ${time(head.timestamp)} · ${short(head.selector)}`);
    const final = status.final;
    text(this.finalNote, final === undefined ? ""
      : `final up to ${group(final.number)}, ${group(final.lag)} frames behind`
        + (final.reason === "" ? "" : ` · ${final.reason}`));
    const vdf = status.vdf;
    if (vdf !== undefined) {
      text(this.vdfState, vdf.total > 0
        ? `proving frame ${head === undefined ? 0 : head.number + 1}`
        : "another node proves the next frame");
      const caveat = !vdf.secure && vdf.isMarketOpen ? ": for development only" : "";
      this.vdfState.title = `profile ${vdf.profile}${caveat}`;
      this.vdfRate.set(vdf.perSecond > 0 ? group(Math.round(vdf.perSecond)) : "–", `code path ${vdf.path}`);
      this.vdfSize.set(group(vdf.difficulty));
    }
    text(this.peerCount, String(status.peers));
    this.facts.made.set(group(status.framesMade));
    this.facts.followed.set(group(status.framesFollowed));
    this.facts.behind.set(group(status.framesBehind));
    this.facts.master.set(group(status.masterNumber));
    this.facts.shards.set(group(status.shards));
    this.facts.objects.set(group(status.objects));
    this.facts.accepted.set(group(status.proofsAccepted));
    this.facts.missed.set(group(status.proofsMissed));
    this.facts.memory.set(bytes(status.memoryBytes));
    this.facts.uptime.set(duration(status.uptimeSeconds));
  }

  onEarnings(earnings: Earnings): void {
    if (earnings.pending === true) {
      text(this.formula, "the journal is being read");
      return;
    }
    number(this.total, quil(earnings.totalUnits));
    text(this.formula, `frame ${group(earnings.frame)}: ${earnings.formula.replace(extraDecimals, "")}`);
    this.now.set(`+${quil(earnings.nowUnits)}`);
    this.hour.set(quil(earnings.hourUnits));
    this.confirmed.set(quil(earnings.confirmedUnits), `accrued, not final: ${quil(earnings.accruedUnits)}`);
    this.terms.replaceChildren(...earnings.terms.map(term => el("div", { class: "term" },
      el("span", {}, term.name), el("span", { class: "dim" }, term.detail), el("b", {}, score(term.score)))));
    this.entries.set(earnings.frame, Number(earnings.nowUnits) / 8e9);
    this.drawCharts();
  }

  addFrames(frames: Frame[]): void {
    for (const frame of frames) {
      // A frame replaces any known frame with the same or a higher number.
      this.frames = this.frames.filter(known => known.number < frame.number);
      this.frames.push(frame);
    }
    this.frames = this.frames.slice(-framesShown);
    this.frameRows.rows(this.frames.slice(-12).toReversed().map(frame => [
      el("b", {}, group(frame.number)), time(frame.timestamp), who(frame.proverName, frame.prover),
      frame.spacingMilliseconds === undefined ? "–" : `${group(frame.spacingMilliseconds)} ms`, group(frame.proofs),
      group(frame.requests), frame.emissionUnits === undefined ? "–" : amount(frame.emissionUnits),
      frame.number <= (this.status?.final?.number ?? 0) ? "final" : frame.state, el("code", {}, short(frame.selector)),
    ]));
    this.drawCharts();
  }

  redraw(): void {
    this.spacing.redraw();
    this.rewards.redraw();
  }

  private drawCharts(): void {
    this.spacing.set(this.frames.filter(frame => frame.spacingMilliseconds !== undefined)
      .map(frame => ({ frame: frame.number, value: frame.spacingMilliseconds! })));
    this.rewards.set(this.frames.filter(frame => this.entries.has(frame.number))
      .map(frame => ({ frame: frame.number, value: this.entries.get(frame.number)! })));
  }

  /** Extrapolates the VDF's progress between status updates. */
  private animate(): void {
    const vdf = this.status?.vdf;
    if (vdf !== undefined) {
      const seconds = (performance.now() - this.statusAt) / 1000;
      const proving = vdf.total > 0;
      // While another node proves, the ring shows the time since the head against the time between the last two.
      const since = this.status?.head === undefined ? 0
        : Math.max(0, (Date.now() - Date.parse(this.status.head.timestamp)) / 1000);
      const spacing = (this.frames.at(-1)?.spacingMilliseconds ?? 1000) / 1000;
      const part = Math.min(1, proving
        ? (vdf.position + Math.min(seconds, 1) * vdf.perSecond) / vdf.total : since / spacing);
      this.ring.setAttribute("stroke-dashoffset", String(circle * (1 - part)));
      this.ring.setAttribute("class", proving ? "ring" : "ring waiting");
      text(this.ringText, proving ? `${Math.round(part * 100)} %` : `${since < 100 ? since.toFixed(1) : "> 99"} s`);
      this.vdfLeft.set(proving && vdf.perSecond > 0
        ? seconds1(Math.max(0, vdf.secondsLeft - Math.min(seconds, 1))) : "–");
      const proofSeconds = vdf.difficulty / vdf.perSecond;
      text(this.ringNote, !proving ? "head age"
        : vdf.perSecond > 0 ? `${proofSeconds.toFixed(proofSeconds < 10 ? 2 : 1)} s/proof` : "");
    }
    requestAnimationFrame(() => this.animate());
  }
}
