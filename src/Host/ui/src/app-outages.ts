/** What visitors get instead of an app: maintenance mode, and the app's own pages. */
import { Action } from "./action";
import { post, send } from "./api";
import { App } from "./app-api";
import { Setting } from "./app-setting-rows";

export function outageRows(app: App): Setting[] {
  const path = `apps/${app.name}/maintenance`;
  const effect = "Visitors get the maintenance page, while instances, workers and triggers continue.";
  const toggle: Action = app.isInMaintenance
    ? { name: "Turn off", needs: "manage", done: "Visitors reach the app again.", run: () => send("DELETE", path) }
    : {
      name: "Turn on", title: "Turn on maintenance mode", help: effect, done: "Maintenance mode is on.",
      needs: "manage", run: () => send("PUT", path),
    };
  return [
    { name: "Maintenance mode", value: app.isInMaintenance ? "On" : "Off", acts: [toggle] },
    pageRow(app, "maintenance", "Maintenance page"),
    { ...pageRow(app, "error", "Error page"), hint: "Browsers get it while the app is down or disabled." },
  ];
}

function pageRow({ name, pages }: App, page: string, title: string): Setting {
  const path = `apps/${name}/pages/${page}`;
  const replace: Action = {
    name: "Replace", title: `Replace the ${page} page`, submit: "Save", done: "The page is saved.", needs: "manage",
    fields: {
      HTML: {
        lines: "", isRequired: true,
        hint: "Up to 64 KiB, with its styles and images inline. Anybody may see it, also if the app is private.",
      },
    },
    run: html => post(path, { html }),
  };
  const reset: Action = {
    name: "Reset", title: `Reset the ${page} page`, warning: "Your HTML is deleted.", needs: "manage",
    run: () => send("DELETE", path),
  };
  return pages?.includes(page)
    ? { name: title, value: "Your own", acts: [replace, reset] }
    : { name: title, value: "Standard", acts: [replace] };
}
