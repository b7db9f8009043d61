import "./services.css";
import { Action, when } from "./action";
import { addressWith, navigate, useParameter } from "./address";
import { ApiError, Bucket, get, Items, send, StoredObject, unlessMissing } from "./api";
import { useGet } from "./data";
import { button, el, note, useReveal, View } from "./dom";
import { bytes, time } from "./format";
import { listCard, Listing, pagedCard, PagedListing } from "./service-card";
import { download, upload } from "./transfers";

interface Page { items: StoredObject[]; isTruncated: boolean; next: string; nextVersion?: string }

const query = (items: Record<string, string | undefined>) =>
  new URLSearchParams(Object.entries(items).filter((item): item is [string, string] => item[1] !== undefined));

/** Only deploys change it. */
const appsBucket = "quil-apps";

const fetchBucket = (name: string) => get<Bucket>(`bucket?${query({ name })}`);

/** The buckets with their settings, and the objects or versions of the selected one. */
export function Files(): View {
  const list = useGet<Items<Bucket>>("buckets").value?.items;
  const [name, prefix, withVersions] = [useParameter("bucket"), useParameter("prefix"), useParameter("versions")];
  const bucket = list?.find(one => one.name === name);
  return el("main", { class: "services" }, listCard(buckets, list),
    el("div", { class: "stack", ref: useReveal(name, bucket !== undefined) },
      name !== "" && list && !bucket && note(`There is no bucket ${name}.`),
      bucket && el("form", { class: "search", role: "search", key: `${name}/${prefix}`, onSubmit: search },
        el("label", {}, "Key prefix", el("input", { name: "prefix", type: "search", defaultValue: prefix })),
        el("button", { class: "button" }, "Find"),
        bucket.versioning && button(withVersions ? "Hide versions" : "Show versions",
          () => navigate(addressWith({ versions: withVersions ? "" : "on" })))),
      bucket && pagedCard(objects(bucket, prefix, withVersions !== ""))));
}

function search(event: Event): void {
  event.preventDefault();
  navigate(addressWith({ prefix: String(new FormData(event.target as HTMLFormElement).get("prefix")) }));
}

const buckets: Listing<Bucket> = {
  title: "Buckets", empty: "No buckets yet.", columns: ["bucket", "versioning", "public", "other settings"],
  cells: one => [
    el("a", { class: "link", href: `/files?${query({ bucket: one.name })}` }, one.name), one.versioning ?? "off",
    one.isPublic ? "yes" : "no", one.settings?.filter(name => name !== "versioning").join(", "),
  ],
  add: {
    name: "new bucket", fields: { name: { isRequired: true } },
    run: async name => {
      if (await unlessMissing(fetchBucket(name)))
        throw new Error(`The bucket ${name} exists.`);
      await send("PUT", `bucket?${query({ name })}`);
    },
  },
  acts: ({ name, versioning, settings }) => {
    const set = (method: "PUT" | "DELETE", what: string, more = {}) =>
      send(method, `bucket/${what}?${query({ name, ...more })}`);
    const acts: Action[] = [{
      name: "show", needs: "read",
      run: async () => Object.entries((await fetchBucket(name)).documents ?? {})
        .map(([setting, text]) => `${setting}: ${text}`).join("\n") || "Nothing is set.",
    }, versioning === "Enabled" ? {
      name: "suspend versioning", run: () => set("PUT", "versioning", { status: "Suspended" }),
      warning: "What is written from now on is lost when it is replaced or deleted. The present versions stay.",
    } : { name: "keep versions", run: () => set("PUT", "versioning", { status: "Enabled" }) },
    settings?.includes("policy")
      ? { name: "drop policy", warning: "Its rules no longer apply.", run: () => set("DELETE", "policy") } : {
        name: "make public", fields: { "key prefix": { hint: "Empty for the whole bucket." } },
        warning: "Anybody can read these objects, without a key.", run: prefix => set("PUT", "public", { prefix }),
      }, {
      name: "delete", warning: "The bucket and its settings are lost. It must be empty.",
      run: () => send("DELETE", `bucket?${query({ name })}`),
    }];
    return name === appsBucket ? acts.slice(0, 1) : acts;
  },
};

function objects({ name: bucket }: Bucket, prefix: string, withVersions: boolean): PagedListing<StoredObject> {
  return {
    title: `${withVersions ? "Versions" : "Objects"} in ${bucket}/${prefix}`,
    empty: `No objects found.${prefix && " A prefix is case-sensitive."}`,
    add: uploading(bucket, prefix.slice(0, prefix.lastIndexOf("/") + 1)),
    from: async page => {
      const list = await get<Page>(`${withVersions ? "versions" : "objects"}?${
        query({ bucket, prefix, max: "100", ...page as object })}`);
      return [list.items, list.isTruncated ? { after: list.next, afterVersion: list.nextVersion } : undefined];
    },
    columns: ["key", "size", "modified", "version", "protected by"], key: item => `${item.version} ${item.key}`,
    cells: item => [
      item.key, item.isDeleteMarker ? "deleted" : bytes(item.size), time(item.modified),
      item.version && item.version.replace(/^null$/, "none") + (withVersions && item.isLatest ? ", latest" : ""),
      [
        item.retainUntil && `${item.lockMode} until ${time(item.retainUntil)}`, item.legalHold && "legal hold",
        item.kmsKey && "a named key",
      ].filter(Boolean).join(", "),
    ],
    acts: item => objectActs(item, withVersions ? item.version : undefined),
  };
}

function objectActs({ bucket, key, ...item }: StoredObject, version?: string): Action[] {
  const run = () => send("DELETE", `object?${query({ bucket, key, version })}`);
  const permanent = "This is permanent.";
  const prepare = async () => {
    const { versioning } = await fetchBucket(bucket);
    const isKept = versioning === "Enabled" || (item.version ?? "null") !== "null";
    const loss = versioning === "Enabled" ? "" : " Content that it got while versioning was off is lost for good.";
    return { warning: isKept && !version ? `A delete marker hides it, and it stays as a version.${loss}` : permanent };
  };
  return [...when(item.isDeleteMarker, {
    name: "remove marker", run,
    help: item.isLatest ? "The newest version becomes the object again, if one is left." : "The object stays as it is.",
  }), ...when(!item.isDeleteMarker, {
    name: "download", needs: "read", done: "The download has begun.",
    run: () => download("object", query({ bucket, key, version: item.version }), key.split("/").pop()!),
  }, { name: "delete", warning: permanent, prepare, run })];
}

function uploading(bucket: string, folder: string): Action {
  let files: File[] = [];
  return {
    name: "upload", done: "The upload is complete.",
    fields: {
      "Files": { onFiles: chosen => files = chosen }, "Folder": { value: folder, example: "reports/2026" },
      "Replace what exists": { isChecked: false, hint: "Its content is lost, unless the bucket keeps versions." },
    },
    run: async (_, typed, replaces) => {
      // A repetition after a failure sends only the rest.
      for (; files.length > 0; files = files.slice(1)) {
        const key = typed.replace(/^\/+/, "").replace(/(?<=[^/])$/, "/") + files[0].name;
        const rest = files.length - 1;
        await upload(`object?${query({ bucket, key })}`, files[0], replaces ? {} : { "if-none-match": "*" }, rest)
          .catch(error => {
            throw error instanceof ApiError && error.status === 412
              ? new Error(`${key} exists already. Choose another folder, or tick "Replace what exists".`) : error;
          });
      }
    },
  };
}
