import { agreesTo } from "./consent";

// The records of the admin API, as QuilActors.Protocols.Admin writes them. Amounts are decimal strings.
export interface Head { number: number; selector: string; timestamp: string; leader: string; leaderName: string }
export interface Final { number: number; selector: string; lag: number; reason: string }
export interface Vdf {
  profile: string; difficulty: number; path: string; position: number; total: number; perSecond: number;
  secondsLeft: number; secure: boolean; isMarketOpen?: boolean;
}
export interface Status {
  name: string; peerId: string; address: string; version: string; phase: string; phaseReason: string; head?: Head;
  final?: Final;
  masterNumber: number; framesBehind: number; framesMade: number; framesFollowed: number; peers: number;
  shards: number; vdf?: Vdf; memoryBytes: number; uptimeSeconds: number; objects: number; proofsAccepted: number;
  proofsMissed: number; earnedUnits: string; earningsPending?: boolean; degraded: string[];
  health?: { ready: boolean; issues: { check: string; isFault: boolean; message: string; fix: string }[] };
}
export interface Frame {
  number: number; selector: string; timestamp: string; prover: string; proverName: string; requests: number;
  proofs: number; emissionUnits?: string; spacingMilliseconds?: number; sizeBytes: number; masterNumber: number;
  state: string;
}
export interface Term { name: string; detail: string; score: string }
export interface Earnings {
  frame: number; phase: string; accruedUnits: string; confirmedUnits: string; totalUnits: string; nowUnits: string;
  hourUnits: string; score: string; scoreTotal: string; emissionUnits: string; terms: Term[]; formula: string;
  revertedUnits: string; pending?: boolean;
}
export interface Share {
  prover: string; name: string; storage: string; index: string; network: string; leader: string; score: string;
  floorUnits: string; remainderUnits: string; units: string; state: string;
}
export interface FrameAccount {
  frame: number; selector: string; state: string; reason?: string; emissionUnits: string; shares: Share[];
  faults: { prover: string; name: string; shardId: string; reason: string; isRejected: boolean }[];
}
export interface Votes {
  final: number; justified: number; voters: number; needed: number; silent: string[]; breaches: string[];
  checkpointFrames: number; reason: string;
}
export interface Consensus {
  head: number; next: { prover: string; name: string; opensMilliseconds: number }[];
  rounds: { frame: number; prover: string; name: string; position?: number; spacingMilliseconds: number }[];
  votes?: Votes;
  forks: { from: number; to: number; selector: string; prover: string; name: string; preferredBy: string[] }[];
  reorgs: { at: string; undone: number; applied: number; head: number; selector: string }[]; requestsWaiting: number;
}
export interface Member {
  name: string; peerId: string; address: string; publicKey: string; state: string; since: number; seniority: number;
  chainAddress: string;
  silence: number; position?: number; isReachable?: boolean;
}
export interface Members { aim: string; state: string; copies: boolean; frame: number; items: Member[] }
export interface Shard {
  id: number; address?: string; atoms: number; bytes: number; leaves: number; chunkRoot?: string; contentRoot?: string;
  members: string[]; unreachable: string[]; coverage: string; epoch: number; committedFrame: number;
}
export interface ShardPlan { shards: number; goal: number; step: string; text: string }
export interface Supply {
  assumed: string;
  points: {
    day: number; worldGib: number; perDay: number; perDayNext: number; supply: number; supplyLeast: number;
    supplyMost: number;
  }[];
}
export interface Balance {
  address: string; chainAddress: string; units: string; coins: number; claimableUnits?: string; warning?: string;
}
export interface EarningEntry {
  frame: number; timestamp: string; state: string; units: string; score: string; scoreTotal: string;
  proofsAccepted: number; reason?: string; selector?: string;
}
export interface Peer {
  id: string; name: string; addresses: string[]; direction: string; agent: string; connectedSince?: string;
  roundTripMilliseconds?: number; silentSeconds?: number;
}
export interface Failure { type: string; message: string; at?: string }
export interface Actor {
  path: string; name: string; type: string; state: string; mailbox: number; stash: number; processed: number;
  restarts: number; lastFailure?: Failure; childCount: number; children: Actor[]; dispatcher: string; times?: Times;
}
export interface Times {
  cpuSeconds: number; handlingP50Microseconds: number; handlingP99Microseconds: number; waitingP50Microseconds: number;
  waitingP99Microseconds: number;
}
export interface ActorDetail {
  actor: Actor; behaviours: string[]; watchers: string[]; watching: string[]; timers: string[]; persistenceId: string;
  sequenceNumber: number; inspectable: boolean; state: { name: string; value: string }[]; busy: string;
}
export interface TraceLine {
  at: string; direction: string; sender: string; receiver: string; type: string; text: string; skipped: number;
}
export interface DeadLetter {
  class: string; recipient: string; sender: string; type: string; count: number; lastAt: string;
}
export interface Bucket {
  name: string; created: string; versioning?: string; isPublic?: boolean; settings?: string[];
  documents?: Record<string, string>;
}
export interface Storage {
  node: string; liveBytes: number; liveBlocks: number; otherBytes: number; otherBlocks: number; storedBytes: number;
  storedBlocks: number; journalBytes: number; freeBytes: number; diskBytes: number;
}
export interface StoredObject {
  bucket: string; key: string; size: number; modified: string; blocks: number; version?: string; isLatest?: boolean;
  isDeleteMarker?: boolean; lockMode?: string; retainUntil?: string; legalHold?: boolean; kmsKey?: string;
}
export interface MeshPeer { id: string; name: string; inMesh: boolean; score: number }
export interface MeshKey {
  key: string; peers: MeshPeer[]; delivered: number; duplicates: number; rejected: number; ignored: number;
  throttled: number; published: number;
}
export interface MeshChange { key: string; peer: string; name: string; change: string; reason: string; at: string }
export interface ScoreKey {
  key: string; weight: number; inMesh: boolean; meshSeconds: number; firstDeliveries: number; meshDeliveries: number;
  invalidMessages: number; p1: number; p2: number; p3: number; p3b: number; p4: number;
}
export interface Score {
  peer: string; name: string; total: number; standing: string; connected: boolean; behaviour: number; keysSum: number;
  parts: { name: string; points: number; cause: string }[]; keys: ScoreKey[];
}
export interface Machine {
  name: string; address: string; roles: string[]; state: string; epoch: number; started: string; load: number;
  memoryBytes: number; shards: string; isSelf: boolean; lagSeconds: number;
}
export interface MachineMove { time: string; shards: string; from: string; to: string }
export interface Items<T> { items: T[] }

