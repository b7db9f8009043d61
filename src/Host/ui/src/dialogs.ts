/** The buttons of actions, with their dialogs and the notices of their outcomes. */
import { createContext, h, isValidElement } from "preact";
import { useContext, useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Action, isRepeat, Outcome, pending, perform, progress } from "./action";
import { address } from "./address";
import { describe, may } from "./api";
import { question } from "./consent";
import { all, button, Child, el, View, withCode } from "./dom";
import { Form } from "./form";
import { Store } from "./store";
import { copyable } from "./widgets";

/** An action on one subject. With a result, its dialog only shows that. */
interface Request { id: string; act: Action; about: string; result?: Child }

interface Notice { lines: string[]; kind: "brief" | "lasting" | "error" }

const noticeMilliseconds = 6000;
const asked = new Store<(Request & { path: string; key: number }) | undefined>(undefined);
const notice = new Store<Notice | undefined>(undefined);
let dialogCount = 0;

/** What all actions below it concern, such as an app. */
export const Scope = createContext("");

/** @param subject Tells the buttons from those of other rows. */
export function buttons(acts: Action[], subject = ""): View {
  return all(acts.filter(act => may(act.needs ?? "all")).map(act => h(ActionButton, { act, subject, key: act.name })));
}

function ActionButton({ act, subject }: { act: Action; subject: string }): View {
  const about = [useContext(Scope), subject].filter(Boolean).join(" · ");
  const id = `${about}: ${act.title ?? act.name}`;
  return el("button", {
    type: "button", class: `button ${act.isPrimary ? "primary" : act.warning ? "careful" : ""}`,
    "aria-label": subject ? `${act.name}: ${subject}` : undefined,
    "aria-disabled": pending.use().includes(id) || undefined,
    onClick: (event: Event) => isRepeat(event) || pending.value.includes(id) || void choose({ id, act, about }),
  }, act.name);
}

async function choose(request: Request): Promise<void> {
  const [{ id, act }, path] = [request, location.pathname];
  try {
    if (!act.prepare && !act.fields && !act.warning && !act.help) {
      finish(request, await perform(id, () => act.run()));
      return;
    }
    const current = act.prepare && await perform(id, act.prepare);
    if (path === location.pathname)
      ask({ ...request, act: { ...act, ...current } });
  } catch (error) {
    fail(request, describe(error));
  }
}

function ask(request: Request): void {
  asked.set({ ...request, path: location.pathname, key: ++dialogCount });
}

/** Closes the open dialog, since its subject is gone, unless its own action is the cause. */
export function withdrawDialog(reason: string): void {
  if (asked.value && !asked.value.result && !pending.value.includes(asked.value.id)) {
    asked.set(undefined);
    notice.set({ lines: [reason], kind: "error" });
  }
}

const nameOf = ({ act, about }: Request) => (act.title ?? act.name) + (about && ` (${about})`);

function fail(request: Request, failure: string): void {
  notice.set({ lines: [`Failed: ${nameOf(request)}.`, failure], kind: "error" });
}

/** A result may be a secret that is shown only once, so it appears even if the user has gone elsewhere. */
function finish(request: Request, result: unknown): void {
  const { act } = request;
  if (typeof result === "string" || isValidElement(result)) {
    ask({ ...request, result: typeof result === "string" ? copyable(result, act.name) : result });
    return;
  }
  const { notes = [], goTo } = (result ?? {}) as Outcome;
  const done = act.done ?? (goTo === undefined ? `Done: ${nameOf(request)}.` : []);
  notice.set({ lines: [done, notes].flat().filter(Boolean), kind: notes.length > 0 ? "lasting" : "brief" });
}

/** The open dialog and the newest notice. A dialog belongs to its page, and leaves with it. */
export function Dialogs(): View {
  const [request, shown, step, { pathname }] = [asked.use(), notice.use(), progress.use(), address.use()];
  useLayoutEffect(() => void (asked.value && asked.value.path !== pathname && asked.set(undefined)), [pathname]);
  useEffect(() => {
    const timer = shown?.kind === "brief" ? setTimeout(() => notice.set(undefined), noticeMilliseconds) : undefined;
    return () => clearTimeout(timer);
  }, [shown]);
  const lines = step && !request ? [step] : shown?.lines ?? [];
  const consent = question.use();
  return all(request && h(Dialog, { request, key: request.key }), consent && h(Consent, consent),
    el("div", { class: `toast ${shown?.kind ?? ""}`, role: "status" }, lines.length > 0 && all(
      el("div", {}, lines.map(line => el("p", {}, withCode(line)))),
      button("Dismiss", () => notice.set(undefined), { class: "link" }))));
}

function Consent({ title, loss, yes, no, answer }: NonNullable<typeof question.value>): View {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  const onClose = () => answer(dialog.current!.returnValue === "agreed");
  const choice = (label: string, value: string) => el("button", {
    type: "button", class: value ? "button grave" : "button", autofocus: !value,
    onClick: (event: Event) => isRepeat(event) || dialog.current!.close(value),
  }, label);
  return el("dialog", { "ref": dialog, "aria-label": title, onClose }, el("h2", {}, title), el("p", {}, withCode(loss)),
    el("div", { class: "buttons" }, choice(yes, "agreed"), choice(no, "")));
}

function Dialog({ request }: { request: Request }): View {
  const { id, act, about, result } = request;
  const [dialog, [below, setBelow]] = [useRef<HTMLDialogElement>(null), useState<Child>(undefined)];
  const isPending = pending.use().includes(id);
  const close = () => dialog.current?.close();
  useLayoutEffect(() => dialog.current!.showModal(), []);

  function onEnd(outcome: unknown, failure?: string): void {
    if (failure !== undefined) {
      if (!dialog.current?.open)
        fail(request, failure);
    } else if (act.staysOpen && dialog.current?.open)
      setBelow(outcome as Child);
    else {
      close();
      finish(request, outcome);
    }
  }

  // Closing the dialog does not stop the request. A key that is held down must not answer a warning.
  const closer = el("button", {
    type: "button", class: "button", autofocus: act.warning !== undefined && !act.fields,
    onClick: (event: Event) => isRepeat(event) || close(),
  }, isPending || result ? "Close" : "Cancel");
  const [title, words] = [act.title ?? act.name, act.warning ?? act.help];
  const onClose = () => asked.value === request && asked.set(undefined);
  return el("dialog", { ref: dialog, "aria-label": `${about}: ${title}`, onClose },
    el("p", { class: "dim" }, about), el("h2", {}, title),
    result ? all(result, el("div", { class: "buttons" }, closer))
      : all(words && el("p", {}, withCode(words)), h(Form, { act, id, onEnd }, closer), below));
}
