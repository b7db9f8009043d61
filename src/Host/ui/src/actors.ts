import { h } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { ActorPanel } from "./actor-panel";
import { addressWith, navigate, useParameter } from "./address";
import { Actor, DeadLetter, Items } from "./api";
import { useGet } from "./data";
import { all, button, card, el, note, Row, state, table, View } from "./dom";
import { group, time } from "./format";

/** An actor with its place in the tree, and its messages per second. */
type Entry = Actor & { depth: number; rate: number };

/** The node lists the upper levels first. A filter or an order needs as many actors as it gives. */
const [actorsAtFirst, actorsMax, lettersShown] = [300, 1000, 50];

const columns: Record<string, (actor: Entry) => number | string> = {
  "actor": actor => actor.path, "type": actor => actor.type, "state": actor => actor.state,
  "mailbox": actor => actor.mailbox, "per second": actor => actor.rate,
  "p99 µs": actor => actor.times?.handlingP99Microseconds ?? -1, "busy s": actor => actor.times?.cpuSeconds ?? -1,
  "restarts": actor => actor.restarts, "last failure": actor => actor.lastFailure?.at ?? "",
};

const onInput = (event: Event) => navigate(addressWith({ filter: (event.target as HTMLInputElement).value }), true);

const shownName = (name: string) => name.replaceAll("%2F", "/");

/** The actor tree with mailbox depth, restarts, last failure and message rate. A column's header cycles through
 * descending order, ascending order and the tree. */
export function Actors(): View {
  const [path, filter, root] = [useParameter("path"), useParameter("filter"), useParameter("below") || "/user"];
  const [[sorted, sign], setOrder] = useState<[string, number]>(["", 0]);
  const [[closed, setClosed], [wantsAll, setWantsAll]] = [useState<string[]>([]), useState(false)];
  const wanted = filter.trim().toLowerCase();
  const isFlat = wanted !== "" || sign !== 0;
  const limit = isFlat || wantsAll ? actorsMax : actorsAtFirst;
  const entries = useEntries(root, limit);
  const shown = entries?.filter(actor => !isFlat ? !closed.some(one => actor.path.startsWith(`${one}/`))
    : [actor.path, shownName(actor.path), actor.type].some(text => text.toLowerCase().includes(wanted)))
    .toSorted((a, b) => sign && sign * (Number(columns[sorted](a) > columns[sorted](b))
      - Number(columns[sorted](a) < columns[sorted](b))));
  const head = Object.keys(columns).map(name => el("th",
    { "aria-sort": name !== sorted || sign === 0 ? undefined : sign < 0 ? "descending" : "ascending" },
    button(name, () => setOrder([name, name !== sorted || sign === 0 ? -1 : Number(sign < 0)]), { class: "" })));
  const fold = (actor: Entry) => {
    const isOpen = !closed.includes(actor.path);
    const toggle = () => setClosed(isOpen ? [...closed, actor.path] : closed.filter(one => one !== actor.path));
    return isFlat || actor.children.length === 0 ? el("span", { class: "leaf" }, "·")
      : button(isOpen ? "▾" : "▸", toggle,
        { "class": "fold", "aria-expanded": isOpen, "aria-label": `Children of ${actor.path}` });
  };
  const sum = (of: (actor: Entry) => number) => group(entries!.reduce((total, actor) => total + of(actor), 0));
  return el("main", { class: "actors" },
    card("Actors", "tree",
      el("div", { class: "row" },
        el("input",
          { "type": "search", "placeholder": "path or type", "aria-label": "filter", "value": filter, onInput }),
        entries && el("span", { class: "dim" }, `${entries.length >= limit ? "The first " : ""}${sum(() => 1)} actors, `
          + `${sum(one => one.mailbox)} messages waiting, ${sum(one => one.restarts)} restarts`),
        entries?.length === actorsAtFirst && limit < actorsMax && button("Show more", () => setWantsAll(true)),
        root !== "/user" && el("a", { class: "button", href: addressWith({ below: "" }) }, "Whole tree")),
      entries?.length === actorsMax && note("To see further actors, select their parent, and show only its subtree."),
      table(Object.keys(columns), shown?.map(actor => row(actor, fold(actor), isFlat, actor.path === path)),
        "No actor matches the filter.", "", head)),
    h(ActorPanel, { path, key: path }), useDeadLetters());
}

/** In the order of the tree. The last list stays while a longer one loads. */
function useEntries(root: string, limit: number): Entry[] | undefined {
  const query = new URLSearchParams({ path: root, depth: "32", limit: String(limit) });
  const { value: tree, at = 0 } = useGet<Actor>(`actors?${query}`, { every: 2000 });
  const last = useRef<{ at: number; entries?: Entry[] }>({ at: 0 });
  return useMemo(() => {
    const before = new Map(last.current.entries?.map(actor => [actor.path, actor.processed]));
    const visit = (actor: Actor, depth: number): Entry[] => {
      const handled = Math.max(0, actor.processed - (before.get(actor.path) ?? actor.processed));
      const rate = 1000 * handled / Math.max(1, at - last.current.at);
      return [{ ...actor, depth, rate }, ...actor.children.flatMap(child => visit(child, depth + 1))];
    };
    if (tree)
      last.current = { at, entries: visit(tree, 0) };
    return last.current.entries;
  }, [tree]);
}

function row(actor: Entry, fold: View, isFlat: boolean, isChosen: boolean): Row {
  const { path, times, lastFailure: failure } = actor;
  const cells = [
    el("div", { class: "path", style: `padding-left: ${isFlat ? 0 : actor.depth * 1.3}em`, title: path }, fold,
      el("a", { href: addressWith({ path }) }, shownName(isFlat ? path : actor.name))),
    el("span", { class: "dim" }, actor.type), state(actor.state, actor.state),
    all(el("span", { class: "bar", style: `width: ${Math.min(60, Math.sqrt(actor.mailbox) * 6)}px` }),
      group(actor.mailbox)),
    actor.rate.toFixed(1), times?.handlingP99Microseconds.toFixed(0), times?.cpuSeconds.toFixed(2),
    el("span", { class: actor.restarts > 0 ? "warn" : "" }, group(actor.restarts)),
    failure && el("span", { class: "warn", title: `${failure.type}: ${failure.message}` },
      failure.at === undefined ? "yes" : time(failure.at)),
  ];
  // The whole row selects the actor, unless the click ends a selection of text.
  const onClick = (event: Event) => (event.target as Element).closest("a, button") || !getSelection()?.isCollapsed
    || navigate(addressWith({ path }));
  return { "key": path, "data-path": path, "class": isChosen ? "chosen" : "", cells, onClick };
}

function useDeadLetters(): View {
  const rows = useGet<Items<DeadLetter>>("deadletters").value?.items.slice(0, lettersShown).map(letter =>
    [letter.class, letter.recipient, letter.sender, letter.type, group(letter.count), time(letter.lastAt)]);
  return card("Dead letters", "letters", note("Messages that were not delivered or not handled, newest first."),
    table(["class", "recipient", "sender", "type", "count", "last"], rows, "No dead letters."));
}
