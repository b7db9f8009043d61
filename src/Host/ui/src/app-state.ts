/** What the tabs of an app's page share. */
import { ApiError, get, Items, may } from "./api";
import { AppDetail, Build, Source } from "./app-api";
import { Deploy, deploysOf } from "./app-history";
import { Dialogs } from "./dialogs";

export interface AppState {
  /** Absent unless the app is deployed. */
  detail?: AppDetail;
  /** Only for an administrator. */
  source?: Source;
  deploys: Deploy[];
}

export interface AppContext {
  name: string;
  dialogs: Dialogs;
  /** Opens an address, unless the user has left this app meanwhile. */
  go(path: string): void;
}

export interface Tab {
  root: HTMLElement;
  show(state: AppState): Promise<void> | void;
  /** Fetches what needs no quorum, and so must not wait for the state. */
  load?(): Promise<void>;
}

export const isAppName = (name: string) => /^[a-z\d]([a-z\d-]{0,58}[a-z\d])?$/.test(name);

export const pathOfBuild = ({ app, number }: Build) => `/apps/${app}/deploys/${number}`;

export async function unlessMissing<T>(pending: Promise<T>): Promise<T | undefined> {
  try {
    return await pending;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404)
      return undefined;
    throw error;
  }
}

export const findApp = (app: string) => unlessMissing(get<AppDetail>(`apps/${app}`));

export const buildsOf = async (app: string) => (await get<Items<Build>>(`apps/${app}/builds`)).items;

/** The builds are read first, so that one which has ended always finds its version. */
export async function fetchState(app: string): Promise<AppState> {
  const [builds, source] = await Promise.all([
    buildsOf(app), may("all") ? get<Source>(`apps/${app}/source`) : undefined,
  ]);
  const detail = await findApp(app);
  return { detail, source, deploys: deploysOf(builds, detail) };
}