export class ApiError extends Error {
  constructor(readonly status: number, message: string, readonly hint: string) {
    super(message);
  }
}

/** The text to show for a failure. */
export function describe(error: unknown): string {
  return error instanceof ApiError ? [error.message || `HTTP ${error.status}`, error.hint].filter(Boolean).join("; ")
    : (error as Error).message;
}

/** The time limits of requests. A change may wait for a rollout. */
export const [readMilliseconds, changeMilliseconds] = [20_000, 15 * 60_000];

/** Its status is 0. */
export function unanswered(isChange: boolean): ApiError {
  return isChange
    ? new ApiError(0, "no answer came from the node, so this may have been done", "check before you repeat it")
    : new ApiError(0, "the node does not answer", "");
}

/** The browser session: its CSRF token, whether the node allows writes, and whether it runs as a cluster. */
export interface Session { csrf: string; allowWrite: boolean; hasCluster: boolean; scope?: string; isHolder?: boolean }
export const session: Session = { csrf: "", allowWrite: false, hasCluster: false };

/** Browsers send a cookie to every port of a host, where apps listen too. So each request also needs the CSRF token,
 * which only this origin can read. */
const sessionKey = "quil-session";

/** The apps of a session whose token is confined to some. */
export const onlyApps = () => session.scope?.split(":").at(1)?.split(",");

export function may(right: "read" | "deploy" | "manage" | "all"): boolean {
  return (session.scope ?? "all") === "all" || right === (onlyApps() ? "deploy" : "read")
    || (right === "manage" && session.scope!.startsWith("app:"));
}

export async function signIn(token: string): Promise<void> {
  const opened = await post<Session>("session?bound=true", { token }, readMilliseconds);
  localStorage.setItem(sessionKey, JSON.stringify(opened));
}

export async function signOut(): Promise<void> {
  localStorage.removeItem(sessionKey);
  await Promise.allSettled([request("session", { method: "DELETE" }, answer => answer.text())]);
  location.reload();
}

