import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { address, navigate } from "./address";
import { get, unlessMissing } from "./api";
import { AppLogLine, AppLogPage } from "./app-api";
import { TabProps } from "./app-state";
import { useData } from "./data";
import { button, card, el, placeholder, View, warning } from "./dom";
import { time } from "./format";

const [pageLines, searchMilliseconds] = [200, 60_000];

const parts = { "": "All lines", "output": "Output", "requests": "Requests", "problems": "Slow or failed" };
const submitForm = (event: Event) => (event.target as HTMLSelectElement).form!.requestSubmit();

/** The newest log lines of an app, from all nodes, or those that match a text or a time, from the oldest on. */
export function LogsTab({ name, state }: TabProps): View {
  const { search, searchParams: filter } = address.use();
  const isSearch = ["text", "from", "until"].some(field => filter.get(field));
  // Where the pages of a search begin, after the first.
  const [{ run, cursors }, setPaging] = useState({ run: 0, cursors: [] as string[] });
  // A search reads the whole log, so it is repeated only on request.
  const { value: page, at } = useData(isSearch ? JSON.stringify([search, run, cursors]) : search,
    () => fetchLines(name, filter, isSearch, cursors.at(-1)), { every: isSearch ? Infinity : 3000 });
  const [list, isAtEnd, shown] = [useRef<HTMLElement>(null), useRef(true), useRef<AppLogLine[]>(undefined)];
  // The lines stay while the user reads older ones or selects text.
  const isSelecting = getSelection()?.isCollapsed === false && list.current?.contains(getSelection()!.anchorNode);
  const isPaused = page !== undefined && shown.current !== undefined && (isSelecting || !isAtEnd.current) && !isSearch;
  const lines = shown.current = isPaused ? shown.current : page?.items;
  useLayoutEffect(() => list.current!.scrollTo(0, isSearch ? 0 : list.current!.scrollHeight), [lines]);

  function apply(event: Event): void {
    event.preventDefault();
    const values = [...new FormData(event.currentTarget as HTMLFormElement)].filter(([, value]) => value !== "");
    isAtEnd.current = true;
    setPaging({ run: run + 1, cursors: [] });
    navigate(`${location.pathname}?${new URLSearchParams(values as string[][])}`.replace(/\?$/, ""), true);
  }

  const onScroll = () => {
    const { scrollTop, clientHeight, scrollHeight } = list.current!;
    isAtEnd.current = scrollTop + clientHeight >= scrollHeight - 4;
  };
  const field = (label: string, key: string, attributes: object) =>
    el("label", {}, label, el("input", { name: key, defaultValue: filter.get(key) ?? "", ...attributes }));
  const services = state?.detail?.instances?.services ?? state?.detail?.instances?.items ?? [];
  const empty = search !== "" ? "No line matches."
    : page ? "No log lines yet." : "No log lines yet. Each build has a log under Deploys.";
  const onInput = (event: Event) =>
    event.target instanceof HTMLInputElement && event.target.value === "" && apply(event);
  return card("Logs", "app-log",
    el("form", { class: "log-tools", role: "search", onSubmit: apply, onInput },
      field("Search", "text", { type: "search", placeholder: "Text in the last week" }),
      field("Service", "service", { type: "search", placeholder: "All", list: "log-services" }),
      el("label", {}, "Show", el("select", { name: "part", value: filter.get("part") ?? "", onChange: submitForm },
        Object.entries(parts).map(([value, title]) => el("option", { value }, title)))),
      field("From", "from", { type: "datetime-local" }), field("Until", "until", { type: "datetime-local" }),
      el("button", { class: "button" }, "Find")),
    el("datalist", { id: "log-services" }, services.map(one => el("option", {}, one.name))),
    el("ol", { "class": "console", "tabindex": 0, "aria-label": "log lines", "ref": list, onScroll },
      lines?.length ? lines.map(row) : el("li", { class: "dim" }, at ? empty : placeholder())),
    el("div", { role: "status" },
      warning(page?.unreachable.length ? `Lines may be missing: no response from ${page.unreachable.join(", ")}.` : ""),
      warning(isPaused ? "Paused. Scroll to the end and clear the selection to see new lines." : "")),
    isSearch && el("div", { class: "buttons" },
      cursors.length > 0 && button("Earlier matches", () => setPaging({ run, cursors: cursors.slice(0, -1) })),
      page?.hasMore && button("Later matches", () => setPaging({ run, cursors: [...cursors, page.cursor] }))));
}

async function fetchLines(
  app: string, filter: URLSearchParams, isSearch: boolean, cursor?: string): Promise<AppLogPage | undefined> {
  const [from, until] = [filter.get("from"), filter.get("until")];
  const values = {
    limit: String(pageLines), grep: filter.get("text"), service: filter.get("service")?.trim(),
    part: filter.get("part") ?? "all", until: until && new Date(until).toISOString(),
    seconds: from && String(Math.max(0, Math.ceil((Date.now() - new Date(from).getTime()) / 1000))),
  };
  const query = new URLSearchParams(Object.entries(values).filter(([, value]) => value) as string[][]);
  const read = (after?: string) => get<AppLogPage>(
    `apps/${app}/logs?${query}${after ? `&cursor=${encodeURIComponent(after)}` : ""}`,
    isSearch ? searchMilliseconds : undefined);
  let page = await unlessMissing(read(cursor));
  const items = page?.items ?? [];
  while (page?.hasMore && items.length < pageLines) {
    page = await read(page.cursor);
    items.push(...page.items);
  }
  return page && { ...page, items: isSearch ? items : items.slice(-pageLines) };
}

function row(line: AppLogLine): View {
  const style = line.part ? (line.part === "problems" ? "warn" : "dim")
    : line.outcome === undefined ? "" : line.outcome === "Ok" ? "dim" : "error";
  return el("li", {}, el("span", { class: "dim figure" }, `${time(line.time)} ${line.node}`),
    el("span", { class: style }, line.text, line.outcome && ` (call ${line.callId})`));
}
