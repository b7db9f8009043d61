import { el } from "./dom";
import { Page } from "./page-view";

/** Opens an address of the dashboard without loading the document again. */
export function navigate(address: string): void {
  if (new URL(address, location.href).href !== location.href)
    history.pushState(null, "", address);
  scrollTo(0, 0);
  dispatchEvent(new PopStateEvent("popstate"));
}

/** The page that an address belongs to. The forms at /new are part of the page Apps. */
export function pageOf(path: string): string {
  return /^\/(apps|new)(\/|$)/.test(path) ? "/apps" : path;
}

/** The links to the pages, grouped by task. */
export class Menu {
  readonly root = el("nav", { class: "menu", "aria-label": "Pages" });
  private readonly groups = new Map<string, HTMLElement>();
  private readonly entries = new Map<string, { link: HTMLElement; page: Page }>();

  /** Any link to a page, also within another page, is opened by `navigate`. */
  constructor() {
    document.addEventListener("click", event => {
      const link = (event.target as Element).closest("a");
      const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey;
      if (link?.origin !== location.origin || !this.entries.has(pageOf(link.pathname)) || opensElsewhere)
        return;
      event.preventDefault();
      navigate(link.href);
    });
  }

  add(group: string, path: string, title: string, page: Page): void {
    if (!this.groups.has(group))
      this.groups.set(group, this.root.appendChild(el("section", {}, group && el("h2", {}, group))));
    this.entries.set(path, { link: this.groups.get(group)!.appendChild(el("a", { href: path }, title)), page });
  }

  /** Marks the page of the current address, and returns it. */
  select(): Page {
    const { link: current, page } = this.entries.get(pageOf(location.pathname)) ?? this.entries.get("/")!;
    for (const { link } of this.entries.values())
      link.ariaCurrent = link === current ? "page" : null;
    this.root.scrollLeft = current.offsetLeft - (this.root.clientWidth - current.offsetWidth) / 2;
    return page;
  }
}
