import { useEffect, useState } from "preact/hooks";
import { Action, when } from "./action";
import { addressWith } from "./address";
import { ActorDetail, describe, get, lines, post, session, TraceLine, unlessMissing } from "./api";
import { useData } from "./data";
import { buttons } from "./dialogs";
import { all, button, card, el, facts, note, placeholder, View, warning } from "./dom";
import { group, time } from "./format";

const [tracedMax, traceSeconds] = [200, 600];

/** The details of one actor: statistics, state, a message trace and controls. The controls need --allow-write, which
 * the node enforces as well. */
export function ActorPanel({ path }: { path: string }): View {
  const query = `path=${encodeURIComponent(path)}`;
  const { value: detail, at } = useData(path !== "" && path,
    () => unlessMissing(get<ActorDetail>(`actors/inspect?${query}`)), { every: 2000 });
  const trace = useTrace(query);
  if (path === "")
    return card("Actor", "detail", note("Select an actor to inspect it."));
  return card("Actor", "detail open", el("a", { "href": addressWith({ path: "" }), "aria-label": "close" }, "✕"),
    !detail ? at ? note(`There is no actor at ${path}.`) : placeholder() : all(
      session.allowWrite ? el("div", { class: "buttons" }, buttons(actsOf(query, detail.actor.state), path))
        : note("Start the node with `--allow-write` to change actors."),
      facts(factsOf(detail)),
      detail.actor.childCount > 0
        && el("a", { class: "button", href: addressWith({ below: path }) }, "Show its subtree"),
      trace));
}

function actsOf(query: string, state: string): Action[] {
  const change = (name: string, more: Partial<Action> = {}): Action => ({
    name, done: "", ...more,
    run: async text => {
      const { done, outcome, reply } = await post<{ done: boolean; outcome?: string; reply?: string }>(
        `actors/${name}?${query}`, more.fields && { text });
      return { notes: [`${name}: ${reply ?? outcome ?? (done ? "done" : "requested; the actor is still busy")}`] };
    },
  });
  return [
    change("tell", { fields: { "message, as text": { isRequired: true } } }),
    change("restart", { warning: "It loses what it has not stored, and so do its children." }),
    ...when(state !== "suspended", change("suspend", { help: "Whatever needs it waits until you resume it." })),
    ...when(state === "suspended", change("resume")),
    change("stop", { warning: "Unless a supervisor starts it again, only a restart of the node does." }),
  ];
}

function useTrace(query: string): View {
  const [[isOn, setOn], [feed, setFeed], [trouble, setTrouble]] =
    [useState(false), useState<TraceLine[]>([]), useState("")];
  useEffect(() => {
    const tracing = new AbortController();
    if (isOn) {
      setFeed([]);
      setTrouble("");
      const add = (line: TraceLine) => setFeed(earlier => [line, ...earlier].slice(0, tracedMax));
      void lines(`actors/trace?${query}&limit=20&seconds=${traceSeconds}`, add, tracing.signal, 1100 * traceSeconds)
        .catch(error => tracing.signal.aborted || setTrouble(`The trace was interrupted: ${describe(error)}`))
        .then(() => tracing.signal.aborted || setOn(false));
    }
    return () => tracing.abort();
  }, [isOn]);
  return all(button(isOn ? "End the trace" : "Trace its messages", () => setOn(!isOn), { class: "button trace" }),
    warning(trouble), feed.length > 0 && el("ol", { class: "feed", tabindex: 0 }, feed.map(line =>
      el("li", { class: line.direction, title: line.text, key: line }, el("time", {}, time(line.at)),
        el("b", {}, line.type), el("span", { class: "dim" },
          line.direction === "in" ? `from ${line.sender || "nobody"}` : `to ${line.receiver}`)))));
}

function percentiles(p50: number, p99: number): string {
  return `p50 ${p50.toFixed(1)} µs, p99 ${p99.toFixed(1)} µs`;
}

function factsOf(detail: ActorDetail): string[][] {
  const actor = detail.actor;
  const rows = [["path", actor.path], ["type", actor.type], ["state", actor.state], ["dispatcher", actor.dispatcher],
    ["mailbox", group(actor.mailbox)], ["stashed", group(actor.stash)], ["handled", group(actor.processed)],
    ["restarts", group(actor.restarts)], ["children", group(actor.childCount)]];
  if (actor.times !== undefined) {
    const times = actor.times;
    rows.push(["busy", `${times.cpuSeconds.toFixed(3)} s`],
      ["handling", percentiles(times.handlingP50Microseconds, times.handlingP99Microseconds)],
      ["waiting", percentiles(times.waitingP50Microseconds, times.waitingP99Microseconds)]);
  }
  const lists: [string, string[]][] = [["behaviours", detail.behaviours], ["watched by", detail.watchers],
    ["watches", detail.watching], ["timers", detail.timers]];
  for (const [name, items] of lists) {
    if (items.length > 0)
      rows.push([name, items.join(", ")]);
  }
  if (detail.persistenceId !== "")
    rows.push(["journal", `${detail.persistenceId} @ ${group(detail.sequenceNumber)}`]);
  if (actor.lastFailure !== undefined)
    rows.push(["last failure", `${actor.lastFailure.type}: ${actor.lastFailure.message}`
      + (actor.lastFailure.at === undefined ? "" : ` (${time(actor.lastFailure.at)})`)]);
  if (detail.busy !== "")
    rows.push(["busy", detail.busy.replace(/^busy: /, "")]);
  return [...rows, ...detail.state.map(({ name, value }) => [name, value])];
}
