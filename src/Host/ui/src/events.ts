import { useGet } from "./data";
import { card, el, note, Row, state, table, View, withCode } from "./dom";
import { time } from "./format";

interface NetworkEvent {
  time: string; state: string; kind: string; subject: string; message: string; fix: string; isRecovering?: boolean;
}

const eventsShown = 200;

/** The network's incidents, and what has happened. */
export function Events(): View {
  const { items, open = [], pending = [] } =
    useGet<Record<string, NetworkEvent[] | undefined>>(`network-events?limit=${eventsShown}`).value ?? {};
  const incidents = items && [...open.map(one => incident(one, false)), ...pending.map(one => incident(one, true))];
  return el("main", { class: "network-events" },
    card("Open incidents", "", table(["state", "since", "kind", "cause", "remedy"], incidents, "No incident is open."),
      pending.length > 0 && note("What is pending becomes an incident, and is sent to you, if it lasts a minute.")),
    card("History", "",
      table(["time", "kind", "event", "remedy"], items?.toReversed().map(past), "Nothing has happened yet."),
      note("To get these as messages, see `quil notify add`.")));
}

function incident({ kind, subject, message, fix, isRecovering, ...event }: NetworkEvent, isPending: boolean): Row {
  const [label, dot] = isPending ? ["pending", "starting"] : isRecovering ? ["recovering", "busy"] : ["open", "failed"];
  const remedy = isRecovering ? "None. The cause is gone, and the incident ends if it stays so for two minutes." : fix;
  return {
    key: `${kind}/${subject}`,
    cells: [state(label, dot), isPending ? "–" : time(event.time), kind, withCode(message), withCode(remedy)],
  };
}

function past(event: NetworkEvent): Row {
  const prefix = { opened: "Opened: ", resolved: "Resolved: " }[event.state] ?? "";
  return [time(event.time), event.kind, withCode(prefix + event.message), withCode(event.fix || "–")];
}
