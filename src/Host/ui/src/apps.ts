import "./apps.css";
import { AppList } from "./app-list";
import { NewApp } from "./app-new";
import { AppPage } from "./app-page";
import { isAppName } from "./app-state";
import { card, el } from "./dom";
import { emptyState, updateAges } from "./widgets";

interface View { root: HTMLElement; load(parts: string[]): Promise<void> }

/** Shows what the address names: the list at /apps, an app at /apps/NAME/TAB, or a form at /new. */
export class Apps {
  readonly root = el("main", { class: "services apps" });
  readonly pollMilliseconds = 3000;
  private view?: View;
  private shown?: string;

  constructor(private readonly reload: () => void) {}

  async load(): Promise<void> {
    redirectEarlierAddress();
    const [top, ...parts] = location.pathname.split("/").filter(Boolean);
    const name = top === "apps" ? parts.shift() : undefined;
    if (this.shown !== (this.shown = `${top}/${name ?? ""}`)) {
      const hadFocus = this.root.contains(document.activeElement);
      this.view = top === "new" ? new NewApp() : name === undefined ? new AppList()
        : isAppName(name) ? new AppPage(name, this.reload) : noSuchApp();
      this.root.replaceChildren(this.view.root);
      if (hadFocus)
        Object.assign(this.root.querySelector("h1") ?? this.root, { tabIndex: -1 }).focus();
    }
    updateAges(this.root);
    await this.view!.load(parts);
  }

  /** Drops the view with its forms, its dialog and what it follows. */
  leave(): void {
    this.root.replaceChildren();
    this.shown = this.view = undefined;
  }
}

/** Until 0.6.0 an app was at /apps?app=NAME. */
function redirectEarlierAddress(): void {
  const name = new URLSearchParams(location.search).get("app");
  if (name && location.pathname === "/apps")
    history.replaceState(null, "", `/apps/${encodeURIComponent(name).replaceAll(".", "_")}`);
}

function noSuchApp(): View {
  const root = card("Not found", "", emptyState("No app can have this name", el("a", { href: "/apps" }, "All apps")));
  return { root, load: async () => undefined };
}
