import "./controls.css";
import { h, render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { address, navigate } from "./address";
import { onlyApps, openSession, session, signOut, Status } from "./api";
import { Data, NodeStatus, useGet } from "./data";
import { Dialogs } from "./dialogs";
import { all, button, Child, el, View, withCode } from "./dom";
import { shareEvents } from "./live";
import { Menu, pageAt } from "./menu";
import { PageView } from "./page-view";
import { signInPage } from "./sign-in";
import { switchTheme } from "./theme";
import { elapsed } from "./widgets";

type Access = "unknown" | "unreachable" | "closed" | "open";

const retryMilliseconds = 2000;

const accessNotes: Partial<Record<Access, string>> = {
  unreachable: "No connection to the node; trying again.",
  closed: "You are not signed in. Enter a token, or open the link that `quil dashboard` prints.",
};

/** It polls while there is no session: pasting a URL with a token does not reload the page, and another tab may sign
 * in. */
function useAccess(): Access {
  const [access, setAccess] = useState<Access>("unknown");
  useEffect(() => {
    let timer: number;
    const check = async () => {
      const next = await openSession().then(isOpen => isOpen ? "open" : "closed", () => "unreachable") as Access;
      if (next === "open" && onlyApps() && !/^\/apps(\/|$)/.test(location.pathname))
        navigate("/apps", true);
      setAccess(next);
      clearTimeout(timer);
      if (next !== "open")
        timer = setTimeout(check, retryMilliseconds);
    };
    addEventListener("unauthorized", check);
    void check();
  }, []);
  return access;
}

function App(): View {
  const [access, { pathname }] = [useAccess(), address.use()];
  const [isOpen, page] = [access === "open", pageAt(pathname)];
  const hasStatus = isOpen && !onlyApps() && !session.isHolder;
  const status = useGet<Status>(hasStatus && "status", { every: 2000, from: "overview", isApart: true });
  useEffect(() => void (hasStatus && shareEvents()), [hasStatus]);
  // The browser's history lists an app's tab by this.
  const place = pathname.startsWith("/apps/") && pathname.split("/").slice(2).join(" ");
  const title = [place, status.value?.name, "QuilActors"].filter(Boolean).join(" · ");
  useEffect(() => void (document.title = title), [title]);
  return all(headerOf(status, isOpen), isOpen ? h(Menu, { current: page.path }) : el("div"), el("div", {},
    el("div", { class: "note", role: "status" },
      accessNotes[access] ? withCode(accessNotes[access]) : status.isStale && silenceOf(status)),
    healthOf(status), access === "closed" && signInPage(),
    isOpen && h(NodeStatus.Provider, { value: status },
      h(PageView, { view: page.view, isSilent: status.isStale === true }))), h(Dialogs, null));
}

function silenceOf({ at, error = "the node does not answer" }: Data<Status>): Child {
  return all(at ? all("No news from the node for ", elapsed(at), ", so nothing here is current: ") : "No status yet: ",
    withCode(error), ". Trying again.");
}

function headerOf({ value: status, isStale }: Data<Status>, isOpen: boolean): View {
  const misleads = status?.health?.ready === false && ["Following", "Leading"].includes(status.phase);
  const [label, look] = isStale ? ["Unknown", ""] : misleads ? ["Not ready", "degraded"]
    : [status?.phase, status?.phase.toLowerCase()];
  const logo = el("svg", { viewBox: "0 0 32 32", class: "logo", "aria-hidden": true }, el("path", {
    "d": "M8 24 24 8M8 24c0-9 6-15 16-16-1 10-7 16-16 16Z", "fill": "none", "stroke": "currentColor",
    "stroke-width": "2.4", "stroke-linejoin": "round",
  }));
  return el("header", {}, logo, el("span", { class: "brand" }, "QuilActors"), el("b", {}, status?.name),
    el("span", { class: `pill ${look}`, title: status?.phaseReason }, label),
    isOpen && button("sign out", () => void signOut(), { class: "sign-out" }),
    button("◐", switchTheme, { "class": "", "title": "switch theme", "aria-label": "switch theme" }));
}

function healthOf({ value: status, isStale }: Data<Status>): View {
  const issues = isStale ? [] : status?.health?.issues ?? [];
  return el("div", { class: `health ${status?.health?.ready === false ? "fault" : ""}`, role: "status" }, issues.map(
    issue => el("div", {}, withCode(`${issue.isFault ? "Not ready" : "Warning"}: ${issue.message}; ${issue.fix}`))));
}

render(h(App, null), document.getElementById("app")!);
