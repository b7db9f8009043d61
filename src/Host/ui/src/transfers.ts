/** Uploads and downloads of files. */
import { progress } from "./action";
import { linkTo, refusal, request, session, unanswered } from "./api";
import { bytes } from "./format";

const stallMilliseconds = 120_000;

/** Shows its progress, which `fetch` cannot. It may take any time, as long as bytes leave.
 * @param rest How many files follow. */
export function upload(path: string, file: File, headers: Record<string, string>, rest = 0): Promise<void> {
  const sending = new XMLHttpRequest();
  let stall: number;
  const onProgress = (sent: number) => {
    clearTimeout(stall);
    stall = setTimeout(() => sending.abort(), stallMilliseconds);
    progress.set(`Uploading ${file.name}: ${bytes(sent)} of ${bytes(file.size)}${rest ? `, then ${rest} more` : ""}`);
  };
  return new Promise<void>((resolve, reject) => {
    sending.open("PUT", `/api/v1/${path}`);
    Object.entries({ ...headers, "x-quil-csrf": session.csrf }).forEach(header => sending.setRequestHeader(...header));
    sending.upload.addEventListener("progress", event => onProgress(event.loaded));
    sending.addEventListener("loadend", () => sending.status === 0 ? reject(unanswered(true))
      : sending.status < 300 ? resolve() : reject(refusal(path, sending.status, sending.responseText)));
    onProgress(0);
    sending.send(file);
  }).finally(() => {
    clearTimeout(stall);
    progress.set("");
  });
}

/** A page does not learn how a download ends, so this first asks whether it can begin.
 * @param probe A route that fails when the download would, if the download itself is costly to begin. */
export async function download(path: string, query: URLSearchParams, name: string, probe?: string): Promise<void> {
  await request(probe ?? `${path}?${query}`, {}, async answer => answer.body?.cancel());
  Object.assign(document.createElement("a"), { href: await linkTo(path, query), download: name }).click();
}
