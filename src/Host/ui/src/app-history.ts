/** Merges the builds and the versions of an app into one list of deploys. */
import { AppDetail, AppVersion, Build } from "./app-api";

/** A build, a version that was deployed without one or has outlived it, or both. */
export interface Deploy {
  build?: Build;
  /** Only while the version is kept. */
  version?: AppVersion;
  state: string;
  started: string;
}

export const isOpen = (build: Build) => ["waiting", "running"].includes(build.state);

/** The newest comes first. */
export function deploysOf(builds: Build[], detail?: AppDetail): Deploy[] {
  const versions = detail?.versions ?? [];
  const built = builds.map(build =>
    ({ build, version: versions.find(one => one.version === build.version), started: build.created }));
  const others = versions.filter(version => !built.some(one => one.version === version))
    .map(version => ({ build: undefined, version, started: version.deployed }));
  // A build that has waited gets its version later than it was started.
  const timeOf = (one: Omit<Deploy, "state">) => one.build && isOpen(one.build) && !one.version ? Number.MAX_VALUE
    : Date.parse(one.version?.deployed ?? one.started);
  return [...built, ...others].toSorted((a, b) => timeOf(b) - timeOf(a)).map(one => ({
    ...one, state: one.version ? stateOfVersion(one.version.version, detail!, one.build) : stateOfBuild(one.build!),
  }));
}

export function stateOfBuild(build: Build): string {
  if (build.state === "running")
    return build.isPlan ? "planning" : build.version ? "deploying" : "building";
  return build.state;
}

/** The first version of a process app is the app's version before it has started, and also if it never does. */
function stateOfVersion(version: number, { app, instances }: AppDetail, build?: Build): string {
  if (build && isOpen(build))
    return stateOfBuild(build);
  const isRollingOut = app.formation?.state === "deploying";
  if (version === app.version)
    return app.formation?.state === "failed" ? "failed" : "live";
  if (isRollingOut && instances?.items.some(one => one.version === version && !one.state.startsWith("stop")))
    return "deploying";
  return build?.state ?? "deployed";
}

/** A plan changes nothing, so it counts only if there is nothing else. */
export function lastDeploy(deploys: Deploy[]): Deploy | undefined {
  return deploys.find(one => !one.build?.isPlan && one.state !== "skipped") ?? deploys.at(0);
}
