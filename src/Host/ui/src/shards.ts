import { describe, get, Items, Member, Members, post, session, Shard, ShardPlan } from "./api";
import { card, el, placeholder, stat, text } from "./dom";
import { bytes, group, who } from "./format";
import "./shards.css";

/** A symbol for each coverage class, so that colour is not the only cue. */
const signs: Record<string, string> = { healthy: "", warning: "!", "halt-risk": "✕" };

/** With more shards than this, a phone shows only the number, class and size bar of each. */
const roomyMax = 32;

const shardsMax = 256;

/** All shards as a grid, and one of them in full. */
export class Shards {
  readonly root = el("main", { class: "shards" });
  private readonly sums = {
    shards: stat("shards"), size: stat("files"), atoms: stat("atoms"), lagging: stat("shards with lag"),
  };
  private readonly legend = el("p", { class: "legend" }, placeholder());
  private readonly failure = el("p", { class: "error", role: "alert" });
  private readonly grid = el("div", { class: "tiles" });
  private readonly facts = el("dl");
  private readonly step = el("span", { class: "dim" });
  private readonly changes = [this.button("split", "Split all"), this.button("merge", "Merge in pairs")];
  private readonly panel: HTMLElement;
  private shards: Shard[] = [];
  private members: Members = { aim: "", state: "", copies: false, frame: 0, items: [] };
  private chosen?: number;

  constructor() {
    const close = el("button", { type: "button", "aria-label": "close" }, "✕");
    close.addEventListener("click", () => this.choose(undefined));
    this.panel = card("Shard", "one", close, this.facts);
    this.root.append(card("Shards", "map",
      el("div", { class: "stats" }, ...Object.values(this.sums).map(sum => sum.root)), this.legend, this.grid,
      el("div", { class: "row actions" }, ...this.changes, this.step), this.failure), this.panel);
    this.showChosen();
  }

  async load(): Promise<void> {
    const [shards, members, plan] = await Promise.all(
      [get<Items<Shard>>("shards"), get<Members>("members"), get<ShardPlan>("shards/plan")]);
    this.showPlan(plan);
    [this.shards, this.members] = [shards.items, members];
    this.showSums();
    this.showTiles();
    this.showChosen();
  }

  private button(path: string, label: string): HTMLButtonElement {
    const button = el("button", { type: "button", "data-path": path, disabled: "" }, label);
    button.addEventListener("blur", () => text(button, label));
    button.addEventListener("click", async () => {
      // Ask for confirmation: resharding makes every member copy all atoms.
      if (button.textContent === label) {
        text(button, `Really ${path}?`);
        return;
      }
      text(button, label);
      try {
        this.showPlan(await post<ShardPlan>(`shards/${path}`));
        text(this.failure, "");
      } catch (error) {
        text(this.failure, describe(error));
      }
    });
    return button;
  }

  private showPlan(plan: ShardPlan): void {
    const [split, merge] = this.changes;
    const isOpen = session.allowWrite && plan.step === "steady";
    [split.disabled, merge.disabled] = [!isOpen || plan.shards === shardsMax, !isOpen || plan.shards === 1];
    text(this.step, plan.step !== "steady" ? `Resharding to ${counted(plan.goal, "shard")}: ${plan.text}.`
      : session.allowWrite ? "" : "Read-only: start the node with --allow-write to change the shards.");
  }

  /** The members that should hold the shard but are not known to have all of its committed content. */
  private lagging(shard: Shard): Member[] {
    return shard.epoch === 0 ? [] : this.members.items.filter(
      member => ["Active", "Leaving"].includes(member.state) && !shard.members.includes(member.address));
  }

