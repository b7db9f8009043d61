import "./chat.css";
import { h } from "preact";
import { Action, when } from "./action";
import { useParameter } from "./address";
import { Items, post } from "./api";
import { Conversation, Person } from "./chat-api";
import { Talk } from "./chat-talk";
import { useGet } from "./data";
import { buttons } from "./dialogs";
import { all, card, el, note, placeholder, state, View } from "./dom";
import { section } from "./widgets";

const trusts = { Unverified: "not verified", Verified: "verified", Changed: "identity changed" };

const addressOf = ({ id }: Conversation) => `/chat?with=${encodeURIComponent(id)}`;

/** Private messages with the other nodes and with groups. */
export function Chat(): View {
  const [list, chosen] = [useGet<Items<Conversation>>("chat", { every: 700 }).value?.items, useParameter("with")];
  const nodes = list?.filter(one => !one.isGroup) ?? [];
  const shown = chosen === "" ? list?.at(0) : list?.find(one => one.id === chosen);
  return el("main", { class: "chat" },
    section("Conversations", buttons(when(nodes.length > 0, creating(nodes))),
      el("div", { class: "with" }, list?.map(one => entry(one, one === shown)) ?? placeholder())),
    shown ? h(Talk, { shown, key: shown.id }) : card("Messages", "talk",
      !list ? placeholder() : note(list.length === 0 ? "No other node is known yet." : "Select a conversation.")),
    card("Participants", "people", shown && people(shown, nodes),
      note("Experimental: groups (QTR/1) and the mix (QRPM/1) have had no independent review.")));
}

function entry(one: Conversation, isChosen: boolean): View {
  const here = one.people.filter(person => person.isHere).length;
  return el("a", { "key": one.id, "href": addressOf(one), "aria-current": isChosen || undefined },
    el("b", { class: "grow" }, one.name),
    one.isGroup ? state(`${here} of ${one.people.length} here`, "busy")
      : here ? state("here", "running") : state("away"),
    el("span", { class: "pill following", title: "unread" }, one.unread > 0 && one.unread));
}

function creating(nodes: Conversation[]): Action {
  return {
    name: "New group", submit: "Create group",
    fields: {
      "Name": { isRequired: true }, "Through the mixnet": { isChecked: false },
      ...Object.fromEntries(nodes.map(node => [`Invite ${node.name}`, { isChecked: false }])),
    },
    run: async (name, isMixed, ...ticks) => {
      const members = nodes.filter((_, at) => ticks[at]).map(node => node.id);
      const made = await post<Conversation>("chat/create", { with: name, members, route: isMixed ? "Mix" : "Mesh" });
      return { goTo: addressOf(made) };
    },
  };
}

function people(shown: Conversation, nodes: Conversation[]): View {
  const order = (verb: string, ...members: string[]) => () => post(`chat/${verb}`, { with: shown.id, members });
  const self = shown.people.find(person => person.safetyNumber === undefined);
  // Where there is no admin the members vote.
  const mayDecide = self !== undefined && (self.isAdmin || !shown.people.some(person => person.isAdmin));
  const outside = nodes.filter(node => mayDecide && !shown.people.some(one => one.address === node.people[0]?.address));
  const actsOf = ({ address, trust, safetyNumber: text }: Person) => [
    ...when(trust !== "Verified",
      { name: "Mark as verified", run: () => post("chat/verify", { with: address, text }) }),
    ...when(mayDecide, { name: "Remove", warning: "It gets no later messages.", run: order("remove", address) }),
  ];
  return all(
    shown.people.map(person => el("details", { open: !shown.isGroup, key: `${shown.id} ${person.address}` },
      el("summary", {}, el("b", {}, person.name), el("span", { class: `trust ${person.trust.toLowerCase()}` },
        person === self ? "you" : trusts[person.trust], person.isAdmin && ", admin", !person.isHere && ", away")),
      el("code", {}, person.address),
      person !== self && all(note("Safety number: compare it in person or on the phone."),
        el("p", { class: "safety" }, person.safetyNumber),
        el("div", { class: "buttons" }, buttons(actsOf(person), person.name))))),
    shown.epoch !== undefined && note(`Keys of epoch ${shown.epoch}`),
    el("div", { class: "buttons" }, buttons([
      ...outside.map(node =>
        ({ name: `Add ${node.name}`, help: "It can read all later messages.", run: order("add", node.id) })),
      ...when(self, { name: "New keys", run: order("heal") },
        { name: "Leave", warning: "This node gets no later messages until it is added again.", run: order("leave") }),
      { name: "Erase history", warning: "This node's copy of all messages is lost for good.", run: order("clear") },
    ], shown.name)));
}
