import { Action } from "./action";
import { get, linkTo, may, post } from "./api";
import { AppActor, AppDatabase, AppDetail, Paged } from "./app-api";
import { AppContext, AppState, Tab } from "./app-state";
import { confirmed, nameField } from "./app-setting-rows";
import { card, Child, el, note, stats, withCode } from "./dom";
import { bytes, group, time } from "./format";
import { call, Listing, ServiceCard } from "./service-card";
import { callout, emptyState, section, Slot } from "./widgets";

interface Restored { undoPosition?: number; problem?: string; wasDamaged: boolean }
interface DeadLetter {
  Body: string; Attributes: { SentTimestamp: string }; MessageAttributes?: Record<string, { StringValue?: string }>;
}

const previewChars = 200;
const warningShare = 0.8;

/** The position before the last restore, which outlasts a change of the tab. */
const undoPositions = new WeakMap<AppContext, number | undefined>();

/** The database or volume of an app, the state of its actors, and its dead letters. */
export class DataTab implements Tab {
  private readonly store = new Slot("stack", card("Data", "", new Slot().root));
  private readonly actors: ServiceCard<AppActor>;
  private readonly letters: ServiceCard<DeadLetter>;
  readonly root: HTMLElement;
  private detail?: AppDetail;

  constructor(private readonly context: AppContext) {
    this.actors = new ServiceCard(actorsOf(context.name), context.dialogs);
    this.letters = new ServiceCard(deadLettersOf(() => this.detail!), context.dialogs);
    this.actors.root.hidden = this.letters.root.hidden = true;
    this.root = el("div", { class: "stack" }, this.store.root, this.actors.root, this.letters.root);
  }

  async show({ detail }: AppState): Promise<void> {
    this.detail = detail;
    const [data, isProcess] = [detail?.volume ?? detail?.database, detail?.settings.process !== undefined];
    const hasActors = detail !== undefined && !isProcess && may("all");
    this.store.draw([data, !detail, hasActors, undoPositions.get(this.context)], () => [
      data ? this.storeCard(data, detail!.volume ? "volume" : "database") : !hasActors && card("Data", "", detail
        ? emptyState("This app has no database or volume", ...withCode(
          "Files that it writes are lost at each restart. Deploy it with `--database`, `--with postgres` or "
          + "`--volume FOLDER`, or add such a line to Flags in the settings."))
        : emptyState("No data yet", "A database or a volume appears here with the first deploy.")),
    ]);
    this.actors.root.hidden = !hasActors;
    this.letters.root.hidden = !detail || !may("all")
      || (isProcess && detail.deadLetters === 0 && detail.settings.triggers.length === 0);
    await Promise.all([this.actors, this.letters].filter(one => !one.root.hidden).map(one => one.load()));
  }

  private storeCard(data: AppDatabase, kind: "volume" | "database"): Child {
    const isLarge = data.bytes >= warningShare * data.limitBytes;
    const problem = data.problem ?? (isLarge ? `The app stops above ${bytes(data.limitBytes)}.` : "");
    return section(kind === "volume" ? "Volume" : "Database", this.context.dialogs.buttons(this.actsOf(kind)),
      problem && callout("warn", withCode(problem)),
      stats({
        state: data.state, primary: data.primary ?? "–", size: bytes(data.bytes), position: group(data.position),
        history: bytes(data.historyBytes),
      }),
      note(`${volumeText(data)}Last changed at ${time(data.changed)}. `
        + `It can be restored to any time since ${time(data.earliest)}.`));
  }

  private actsOf(kind: "volume" | "database"): Action[] {
    const { name } = this.context;
    const [path, undoPosition] = [`apps/${name}/${kind}`, undoPositions.get(this.context)];
    const restore = async (at: string) => {
      const result = await post<Restored>(`${path}/restore?at=${encodeURIComponent(at)}`);
      undoPositions.set(this.context, result.wasDamaged ? undefined : result.undoPosition);
      return { notes: result.problem ? [result.problem] : [] };
    };
    const [file, download] = kind === "volume" ? ["files", `${name}.tar`] : ["file", `${name}.db`];
    return [
      { name: "Download", run: async () => el("a", { href: await linkTo(`${path}/${file}`), download }).click() },
      {
        name: "Restore", title: `Restore the ${kind}`, warning: "The app restarts on its data of that time.",
        fields: { "Local time": { time: true }, ...nameField(name) }, done: "The data is restored.",
        run: (at, typed) => confirmed(name, typed, () => restore(new Date(at).toISOString())),
      },
      ...undoPosition === undefined ? [] : [{
        name: "Undo the restore", warning: "The app restarts on its data from just before the restore.",
        done: "The data is restored.", run: () => restore(`position:${undoPosition}`),
      }],
    ];
  }
}

function volumeText({ paths, files, standby, isStandbyReady }: AppDatabase): string {
  if (!paths)
    return "";
  const state = standby ? `The standby ${standby} is ${isStandbyReady ? "ready" : "catching up"}` : "It has no standby";
  return `${group(files ?? 0)} files in ${paths.join(", ") || "the volume"}. ${state}. `;
}

function actorsOf(app: string): Listing<AppActor> {
  return {
    title: "Actors", columns: ["class", "id", "keys", "size", "alarm"], empty: "No actor has stored state.",
    from: async after => {
      const query = after ? `?after=${encodeURIComponent(String(after))}` : "";
      const page = await get<Paged<AppActor>>(`apps/${app}/actors${query}`);
      return [page.items, page.next];
    },
    cells: one => [one.class, one.id, group(one.keys), bytes(one.bytes), one.alarm && time(one.alarm)],
    acts: () => [],
  };
}

function deadLettersOf(detail: () => AppDetail): Listing<DeadLetter> {
  return {
    title: "Oldest dead letters", columns: ["sent", "cause", "message"], empty: "No dead letters.",
    from: async () => {
      const { deadLetters, deadLetterQueue: QueueUrl } = detail();
      const input = { QueueUrl, MaxNumberOfMessages: 10, MessageAttributeNames: ["All"] };
      const peeked = deadLetters === 0 ? {} : await call<{ Messages?: DeadLetter[] }>("sqs/PeekMessages", input);
      return [peeked.Messages ?? [], undefined];
    },
    cells: ({ Body, Attributes, MessageAttributes }) => [
      time(new Date(Number(Attributes.SentTimestamp)).toISOString()), MessageAttributes?.ERROR_MESSAGE?.StringValue,
      Body.length > previewChars ? `${Body.slice(0, previewChars)}…` : Body,
    ],
    acts: letter => [{ name: "Show", title: "Dead letter", run: async () => JSON.stringify(letter, null, 2) }],
  };
}
