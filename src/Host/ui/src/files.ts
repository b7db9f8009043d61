import "./services.css";
import { Action } from "./action";
import { ApiError, Bucket, get, Items, linkTo, send, StoredObject } from "./api";
import { el } from "./dom";
import { bytes, time } from "./format";
import { Listing, ServiceCard } from "./service-card";

interface Page { items: StoredObject[]; isTruncated: boolean; next: string; nextVersion?: string }

/** `isKept` says that deleting or replacing the object leaves it as a version. */
type Row = StoredObject & { isKept: boolean };

const query = (items: Record<string, string | undefined>) =>
  new URLSearchParams(Object.entries(items).filter((item): item is [string, string] => item[1] !== undefined));

async function download(item: StoredObject): Promise<void> {
  const href = await linkTo("object", query({ bucket: item.bucket, key: item.key, version: item.version }));
  el("a", { href, download: item.key.split("/").pop()! }).click();
}

function choose(): Promise<File | undefined> {
  const input = el("input", { type: "file" });
  return new Promise(resolve => {
    input.addEventListener("change", () => resolve(input.files?.[0]));
    input.addEventListener("cancel", () => resolve(undefined));
    input.click();
  });
}

const keepsVersions = async (name: string) => (await get<Bucket>(`bucket?${query({ name })}`)).versioning === "Enabled";

/** Refuses to overwrite an object that would be lost. */
async function create(bucket: string, key: string, file: File): Promise<void> {
  const condition = await keepsVersions(bucket) ? {} : { "if-none-match": "*" };
  await send("PUT", `object?${query({ bucket, key })}`, file, condition).catch(error => {
    throw error instanceof ApiError && error.status === 412
      ? new Error(`${key} exists already. To overwrite it, press "replace" in its row.`) : error;
  });
}

function objects(bucket: string, prefix: string, withVersions: boolean): Listing<Row> {
  const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
  const upload: Action = {
    name: "upload",
    run: async () => {
      const file = await choose();
      return file && create(bucket, folder + file.name, file);
    },
  };
  return {
    title: `${withVersions ? "Versions" : "Objects"} in ${bucket}/${prefix}`, empty: "No objects found.", add: upload,
    from: async page => {
      const list = await get<Page>(`${withVersions ? "versions" : "objects"}?${
        query({ bucket, prefix, max: "100", ...page as object })}`);
      const keepsAll = await keepsVersions(bucket);
      const rows = list.items.map(item => ({ ...item, isKept: keepsAll || (item.version ?? "null") !== "null" }));
      return [rows, list.isTruncated ? { after: list.next, afterVersion: list.nextVersion } : undefined];
    },
    columns: ["key", "size", "modified", "version", "protected by"],
    cells: item => [
      item.key, item.isDeleteMarker ? "deleted" : bytes(item.size), time(item.modified),
      item.version && item.version + (withVersions && item.isLatest ? ", latest" : ""),
      [
        item.retainUntil && `${item.lockMode} until ${time(item.retainUntil)}`, item.legalHold && "legal hold",
        item.kmsKey && "a named key",
      ].filter(Boolean).join(", "),
    ],
    acts: item => {
      const version = withVersions ? item.version : undefined;
      const run = () => send("DELETE", `object?${query({ bucket, key: item.key, version })}`);
      const replace: Action = {
        name: "replace", warning: item.isKept ? "it stays as a version" : "its present content is lost",
        run: async () => {
          const file = await choose();
          return file && send("PUT", `object?${query({ bucket, key: item.key })}`, file);
        },
      };
      return item.isDeleteMarker ? [{ name: item.isLatest ? "undelete" : "remove", run }] : [
        { name: "download", run: async () => download(item) },
        ...withVersions && !item.isLatest ? [] : [replace],
        { name: "delete", run, warning: item.isKept && !version ? "a delete marker hides it" : "this is permanent" },
      ];
    },
  };
}

/** The buckets with their settings, and the objects or versions of the selected one. */
export class Files {
  private readonly buckets = new ServiceCard<Bucket>({
    title: "Buckets", empty: "No buckets yet.", columns: ["bucket", "versioning", "public", "other settings"],
    from: async () => [(await get<Items<Bucket>>("buckets")).items, undefined],
    cells: one => [
      one.name, one.versioning ?? "off", one.isPublic ? "yes" : "no",
      one.settings?.filter(name => name !== "versioning").join(", "),
    ],
    add: { name: "new bucket", fields: { name: "" }, run: name => send("PUT", `bucket?${query({ name })}`) },
    acts: one => this.acts(one),
  });
  private opened?: ServiceCard<Row>;
  readonly root = el("main", { class: "services" }, this.buckets.root);

  async load(): Promise<void> {
    await this.buckets.load();
    await this.opened?.load();
  }

  private acts({ name, versioning, settings }: Bucket): Action[] {
    const set = (method: string, what: string, more = {}) => send(method, `bucket/${what}?${query({ name, ...more })}`);
    return [
      { name: "objects", run: () => this.open(name, "", false) },
      ...versioning ? [{ name: "versions", run: () => this.open(name, "", true) }] : [],
      { name: "find", fields: { "key prefix": "" }, run: prefix => this.open(name, prefix, !!versioning) },
      {
        name: "show",
        run: async () => Object.entries((await get<Bucket>(`bucket?${query({ name })}`)).documents ?? {})
          .map(([setting, text]) => `${setting}: ${text}`).join("\n") || "Nothing is set.",
      },
      versioning === "Enabled"
        ? { name: "suspend versioning", run: () => set("PUT", "versioning", { status: "Suspended" }) }
        : { name: "keep versions", run: () => set("PUT", "versioning", { status: "Enabled" }) },
      settings?.includes("policy")
        ? { name: "drop policy", warning: "its rules no longer apply", run: () => set("DELETE", "policy") }
        : {
          name: "make public", fields: { "key prefix": "" }, warning: "anybody can read them, without a key",
          run: prefix => set("PUT", "public", { prefix }),
        },
      { name: "delete", warning: "it must be empty", run: () => send("DELETE", `bucket?${query({ name })}`) },
    ];
  }

  private open(bucket: string, prefix: string, withVersions: boolean): Promise<void> {
    this.opened = new ServiceCard(objects(bucket, prefix, withVersions));
    this.root.replaceChildren(this.buckets.root, this.opened.root);
    return this.opened.load();
  }
}
