import { describe, get, Member, Members as State, post } from "./api";
import { card, el, placeholder, table, text } from "./dom";
import { group, who } from "./format";

/** The label and dot class for each state of the API. */
const states: Record<string, [string, string]> = {
  Active: ["member", "running"], Joining: ["joining", "busy"], Leaving: ["leaving", "busy"], Paused: ["paused", ""],
  Applicant: ["wants to join", "busy"], Left: ["left", ""], Evicted: ["silent or replaced", "failed"],
  Kicked: ["broke the rules", "failed"], None: ["not a member", ""],
};

/** The actions available for each membership goal. */
const choices: Record<string, [string, string][]> = {
  Member: [["pause", "Pause"], ["leave", "Leave"]], Away: [["resume", "Resume"], ["leave", "Leave"]],
  Out: [["join", "Join"]],
};

/** The members of the network, and this node's membership. */
export class Members {
  readonly root = el("main");
  private readonly own = el("p", {}, placeholder());
  private readonly failure = el("p", { class: "error", role: "alert" });
  private readonly buttons = el("div", { class: "row actions" });
  private readonly members = table(
    ["node", "state", "since frame", "leads", "seniority", "votes missed", "address"], "No members yet.");
  private aim = "";

  constructor() {
    this.root.append(card("This node", "place", this.own, this.buttons, this.failure),
      card("Members", "members", this.members.root));
  }

  async load(): Promise<void> {
    this.show(await get<State>("members"));
  }

  private show(state: State): void {
    const [place] = states[state.state] ?? [state.state];
    text(this.own, `${place}${state.copies ? ", copying data from the members" : ""}; `
      + "a change takes effect when its frame is final");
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
      el("code", {}, member.chainAddress),
    ];
  }

  private button(label: string, path: string, body?: unknown): HTMLButtonElement {
    const button = el("button", { type: "button", "data-path": path }, label);
    button.addEventListener("click", async () => {
      // Ask for confirmation: a node that leaves stops earning and has to join again.
      if (path === "leave" && button.textContent === label) {
        text(button, "Really leave?");
        return;
      }
      button.disabled = true;
      try {
        this.show(await post<State>(`members/${path}`, body));
        text(this.failure, "");
      } catch (error) {
        text(this.failure, describe(error));
      } finally {
        button.disabled = false;
      }
    });
    return button;
  }
}
