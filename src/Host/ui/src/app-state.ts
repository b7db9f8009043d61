/** What the tabs of an app's page share. */
import { get, Items, may, unlessMissing } from "./api";
import { AppDatabase, AppDetail, Build, Drafts, Source } from "./app-api";
import { Deploy, deploysOf } from "./app-history";

export interface Store { kind: "volume" | "database"; data: AppDatabase }

export interface AppState {
  name: string;
  /** Absent unless the app is deployed. */
  detail?: AppDetail;
  /** Only for an administrator. */
  source?: Source;
  deploys: Deploy[];
  /** Without `detail`, a removed app has left it. */
  store?: Store;
  /** False if nothing at all has this name. */
  exists: boolean;
}

/** The properties of a tab. Some tabs need no quorum, and so must not wait for the state. */
export interface TabProps { name: string; state?: AppState; parts: string[] }

export const isAppName = (name: string) => /^[a-z\d]([a-z\d-]{0,58}[a-z\d])?$/.test(name);

export const pathOfBuild = ({ app, number }: Build) => `/apps/${app}/deploys/${number}`;

export const findApp = (app: string) => unlessMissing(get<AppDetail>(`apps/${app}`));

export const buildsOf = async (app: string) => (await get<Items<Build>>(`apps/${app}/builds`)).items;

const storeOf = (volume?: AppDatabase, database?: AppDatabase): Store | undefined =>
  volume ? { kind: "volume", data: volume } : database && { kind: "database", data: database };

/** The builds are read first, so that one which has ended always finds its version. */
export async function fetchState(name: string): Promise<AppState> {
  const [builds, source] = await Promise.all([
    buildsOf(name), may("all") ? get<Source>(`apps/${name}/source`) : undefined,
  ]);
  const detail = await findApp(name);
  const find = (kind: string) => unlessMissing(get<AppDatabase>(`apps/${name}/${kind}`));
  const store = detail ? storeOf(detail.volume, detail.database)
    : storeOf(...await Promise.all([find("volume"), find("database")]));
  const exists = Boolean(detail ?? store ?? builds.at(0))
    || (source?.isStored ?? (!may("read") || (await get<Drafts>("drafts")).names.includes(name)));
  return { name, detail, source, deploys: deploysOf(builds, detail), store, exists };
}
