import "./overview.css";
import { h } from "preact";
import { useContext } from "preact/hooks";
import { Earnings, may, Members } from "./api";
import { App, Paged, totals } from "./app-api";
import { wayLinks } from "./app-new";
import { stateLabel } from "./app-processes";
import { Data, NodeStatus, Stale, useGet } from "./data";
import { card, Child, el, fitted, note, placeholder, table, verdict, View, withCode } from "./dom";
import { group, quil } from "./format";
import { StorageStatus } from "./storage";
import {
  appsVerdict, BackupStatus, backupVerdict, dataVerdict, isTroubled, recoveryVerdict, stateOfApp, Verdict,
} from "./verdicts";
import { outsideLink, section } from "./widgets";

const appsShown = 10;

/** Whether apps are up and data is safe, the last backup, earnings, and what needs attention. Each part depends only on
 * its own data, because some requests wait or fail while there is no majority. */
export function Overview(): View {
  const [status, apps, members] = [useContext(NodeStatus), useGet<Paged<App>>("apps"), useGet<Members>("members")];
  const [storage, backups] = [useGet<StorageStatus>("storage/status"), useGet<BackupStatus>("backups/status")];
  const earnings = useGet<Earnings>("earnings");
  const shown = apps.value?.items.toSorted((a, b) => Number(isTroubled(b)) - Number(isTroubled(a))).slice(0, appsShown);
  const since = (data: Data<unknown>, content: Child) =>
    h(Stale.Provider, { value: Boolean(data.isStale || status.isStale) }, content);

  function answer(title: string, href: string, needed: Data<unknown>[], judge: () => Verdict): View {
    const stale = [...needed, status].find(one => one.isStale);
    const found: Verdict | undefined = stale
      ? { tone: "warn", headline: "Unknown", detail: stale.error ?? "The node does not answer." }
      : needed.every(one => one.value) ? judge() : undefined;
    return card(title, "answer", fitted("a", { href, class: `headline ${found?.tone ?? ""}` }, found?.headline),
      el("p", { class: "dim" }, found ? withCode(found.detail) : placeholder()));
  }

  const problems = [
    ...(status.value?.health?.issues ?? []).toSorted((a, b) => Number(b.isFault) - Number(a.isFault))
      .map(issue => problem(issue.isFault, issue.message, withCode(issue.fix))),
    ...(apps.isStale ? [] : shown ?? []).filter(isTroubled).map(app => problem(true,
      `the app ${app.name} is ${stateOfApp(app)}`, el("a", { href: `/apps/${app.name}/logs` }, "Open its logs"))),
  ];
  const active = () => members.value!.items.filter(one => one.state === "Active").length;
  return el("main", { class: "overview" },
    answer("Apps", "/apps", [apps], () => appsVerdict(apps.value!)),
    answer("Data", "/storage", [status, members, storage], () => dataVerdict(status.value!, active(), storage.value!)),
    answer("Last backup", "/storage", backups.value?.schedule ? [backups] : [backups, storage],
      () => backupVerdict(backups.value!) ?? recoveryVerdict(storage.value!)),
    answer("Earned by this node, QUIL", "/earnings", [earnings], () => earningsVerdict(earnings.value!)),
    shown?.length === 0 && may("all") && card("Deploy your first app", "wide first-app", wayLinks(), note(
      "From a terminal, `quil app deploy FOLDER --public` deploys a project, and `quil env` prints the keys of S3.")),
    card("Needs attention", "wide attention", since(status, !status.value?.health ? placeholder()
      : verdict(problems.length > 0 ? problems : note("Nothing. This node passes its health checks.")))),
    shown?.length !== 0 && el("div", { class: "wide" }, since(apps, appList(shown))));
}

function appList(apps?: App[]): View {
  return section("Your apps", may("all") && el("a", { class: "button", href: "/new" }, "New app"),
    table(["app", "state", "version", "calls", "errors", "address"], apps?.map(app => {
      const { calls, errors } = totals(app);
      return [
        el("a", { href: `/apps/${app.name}` }, app.name), stateLabel(stateOfApp(app)), app.version, group(calls),
        el("span", { class: errors > 0 ? "error" : "" }, group(errors)), app.url && outsideLink(app.url),
      ];
    }), ""));
}

function earningsVerdict({ pending, totalUnits, hourUnits, confirmedUnits }: Earnings): Verdict {
  return pending ? { tone: "plain", headline: "–", detail: "The journal is being read." } : {
    tone: "plain", headline: quil(totalUnits),
    detail: `${quil(hourUnits)} in the last hour; ${quil(confirmedUnits)} is final.`,
  };
}

function problem(isFault: boolean, message: string, fix: Child): View {
  return el("p", { class: "problem" }, el("b", { class: isFault ? "error" : "warn" }, isFault ? "Fault" : "Warning"),
    el("span", {}, withCode(message), el("br"), el("span", { class: "dim" }, fix)));
}
