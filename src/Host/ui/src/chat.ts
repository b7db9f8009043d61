import { describe, get, Items, post } from "./api";
import "./chat.css";
import { card, el, placeholder, text } from "./dom";
import { time } from "./format";

type Route = "Mesh" | "Mix";
interface Person {
  name: string; address: string; isHere: boolean; isAdmin: boolean; trust: "Unverified" | "Verified" | "Changed";
  safetyNumber?: string;
}
interface Conversation {
  id: string; name: string; isGroup: boolean; route: Route; people: Person[]; last: number; unread: number;
  waiting: number; epoch?: number; trouble?: string;
}
interface Line {
  number: number; kind: "Sent" | "Received" | "Notice"; route: Route; at: string; from: string; text: string;
  isWaiting: boolean;
}

const pageLines = 100;
const trusts = { Unverified: "not verified", Verified: "verified", Changed: "identity changed" };

/** Private messages with the other nodes and with groups. */
export class Chat {
  readonly root = el("main", { class: "chat" });
  readonly pollMilliseconds = 700;
  private readonly list = el("div", { class: "with" }, placeholder());
  private readonly title = el("h3");
  private readonly trouble = el("p", { class: "warn" });
  private readonly fault = el("p", { class: "fault", role: "alert" });
  private readonly lines = el("ol", { class: "lines", role: "log" }, placeholder());
  private readonly earlier = this.button("Earlier", () => this.turn(-1));
  private readonly later = this.button("Later", () => this.turn(1));
  private readonly draft = el("textarea", { rows: "2", placeholder: "Write a message", "aria-label": "message" });
  private readonly mix = el("input", { type: "checkbox" });
  private readonly people = el("div", { class: "people" });
  private readonly invited = el("div", { class: "invited" });
  private readonly drafts = new Map<string, string>();

  /** The state that each element last rendered. Skipping unchanged elements preserves focus and selection. */
  private readonly drawn = new Map<HTMLElement, string>();
  private all: Conversation[] = [];
  private chosen = "";

  /** The line before the page that is shown; null follows the newest. */
  private after: number | null = null;
  private loads = Promise.resolve();
  private sends = Promise.resolve();

  constructor() {
    const write = this.form(() => this.send(), this.draft, el("div", { class: "row" },
      el("label", { class: "grow" }, this.mix, " through the mixnet"), el("button", { class: "first" }, "Send")));
    this.draft.addEventListener("keydown", event => {
      if (event.key === "Enter" && !event.shiftKey && !event.isComposing) {
        event.preventDefault();
        write.requestSubmit();
      }
    });
    this.root.append(
      card("Conversations", "rooms", this.list, this.newGroupForm()),
      el("section", { class: "card talk" }, el("div", { class: "row" }, this.title, this.earlier, this.later),
        this.trouble, this.lines, this.fault, write),
      card("Participants", "company", this.people, el("p", { class: "dim" },
        "Experimental: groups (QTR/1) and the mix (QRPM/1) have had no independent review.")));
  }

  /** Loads run in sequence, so a late response cannot show a previously selected conversation. */
  load(): Promise<void> {
    const loading = this.loads.then(() => this.fetch());
    this.loads = loading.catch(() => undefined);
    return loading;
  }

  private get current(): Conversation | undefined {
    return this.all.find(one => one.id === this.chosen);
  }

  private async fetch(): Promise<void> {
    this.all = (await get<Items<Conversation>>("chat")).items;
    this.chosen = (this.current ?? this.all[0])?.id ?? "";
    this.show();
    const shown = this.current;
    const state = JSON.stringify([shown?.id, shown?.last, shown?.waiting, this.after]);
    if (shown === undefined || this.drawn.get(this.lines) === state)
      return;
    const { items } = await get<Items<Line>>(
      `chat/lines?with=${shown.id}&limit=${pageLines}&after=${this.after ?? ""}`);
    if (shown.id !== this.chosen)
      return;
    this.drawn.set(this.lines, state);
    this.showLines(items);
    if (shown.unread > 0 && items.length > 0)
      await post("chat/read", { with: shown.id, line: items[items.length - 1].number });
  }

  private show(): void {
    const shown = this.current;
    const nodes = this.all.filter(one => !one.isGroup);
    const names = nodes.map(node => [node.id, node.name]);
    if (this.differs(this.list, this.all, this.chosen))
      this.list.replaceChildren(...this.all.map(one => this.entry(one)));
    if (this.differs(this.invited, names)) {
      this.invited.replaceChildren(
        ...names.map(([id, name]) => el("label", {}, el("input", { type: "checkbox", value: id }), ` ${name}`)));
    }
    text(this.title, shown?.name ?? "No other node is known yet.");
    text(this.trouble, shown?.trouble ?? "");
    if (shown === undefined)
      this.lines.replaceChildren();
    this.draft.disabled = shown === undefined;
    this.mix.disabled = shown?.isGroup ?? true;
    if (this.differs(this.mix, shown?.id, shown?.route))
      this.mix.checked = shown?.route === "Mix";
    if (shown !== undefined && this.differs(this.people, shown.id, shown.people, shown.epoch, names))
      this.showPeople(shown, nodes);
  }

  private differs(part: HTMLElement, ...state: unknown[]): boolean {
    const before = this.drawn.get(part);
    return before !== this.drawn.set(part, JSON.stringify(state)).get(part);
  }

  private entry(one: Conversation): HTMLElement {
    const here = one.people.filter(person => person.isHere).length;
    const entry = this.button("", () => this.choose(one.id));
    entry.setAttribute("aria-current", String(one.id === this.chosen));
    entry.append(el("span", { class: `dot ${one.isGroup ? "busy" : here > 0 ? "running" : ""}` }),
      el("b", {}, one.name),
      el("span", { class: "dim grow" }, one.isGroup ? `${here} of ${one.people.length} here` : here ? "here" : "away"),
      el("span", { class: "pill following", title: "unread" }, one.unread > 0 && one.unread));
    return entry;
  }

