import { Action } from "./action";
import { send } from "./api";
import { AppDetail } from "./app-api";
import { Setting, settingRows } from "./app-setting-rows";
import { buttons } from "./dialogs";
import { Child, note } from "./dom";
import { section } from "./widgets";

/** The private names by which an app reaches others. */
export function linkCard({ app }: AppDetail): Child {
  const change = (method: "PUT" | "DELETE", other: string, service: string) => send(method,
    `apps/${app.name}/links/${encodeURIComponent(other)}${service && `?service=${encodeURIComponent(service)}`}`);
  const add: Action = {
    name: "Add a link",
    fields: {
      App: { isRequired: true, example: "shop" },
      Service: { example: "postgres", hint: "Empty for the web process. Variables come with the next restart." },
    },
    run: (other, service) => change("PUT", other.trim(), service.trim()),
  };
  const rows = (app.links ?? []).map((link): Setting => ({
    name: link.app, value: link.ports.map(port => `${link.host}:${port}`).join(", "), hint: link.variables.join(", "),
    acts: [{
      name: "Remove", title: `Remove the link to ${link.host}`, warning: "Its connections end at once.",
      run: () => change("DELETE", link.app, link.service ?? "web"),
    }],
  }));
  return section("Links", buttons([add]), rows.length > 0 ? settingRows(rows) : note("It reaches no other app."));
}