  private showSums(): void {
    const sum = (of: (shard: Shard) => number) => this.shards.reduce((all, shard) => all + of(shard), 0);
    this.sums.shards.set(group(this.shards.length));
    this.sums.size.set(bytes(sum(shard => shard.bytes)));
    this.sums.atoms.set(group(sum(shard => shard.atoms)));
    this.sums.lagging.set(group(sum(shard => Math.min(1, this.lagging(shard).length))));
    this.legend.replaceChildren(...Object.entries(signs).map(([name, sign]) => el("span", {},
      el("i", { class: name }, sign), `${sum(shard => shard.coverage === name ? 1 : 0)} ${name}`)),
      el("span", { class: "dim" }, this.shards.length === 0 ? "No shards yet." : "bars show relative size"));
  }

  // Tiles are updated in place so that they keep focus.
  private showTiles(): void {
    if (this.grid.children.length !== this.shards.length)
      this.grid.replaceChildren(...this.shards.map((_, at) => this.tile(at)));
    this.grid.classList.toggle("many", this.shards.length > roomyMax);
    const largest = Math.max(1, ...this.shards.map(shard => shard.bytes));
    this.shards.forEach((shard, at) => {
      const tile = this.grid.children[at] as HTMLElement;
      const late = this.lagging(shard).length;
      const lines = shard.epoch === 0 ? ["does not", "run here", "", ""] : [
        bytes(shard.bytes), counted(shard.atoms, "atom"), counted(shard.members.length, "holder"),
        late === 0 ? "" : `${late} ${late === 1 ? "lags" : "lag"}`,
      ];
      [`${shard.id}${signs[shard.coverage] ?? ""}`, ...lines].forEach((line, row) => text(tile.children[row], line));
      tile.className = shard.coverage;
      tile.title = `shard ${shard.id}: ${[shard.coverage, ...lines].filter(line => line !== "").join(", ")}`;
      tile.setAttribute("aria-label", tile.title);
      tile.style.setProperty("--share", `${100 * shard.bytes / largest}%`);
    });
  }

  private tile(at: number): HTMLElement {
    const tile = el("button", { type: "button" }, el("b"), el("span"), el("span"), el("span"),
      el("span", { class: "warn" }));
    tile.addEventListener("click", () => this.choose(at));
    return tile;
  }

  private choose(at: number | undefined): void {
    this.chosen = at;
    this.showChosen();
  }

  private showChosen(): void {
    [...this.grid.children].forEach((tile, at) => tile.setAttribute("aria-pressed", String(at === this.chosen)));
    const shard = this.shards[this.chosen ?? -1] as Shard | undefined;
    this.panel.classList.toggle("open", shard !== undefined);
    const facts = shard === undefined ? [["", "Select a shard to see its details."]] : this.factsOf(shard);
    if (this.facts.children.length !== 2 * facts.length)
      this.facts.replaceChildren(...facts.flatMap(() => [el("dt"), el("dd")]));
    facts.flat().forEach((words, at) => text(this.facts.children[at], words));
  }

  private factsOf(shard: Shard): string[][] {
    const names = (addresses: string[]) => addresses.map(address =>
      who(this.members.items.find(member => member.address === address)?.name ?? "", address)).join(", ") || "nobody";
    const first = [["number", String(shard.id)], ["class", shard.coverage], ["address", shard.address ?? "–"]];
    if (shard.epoch === 0)
      return [...first, ["state", "not running on this node"]];
    const ago = Math.max(0, this.members.frame - shard.committedFrame);
    return [
      ...first, ["holders", names(shard.members)], ["lagging", names(this.lagging(shard).map(one => one.address))],
      ["atoms", group(shard.atoms)], ["files", `${bytes(shard.bytes)} in ${group(shard.leaves)} chunks`],
      ["epoch", group(shard.epoch)],
      ...shard.committedFrame === 0 ? [["committed", "not yet"]] : [
        ["committed", `in frame ${group(shard.committedFrame)}, ${counted(ago, "frame")} ago`],
        ["content root", shard.contentRoot ?? "–"], ["chunk root", shard.chunkRoot ?? "–"],
      ],
    ];
  }
}

function counted(count: number, thing: string): string {
  const amount = count < 1000 ? group(count)
    : new Intl.NumberFormat("en", { notation: "compact" }).format(count);
  return `${amount} ${thing}${count === 1 ? "" : "s"}`;
}
