import { FunctionComponent, h } from "preact";
import { useMemo } from "preact/hooks";
import { pageData, reloadAll, Stale } from "./data";
import { all, button, el, View, withCode } from "./dom";
import { elapsed } from "./widgets";

const errorsShown = 2;

/** Shows a page, and says whether it is loading, or since when it could not be updated. */
export function PageView({ view, isSilent }: { view: FunctionComponent; isSilent: boolean }): View {
  const data = pageData.use();
  const stale = data.filter(one => one.isStale);
  const state = stale.length > 0 || isSilent ? "failed" : data.some(one => !one.at) ? "loading" : "ready";
  const errors = [...new Set(stale.map(one => one.error ?? "the node does not answer"))].slice(0, errorsShown);
  const since = Math.min(...stale.map(one => one.at ?? Infinity));
  return el("div", { class: "page", "data-state": state },
    el("div", { class: "page-loading", role: "status" }, "Loading…"),
    el("div", { class: "page-error", role: "alert" }, el("span", {}, stale.length > 0 && all(
      "This page could not be updated", since < Infinity && all(" for ", elapsed(since)), ": ",
      withCode(errors.join("; ")))), button("Retry now", reloadAll, { class: "link" })),
    h(Stale.Provider, { value: state === "failed" }, useMemo(() => h(view, null), [view])));
}
