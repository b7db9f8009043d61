import { get, Member, Members as State, post } from "./api";
import { card, el, table, text } from "./dom";
import { group, who } from "./format";

/** Each state as the API names it: in words, and the colour of its dot. */
const states: Record<string, [string, string]> = {
  Active: ["member", "running"], Joining: ["joins", "busy"], Leaving: ["leaves", "busy"], Paused: ["away", ""],
  Applicant: ["wants to join", "busy"], Left: ["left", ""], Evicted: ["silent or replaced", "failed"],
  Kicked: ["broke the rules", "failed"], None: ["no member", ""],
};

/** What this node can be told, where it stands so. */
const choices: Record<string, [string, string][]> = {
  Member: [["pause", "Pause"], ["leave", "Leave"]], Away: [["resume", "Resume"], ["leave", "Leave"]],
  Out: [["join", "Join"]],
};

/** Who leads, votes and holds the shards, and this node's place among them. */
export class Members {
  readonly root = el("main");
  private readonly own = el("p", {}, "");
  private readonly buttons = el("div", { class: "row actions" });
  private readonly members = table(
    ["node", "state", "since frame", "leads", "seniority", "votes missed", "address"], "No member yet.");
  private aim = "";

  constructor() {
    this.root.append(card("This node", "place", this.own, this.buttons),
      card("Members", "members", this.members.root));
  }

  async load(): Promise<void> {
    if (this.root.isConnected)
      this.show(await get<State>("members"));
  }

  private show(state: State): void {
    const [place] = states[state.state] ?? [state.state];
    text(this.own, `${place}${state.copies ? ", copies what the members have" : ""}; `
      + "a change counts once a frame with it is final");
    if (this.aim !== state.aim) {
      this.aim = state.aim;
      this.buttons.replaceChildren(...(choices[state.aim] ?? []).map(([path, label]) => this.button(label, path)));
    }
    this.members.rows(state.items.map(member => this.row(member)));
  }

  private row(member: Member): (string | Node)[] {
    const [state, dot] = states[member.state] ?? [member.state, ""];
    return [
      el("b", {}, who(member.name, member.address)),
      el("span", {}, el("span", { class: `dot ${dot}` }), state,
        ...(member.state === "Applicant" ? [" ", this.button("Admit", "admit", { who: member.publicKey })] : [])),
      member.since === 0 ? "–" : group(member.since),
      member.position === undefined ? "–" : member.position === 0 ? "next" : `in ${member.position}`,
      group(member.seniority), member.silence === 0 ? "–" : group(member.silence),
      el("code", {}, member.checksumAddress),
    ];
  }

  private button(label: string, path: string, body?: unknown): HTMLButtonElement {
    const button = el("button", { type: "button", "data-path": path }, label);
    button.addEventListener("click", async () => {
      // Who leaves is paid no more, and has to join anew.
      if (path === "leave" && button.textContent === label) {
        text(button, "Really leave?");
        return;
      }
      button.disabled = true;
      try {
        this.show(await post<State>(`members/${path}`, body));
      } finally {
        button.disabled = false;
      }
    });
    return button;
  }
}
