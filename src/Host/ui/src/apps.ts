import "./apps.css";
import { h } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { address } from "./address";
import { AppList } from "./app-list";
import { NewApp } from "./app-new";
import { AppPage, noSuchApp } from "./app-page";
import { isAppName } from "./app-state";
import { el, View } from "./dom";

/** Shows what the address names: the list at /apps, an app at /apps/NAME/TAB, or a form at /new. */
export function Apps(): View {
  const [{ pathname }, main] = [address.use(), useRef<HTMLElement>(null)];
  const [top, name, ...parts] = pathname.split("/").filter(Boolean);
  // The link that has led here may be gone, and the keyboard would then begin at the menu again.
  useLayoutEffect(() => {
    if (document.activeElement === document.body)
      main.current!.focus({ preventScroll: true });
  }, [pathname]);
  return el("main", { class: "services apps", tabindex: -1, ref: main },
    top === "new" ? h(NewApp, { asked: name ?? "" }) : !name ? h(AppList, null)
    : isAppName(name) ? h(AppPage, { name, parts, key: name })
    : noSuchApp("No app can have this name"));
}
