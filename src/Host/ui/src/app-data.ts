import { Action, when } from "./action";
import { get, may, post, send } from "./api";
import { AppActor, AppDatabase, AppDetail, AppService, Paged } from "./app-api";
import { confirmed, nameField } from "./app-setting-rows";
import { findApp, Store, TabProps } from "./app-state";
import { buttons } from "./dialogs";
import { all, card, el, note, placeholder, state, stats, View, withCode } from "./dom";
import { bytes, group, time } from "./format";
import { call, pagedCard, PagedListing } from "./service-card";
import { download } from "./transfers";
import { callout, emptyState, section } from "./widgets";

interface Restored { undoPosition?: number; undoAt: string; problem?: string; wasDamaged: boolean }
interface DeadLetter {
  Body: string; Attributes: { SentTimestamp: string }; MessageAttributes?: Record<string, { StringValue?: string }>;
}

const previewChars = 200;
const warningShare = 0.8;

export const undeleting = "For seven days, the command quil app undelete brings the data back.";

/** The database or volume of an app, the state of its actors, and its dead letters. */
export function DataTab({ name, state: app }: TabProps): View {
  if (!app)
    return card("Data", "", placeholder());
  const { detail, store } = app;
  const isProcess = detail?.settings.process !== undefined;
  const hasActors = detail !== undefined && !isProcess && may("all");
  const postgres = detail?.instances?.services?.find(one => one.name === "postgres");
  return all(
    store ? storeCard(name, store, !detail) : !hasActors && card("Data", "", detail
      ? emptyState("This app has no database or volume", withCode(
        "Files that it writes are lost at each restart. Deploy it with `--database`, `--with postgres` or "
        + "`--volume FOLDER`, or add such a line to Flags in the settings."))
      : emptyState("No data yet", "A database or a volume appears here with the first deploy.")),
    postgres && postgresCard(name, postgres),
    hasActors && pagedCard(actorsOf(name)),
    detail && may("all") && (!isProcess || detail.deadLetters > 0 || detail.settings.triggers.length > 0)
      && pagedCard(deadLettersOf(detail)));
}

export function keptDataText({ kind, data }: Store): string {
  return `A removed app has left its ${kind} of ${bytes(data.bytes)} here. A new app of this name gets it only with `
    + "the flag `adopt-data`.";
}

/** Deletes what a removed app has left. */
export function deletingData(name: string): Action {
  return {
    name: "Delete the data", fields: nameField(name), done: "The data is deleted.",
    warning: `All builds and settings under this name are lost. ${undeleting}`,
    run: typed => confirmed(name, typed, async () => {
      if (await findApp(name))
        throw new Error("An app of this name has been deployed meanwhile.");
      await send("DELETE", `apps/${name}?withData=true`);
      return { goTo: "/apps" };
    }),
  };
}

function storeCard(name: string, store: Store, isKept: boolean): View {
  const { kind, data } = store;
  const isLarge = data.bytes >= warningShare * data.limitBytes;
  const problem = isKept ? keptDataText(store)
    : data.problem ?? (isLarge ? `The app stops above ${bytes(data.limitBytes)}.` : "");
  const [path, [file, extension]] = [`apps/${name}/${kind}`, kind === "volume" ? ["files", "tar"] : ["file", "db"]];
  const saving: Action = {
    name: "Download", done: "The download has begun.",
    run: () => download(`${path}/${file}`, new URLSearchParams(), `${name}.${extension}`, path),
  };
  return section(kind === "volume" ? "Volume" : "Database",
    buttons([saving, ...isKept ? [deletingData(name)] : restoring(name, store)]),
    problem && callout("warn", withCode(problem)),
    el("p", {}, state(data.state, { replicating: "running", failing: "failed" }[data.state])),
    stats({
      primary: data.primary, size: bytes(data.bytes), position: group(data.position), history: bytes(data.historyBytes),
    }),
    note(`${volumeText(data)}Last changed at ${time(data.changed)}. `
      + `It can be restored to any time since ${time(data.earliest)}.`));
}

