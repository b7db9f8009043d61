import { Action } from "./action";
import { Member, Members as State, post } from "./api";
import { useGet } from "./data";
import { buttons } from "./dialogs";
import { all, card, el, placeholder, Row, state, table, verdict, View } from "./dom";
import { group, who } from "./format";

/** The label and dot class for each state of the API. */
const states: Record<string, [string, string]> = {
  Active: ["member", "running"], Joining: ["joining", "busy"], Leaving: ["leaving", "busy"], Paused: ["paused", ""],
  Applicant: ["wants to join", "busy"], Left: ["left", ""], Evicted: ["silent or replaced", "failed"],
  Kicked: ["broke the rules", "failed"], None: ["not a member", ""],
};

const done = "The request is made. It takes effect when its frame is final.";
const change = (name: string, question: Partial<Action> = {}): Action =>
  ({ name, done, run: () => post(`members/${name.toLowerCase()}`), ...question });
const leave = change("Leave", {
  title: "Leave the network",
  warning: "This node stops serving data and earning, and the others lose its copy. It must join again to return.",
});
const pause = change("Pause", { help: "The others continue without this node's votes until it resumes." });

/** For each membership goal: the state in which it is reached, its name until then, and the actions. */
const goals: Record<string, [string[], string, Action[]]> = {
  Member: [["Active"], "become a member", [pause, leave]], Away: [["Paused"], "pause", [change("Resume"), leave]],
  Out: [["Left", "None", "Kicked"], "leave", [change("Join")]],
};

/** The members of the network, and this node's membership. */
export function Members(): View {
  const members = useGet<State>("members", { every: 2000 }).value;
  const columns = ["node", "state", "since frame", "leads", "seniority", "votes missed", "address"];
  return el("main", {},
    card("This node", "place", el("p", {}, members ? verdict(placeOf(members)) : placeholder()),
      el("div", { class: "buttons" }, buttons(goals[members?.aim ?? ""]?.[2] ?? []))),
    card("Members", "members", table(columns, members?.items.map(row), "No members yet.")));
}

function placeOf({ aim, copies, ...own }: State): string {
  const [reached, goal] = goals[aim] ?? [[own.state]];
  return `State: ${states[own.state]?.[0] ?? own.state}${copies ? ", copying data from the members" : ""}.`
    + (reached.includes(own.state) ? "" : ` Its request to ${goal} is pending until its frame is final.`);
}

function row(member: Member): Row {
  const [name, [label, dot]] = [who(member.name, member.address), states[member.state] ?? [member.state, ""]];
  const isLost = member.isReachable === false && !["Left", "Kicked"].includes(member.state);
  const admit: Action = {
    name: "Admit", done, run: () => post("members/admit", { who: member.publicKey }),
    warning: `The node with the key ${member.publicKey} becomes a member, which stores the data and votes.`,
  };
  return [
    el("b", {}, name),
    all(isLost ? state(`${label}, unreachable`, dot && "failed") : state(label, dot),
      member.state === "Applicant" && all(" ", buttons([admit], name))),
    member.since === 0 ? "–" : group(member.since),
    member.position === undefined || isLost ? "–" : member.position === 0 ? "next" : `in ${member.position}`,
    group(member.seniority), member.silence === 0 ? "–" : group(member.silence), el("code", {}, member.chainAddress),
  ];
}