/** For a request that cannot have a header. Browsers keep such a URL, so its proof opens no other. */
export async function linkTo(path: string, query = new URLSearchParams()): Promise<string> {
  const url = `/api/v1/${path}?${query}`;
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(`${url}\n${session.csrf}`));
  return `${url}&proof=${Array.from(new Uint8Array(hash), byte => byte.toString(16).padStart(2, "0")).join("")}`;
}

/** Gives a request its time limit and the session's proof, and turns every failure into an ApiError. */
export async function request<T>(
  path: string, init: RequestInit, read: (answer: Response) => Promise<T>, limit = readMilliseconds): Promise<T> {
  try {
    const answer = await fetch(`/api/v1/${path}`, {
      ...init, headers: { accept: "application/json", ...init.headers, "x-quil-csrf": session.csrf },
      signal: AbortSignal.any([AbortSignal.timeout(limit), ...init.signal ? [init.signal] : []]),
    });
    if (!answer.ok)
      throw refusal(path, answer.status, await answer.text());
    return await read(answer);
  } catch (error) {
    // Services list and describe their resources with POST.
    const isRead = init.method === undefined || /^os\/\w+\/(List|Describe|Get|Peek)/.test(path);
    throw error instanceof ApiError ? error : unanswered(!isRead);
  }
}

export const get = <T>(path: string, limit?: number) => request<T>(path, {}, answer => answer.json(), limit);

/** The node refuses a change that would discard an app's files. It is repeated if the user agrees to that. */
async function change<T>(path: string, init: RequestInit, limit: number): Promise<T> {
  const attempt = (to: string) => request(to, init, async answer => JSON.parse(await answer.text() || "{}"), limit);
  try {
    return await attempt(path);
  } catch (error) {
    const asked = { title: "Files would be lost", loss: describe(error), yes: "Discard the files", no: "Keep them" };
    if (error instanceof ApiError && error.hint.includes("--discard-files") && await agreesTo(asked))
      return attempt(`${path}${path.includes("?") ? "&" : "?"}discardFiles=true`);
    throw error;
  }
}

export function post<T>(path: string, body?: unknown, limit = changeMilliseconds): Promise<T> {
  const [type, content] = body instanceof Blob ? [body.type, body] : ["application/json", JSON.stringify(body)];
  return change<T>(path, { method: "POST", headers: { "content-type": type }, body: content }, limit);
}

/** Sends a change that has no body. */
export function send(method: "PUT" | "DELETE", path: string): Promise<{ notes?: string[] }> {
  return change(path, { method }, changeMilliseconds);
}

export async function unlessMissing<T>(pending: Promise<T>): Promise<T | undefined> {
  try {
    return await pending;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404)
      return undefined;
    throw error;
  }
}

/** Reads a stream of JSON lines until it ends or `signal` ends it. */
export function lines<T>(path: string, onLine: (line: T) => void, signal?: AbortSignal, limit?: number): Promise<void> {
  return request(path, { signal }, async answer => {
    const reader = answer.body!.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const parts = (rest + chunk.value).split("\n");
      rest = parts.pop()!;
      parts.filter(part => part !== "").forEach(part => onLine(JSON.parse(part)));
    }
  }, limit);
}

/** Exchanges the one-time token in the URL for a session cookie and removes it from the URL. Returns whether a session
 * is open. */
export async function openSession(): Promise<boolean> {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token !== null) {
    // A 401 is harmless if this browser has already used the token. After any other error the token stays in the URL
    // for the next attempt.
    await signIn(token).catch(error => {
      if (!(error instanceof ApiError && error.status === 401))
        throw error;
    });
    history.replaceState(null, "", location.pathname + location.search);
  }
  Object.assign(session, JSON.parse(localStorage.getItem(sessionKey) ?? "{}"));
  Object.assign(session, await get<Session>("session"));
  return session.csrf !== "";
}

/** The error of a response whose status is no success. */
export function refusal(path: string, status: number, body: string): ApiError {
  if (status === 401 && !path.startsWith("session"))
    dispatchEvent(new Event("unauthorized"));
  try {
    const { message, hint } = JSON.parse(body).error;
    return new ApiError(status, message, hint ?? "");
  } catch {
    return new ApiError(status, "", "");
  }
}