function postgresCard(name: string, { image }: AppService): View {
  return section("PostgreSQL",
    buttons([{
      name: "Change the password", needs: "manage", done: "The app runs with a new password.",
      warning: "The app and its services restart, and clients that have the old password are locked out.",
      run: () => post(`apps/${name}/postgres/password`),
    }]),
    stats({ image }),
    el("p", {}, withCode(`\`quil app postgres psql ${name}\` opens a shell, and `
      + `\`quil app postgres upgrade ${name} VERSION\` tries a major upgrade on a branch before it switches.`)));
}

function restoring(name: string, { kind, data }: Store): Action[] {
  // The browser remembers the last restore. One from before this history began is that of an earlier app.
  const key = `quil-restore/${name}`;
  const last: Restored | null = JSON.parse(localStorage.getItem(key) ?? "null");
  const canUndo = last && !last.wasDamaged && Date.parse(last.undoAt) >= Date.parse(data.earliest);
  const restore = async (at: string) => {
    const result = await post<Restored>(`apps/${name}/${kind}/restore?at=${encodeURIComponent(at)}`);
    localStorage.setItem(key, JSON.stringify(result));
    return { notes: result.problem ? [result.problem] : [] };
  };
  const done = "The data is restored.";
  return [{
    name: "Restore", title: `Restore the ${kind}`, done,
    warning: "The app restarts on its data of that time, without the later changes.",
    fields: { "Local time": { time: true, hint: "The changes of that second are kept." }, ...nameField(name) },
    run: (at, typed) => confirmed(name, typed, () => {
      const end = new Date(new Date(at).getTime() + 999);
      if (end < new Date(data.earliest))
        throw new Error(`The history begins at ${time(data.earliest)}.`);
      return restore(end.toISOString());
    }),
  }, ...when(canUndo, {
    name: "Undo the restore", done, run: () => restore(`position:${last!.undoPosition}`),
    warning: `The app restarts on its data of ${last && time(last.undoAt)}, without the changes since the restore.`,
  })];
}

function volumeText({ paths, files, standby, isStandbyReady }: AppDatabase): string {
  if (!paths)
    return "";
  const spare = standby ? `The standby ${standby} is ${isStandbyReady ? "ready" : "catching up"}` : "It has no standby";
  return `Files and folders in ${paths.join(", ") || "the volume"}: ${group(files ?? 0)}. ${spare}. `;
}

function actorsOf(app: string): PagedListing<AppActor> {
  return {
    title: "Actors", columns: ["class", "id", "keys", "size", "alarm"], empty: "No actor has stored state.",
    from: async after => {
      const query = after ? `?after=${encodeURIComponent(String(after))}` : "";
      const page = await get<Paged<AppActor>>(`apps/${app}/actors${query}`);
      return [page.items, page.next];
    },
    cells: one => [one.class, one.id, group(one.keys), bytes(one.bytes), one.alarm && time(one.alarm)],
  };
}

function deadLettersOf({ deadLetters, deadLetterQueue: QueueUrl }: AppDetail): PagedListing<DeadLetter> {
  return {
    title: "Oldest dead letters", columns: ["sent", "cause", "message"], empty: "No dead letters.",
    from: async () => {
      const input = { QueueUrl, MaxNumberOfMessages: 10, MessageAttributeNames: ["All"] };
      const peeked = deadLetters === 0 ? {} : await call<{ Messages?: DeadLetter[] }>("sqs/PeekMessages", input);
      return [peeked.Messages ?? []];
    },
    cells: ({ Body, Attributes, MessageAttributes }) => [
      time(new Date(Number(Attributes.SentTimestamp)).toISOString()), MessageAttributes?.ERROR_MESSAGE?.StringValue,
      Body.length > previewChars ? `${Body.slice(0, previewChars)}…` : Body,
    ],
    acts: letter => [{ name: "Show", title: "Dead letter", run: async () => JSON.stringify(letter, null, 2) }],
  };
}
