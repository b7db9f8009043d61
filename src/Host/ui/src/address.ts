/** The address names the page and what is selected on it, so both outlast a reload. */
import { Store } from "./store";

export const address = new Store(new URL(location.href));

/** Opens an address of the dashboard without loading the document again. */
export function navigate(href: string, replaces = false): void {
  const next = new URL(href, location.href);
  if (next.pathname !== location.pathname)
    scrollTo(0, 0);
  history[replaces || next.href === location.href ? "replaceState" : "pushState"](null, "", next);
  address.set(next);
}

/** Empty if the address lacks it. */
export const useParameter = (name: string) => address.use().searchParams.get(name) ?? "";

/** The present address with other parameters. An empty one is removed. */
export function addressWith(parameters: Record<string, string>): string {
  const all = Object.entries({ ...Object.fromEntries(new URLSearchParams(location.search)), ...parameters });
  const query = String(new URLSearchParams(all.filter(([, value]) => value !== "")));
  return location.pathname + (query && `?${query}`);
}

addEventListener("popstate", () => address.set(new URL(location.href)));
document.addEventListener("click", event => {
  const link = (event.target as Element).closest("a");
  if (link?.origin !== location.origin || link.download || event.ctrlKey || event.metaKey || event.shiftKey)
    return;
  event.preventDefault();
  navigate(link.href);
});
