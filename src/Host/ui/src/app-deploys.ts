import { buildLog } from "./app-builds";
import { deployRow } from "./app-deploy-row";
import { AppContext, AppState, Tab } from "./app-state";
import { el } from "./dom";
import { emptyState, section, Slot } from "./widgets";

/** All builds and versions of an app. */
export class DeploysTab implements Tab {
  private readonly list = new Slot();
  readonly root = section("Deploys", [], this.list.root);

  constructor(private readonly context: AppContext) {}

  show({ deploys, detail }: AppState): void {
    this.list.draw([deploys, detail?.app.version], () => [deploys.length === 0
      ? emptyState("No deploys yet", "The ", el("a", { href: `/apps/${this.context.name}` }, "overview"),
        " shows how to make the first one.")
      : el("ol", { class: "rows" }, ...deploys.map(one => deployRow(this.context, one, detail)))]);
  }
}

/** One build with its log. */
export class BuildTab implements Tab {
  private readonly summary = new Slot();
  readonly root: HTMLElement;
  private log?: HTMLElement;

  constructor(private readonly context: AppContext, private readonly number: number) {
    this.root = section(
      `Build ${number}`, [el("a", { href: `/apps/${context.name}/deploys` }, "All deploys")], this.summary.root);
  }

  show({ deploys, detail }: AppState): void {
    const deploy = deploys.find(one => one.build?.number === this.number);
    this.summary.draw([deploy, detail?.app.version], () => [deploy
      ? el("ol", { class: "rows" }, deployRow(this.context, deploy, detail, false))
      : emptyState("No such build", "An app keeps its last 20 builds.")]);
    if (deploy)
      this.log ??= this.root.appendChild(buildLog(deploy.build!));
    else {
      this.log?.remove();
      this.log = undefined;
    }
  }
}
