import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, describe, get, Items, post, readMilliseconds } from "./api";
import { Conversation, Line } from "./chat-api";
import { reloadAll, useData } from "./data";
import { button, el, placeholder, View, warning, withCode } from "./dom";
import { time } from "./format";
import { Store } from "./store";

const pageLines = 100;

/** By conversation. They outlast a visit to another page. */
const drafts = new Store<Record<string, string>>({});

/** Messages leave in the order in which they were written. */
let sends: Promise<unknown> = Promise.resolve();

/** The messages of one conversation, and the draft of the next. */
export function Talk({ shown }: { shown: Conversation }): View {
  // The line before the page that is shown; undefined follows the newest.
  const [after, setAfter] = useState<number>();
  const [[fault, setFault], [isMixed, setMixed]] = [useState(""), useState(shown.route === "Mix")];
  const [list, isAtEnd, { id }] = [useRef<HTMLElement>(null), useRef(true), shown];
  const lines = useData(`${after}`, async () => {
    const { items } = await get<Items<Line>>(`chat/lines?with=${id}&limit=${pageLines}&after=${after ?? ""}`);
    if (shown.unread > 0 && items.length > 0)
      await post("chat/read", { with: id, line: items.at(-1)!.number }, readMilliseconds);
    return items;
  }, { every: 10_000, revision: `${shown.last} ${shown.waiting}` }).value;
  useLayoutEffect(() => void (isAtEnd.current && list.current!.scrollTo(0, list.current!.scrollHeight)), [lines]);
  const setDraft = (text: string) => drafts.set({ ...drafts.value, [id]: text });

  function turn(pages: number): void {
    const newest = shown.last - pageLines;
    const next = Math.max(0, (after ?? newest) + pages * pageLines);
    setAfter(next >= newest ? undefined : next);
  }

  function send(event: Event): void {
    event.preventDefault();
    const text = drafts.value[id] ?? "";
    if (text.trim() === "")
      return;
    isAtEnd.current = true;
    setDraft("");
    setAfter(undefined);
    setFault("");
    const said = { with: id, text, route: isMixed ? "Mix" : "Mesh" };
    sends = sends.then(() => post("chat/send", said, readMilliseconds)).then(reloadAll, error => {
      // Only a refusal proves that the message was not delivered.
      const isRefused = error instanceof ApiError && error.status >= 400 && error.status < 500;
      if (isRefused)
        setDraft(`${text}\n${drafts.value[id] ?? ""}`.trimEnd());
      setFault(isRefused ? describe(error) : `${describe(error)}. If it does not appear above, send it again: ${text}`);
    });
  }

  const onScroll = () => {
    const { scrollHeight, scrollTop, clientHeight } = list.current!;
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < 40;
  };
  return el("section", { class: "card talk" },
    el("div", { class: "row" }, el("h2", {}, shown.name),
      lines?.length === pageLines && lines[0].number > 1 && button("Earlier", () => turn(-1)),
      after !== undefined && button("Later", () => turn(1))),
    warning(shown.trouble),
    el("div", { "class": "lines", "role": "log", "aria-label": "messages", "tabindex": 0, "ref": list, onScroll },
      lines?.map(message) ?? placeholder()),
    el("p", { class: "fault", role: "alert" }, fault && withCode(fault)),
    el("form", { onSubmit: send },
      el("textarea", {
        "rows": 2, "placeholder": "Write a message", "aria-label": "message", "value": drafts.use()[id] ?? "",
        "onInput": (event: Event) => setDraft((event.target as HTMLTextAreaElement).value),
        "onKeyDown": (event: KeyboardEvent) =>
          event.key === "Enter" && !event.shiftKey && !event.isComposing && send(event),
      }),
      el("div", { class: "row" }, el("label", { class: "grow" },
        el("input",
          { type: "checkbox", checked: isMixed, disabled: shown.isGroup, onChange: () => setMixed(!isMixed) }),
        " through the mixnet"), el("button", { class: "button primary" }, "Send"))));
}

function message(line: Line): View {
  const notes = [time(line.at), line.kind !== "Notice" && line.route === "Mix" && "mix", line.isWaiting && "sending"];
  return el("div", { class: `message ${line.kind.toLowerCase()}`, key: line.number },
    el("small", {}, el("bdi", {}, line.from), " ", notes.filter(Boolean).join(" · ")),
    el("p", { dir: "auto" }, line.text));
}