  private choose(id: string): void {
    this.drafts.set(this.chosen, this.draft.value);
    [this.chosen, this.after, this.draft.value] = [id, null, this.drafts.get(id) ?? ""];
    this.lines.replaceChildren(placeholder());
    this.drawn.delete(this.lines);
    this.show();
    this.draft.focus();
  }

  private turn(pages: number): void {
    const newest = this.current!.last - pageLines;
    const after = Math.max(0, (this.after ?? newest) + pages * pageLines);
    this.after = after >= newest ? null : after;
  }

  private showLines(lines: Line[]): void {
    const isAtEnd = this.lines.scrollHeight - this.lines.scrollTop - this.lines.clientHeight < 40;
    this.lines.replaceChildren(...lines.map(line => {
      const notes = [time(line.at),
        line.kind !== "Notice" && line.route === "Mix" && "mix", line.isWaiting && "sending"];
      return el("li", { class: line.kind.toLowerCase() },
        el("small", {}, el("bdi", {}, line.from), " ", notes.filter(Boolean).join(" · ")),
        el("p", { dir: "auto" }, line.text));
    }));
    this.earlier.hidden = lines.length < pageLines || lines[0].number === 1;
    this.later.hidden = this.after === null;
    if (isAtEnd)
      this.lines.scrollTop = this.lines.scrollHeight;
  }

  private showPeople(shown: Conversation, nodes: Conversation[]): void {
    const order = (verb: string, ...members: string[]) => () => post(`chat/${verb}`, { with: shown.id, members });
    const self = shown.people.find(person => person.safetyNumber === undefined);
    // Where there is no admin the members vote.
    const mayDecide = self !== undefined && (self.isAdmin || !shown.people.some(person => person.isAdmin));
    const outside = !mayDecide ? []
      : nodes.filter(node => !shown.people.some(person => person.address === node.people[0]?.address));
    this.people.replaceChildren(
      ...shown.people.map(person => el("details", shown.isGroup ? {} : { open: "" },
        el("summary", {}, el("span", { class: `dot ${person.isHere ? "running" : ""}` }), el("b", {}, person.name),
          el("span", { class: `trust ${person.trust.toLowerCase()}` },
            person === self ? "you" : trusts[person.trust], person.isAdmin && ", admin", !person.isHere && ", away")),
        el("code", {}, person.address),
        person !== self && el("p", { class: "dim" }, "Safety number: compare it in person or on the phone."),
        person !== self && el("p", { class: "safety" }, person.safetyNumber),
        person !== self && person.trust !== "Verified" && this.button("Mark as verified",
          () => post("chat/verify", { with: person.address, text: person.safetyNumber })),
        person !== self && mayDecide && this.button("Remove", order("remove", person.address), true))),
      el("p", { class: "dim" }, shown.epoch !== undefined && `Keys of epoch ${shown.epoch}`),
      el("div", { class: "row" }, ...outside.map(node => this.button(`Add ${node.name}`, order("add", node.id))),
        self && this.button("New keys", order("heal")), self && this.button("Leave", order("leave"), true),
        this.button("Erase history", () => order("clear")().then(() => this.choose(this.chosen)), true)));
  }

  private newGroupForm(): HTMLElement {
    const name = el("input", { placeholder: "Name", "aria-label": "name of the group", required: "" });
    const mix = el("input", { type: "checkbox" });
    const form = this.form(async () => {
      const members = [...this.invited.querySelectorAll("input")].filter(box => box.checked).map(box => box.value);
      const made = await post<Conversation>(
        "chat/create", { with: name.value, members, route: mix.checked ? "Mix" : "Mesh" });
      form.reset();
      details.open = false;
      await this.load();
      this.choose(made.id);
    }, name, this.invited, el("label", {}, mix, " through the mixnet"),
    el("button", { class: "first" }, "Create group"));
    const details = el("details", {}, el("summary", {}, "New group"), form);
    return details;
  }

  private send(): Promise<void> {
    const said = { with: this.chosen, text: this.draft.value, route: this.mix.checked ? "Mix" : "Mesh" };
    if (said.text.trim() === "")
      return Promise.resolve();
    [this.draft.value, this.after, this.lines.scrollTop] = ["", null, this.lines.scrollHeight];
    const sent = this.sends.then(() => post<void>("chat/send", said));
    // Put a rejected message back into its draft.
    this.sends = sent.catch(() => {
      if (this.chosen === said.with)
        this.draft.value = `${said.text}\n${this.draft.value}`.trimEnd();
      else
        this.drafts.set(said.with, said.text);
    });
    return sent;
  }

  private form(act: () => unknown, ...children: Node[]): HTMLFormElement {
    const form = el("form", {}, ...children);
    form.addEventListener("submit", event => {
      event.preventDefault();
      void this.run(act);
    });
    return form;
  }

  /** An irreversible action (`isFinal`) needs a second click as confirmation. */
  private button(label: string, act: () => unknown, isFinal = false): HTMLButtonElement {
    const button = el("button", { type: "button" }, label);
    button.addEventListener("click", () => {
      const asks = isFinal && button.textContent === label;
      if (isFinal)
        text(button, asks ? `Really ${label.toLowerCase()}?` : label);
      if (!asks)
        void this.run(act);
    });
    return button;
  }

  private async run(act: () => unknown): Promise<void> {
    try {
      await act();
      text(this.fault, "");
    } catch (error) {
      text(this.fault, describe(error));
    }
    // The next poll reports a failure.
    await this.load().catch(() => undefined);
  }
}
