import { h } from "preact";
import { signIn } from "./api";
import { card, el, note, View } from "./dom";
import { Form } from "./form";

/** The form for an admin token. The token itself is not stored. */
export function signInPage(): View {
  const act = {
    name: "sign in", fields: { "admin token": { secret: true, isRequired: true } },
    run: (token: string) => signIn(token).then(() => location.reload()),
  };
  return el("main", { class: "services sign-in" }, card("Sign in", "", h(Form, { act }),
    note("An administrator creates a token with `quil admin-token create NAME --scope all`.")));
}
