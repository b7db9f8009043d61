import { describe, signIn } from "./api";
import { card, el, note, text } from "./dom";

/** The form for an admin token. The token itself is not stored. */
export function signInPage(): HTMLElement {
  const token = el("input", { type: "password", required: "", autocomplete: "current-password", autofocus: "" });
  const trouble = el("p", { class: "trouble", role: "alert" });
  const form = el("form", {}, el("label", {}, "admin token", token), el("button", { type: "submit" }, "sign in"));
  form.addEventListener("submit", event => {
    event.preventDefault();
    signIn(token.value).then(() => location.reload()).catch(error => text(trouble, describe(error)));
  });
  return el("main", { class: "services sign-in" }, card("Sign in", "", form, trouble,
    note("An administrator creates a token with: quil admin-token create NAME --scope all")));
}
