import { h } from "preact";
import { BuildLog } from "./app-builds";
import { deployRow } from "./app-deploy-row";
import { TabProps } from "./app-state";
import { all, el, placeholder, View } from "./dom";
import { emptyState, section } from "./widgets";

/** All builds and versions of an app, or the build that the address names, with its log. */
export function DeploysTab({ name, state, parts: [number = ""] }: TabProps): View {
  if (!/^\d+$/.test(number)) {
    return section("Deploys", [], !state ? placeholder() : state.deploys.length === 0
      ? emptyState("No deploys yet", "The ", el("a", { href: `/apps/${name}` }, "overview"),
        " shows how to make the first one.")
      : el("ol", { class: "rows" }, state.deploys.map(one => deployRow(one, state.detail))));
  }
  const deploy = state?.deploys.find(one => one.build?.number === Number(number));
  return section(`Build ${number}`, el("a", { href: `/apps/${name}/deploys` }, "All deploys"),
    !state ? placeholder() : !deploy ? emptyState("No such build", "An app keeps its last 20 builds.") : all(
      el("ol", { class: "rows" }, deployRow(deploy, state.detail, false)),
      h(BuildLog, { build: deploy.build!, key: number })));
}
