/** The JSON of the admin API's routes for apps. */

export interface AppNode {
  node: string; state: "current" | "outdated" | "unreachable"; version?: number; running: number; calls: number;
  errors: Record<string, number>; seconds: number;
}
export interface App {
  name: string; version: number; isDisabled: boolean; isPublic: boolean; url?: string; nodes: AppNode[];
  serial: number; formation?: AppFormation; domains?: string[]; hasPassword?: boolean; pool?: string;
  links?: AppLink[];
  redirects?: Record<string, string>; isInMaintenance?: boolean; pages?: string[];
}
export interface AppLink { app: string; service?: string; host: string; ports: number[]; variables: string[] }
export interface AppFormation { state: string; ready: number; wanted: number }
export interface AppInstance {
  name: string; version: number; node?: string; state: string; since: string; restarts: number; memoryBytes?: number;
  problem?: string;
}
export interface AppService {
  name: string; image: string; state: string; started?: string; restarts: number; memoryBytes?: number;
  ports: number[]; problem?: string;
}
export interface AppPortNode {
  node: string; state: string; address?: string; open: number; total: number; failed: number; problem?: string;
  lastFailure?: string;
}
export interface AppPort { port: number; target: string; nodes: AppPortNode[] }
export interface AppSchedule {
  schedule: string; command: string; service?: string; state: string; next?: string; ended?: string; error?: string;
  runs: number; failures: number; skips: number; timeZone?: string;
}
export interface AppDatabase {
  state: string; primary?: string; bytes: number; limitBytes: number; position: number; changed: string;
  earliest: string; problem?: string; historyBytes: number; historyLimitBytes: number;
  paths?: string[]; files?: number; standby?: string; isStandbyReady?: boolean;
}
export interface AppProcess {
  commands: Record<string, string>; requirements: string[]; health?: string; idleSeconds?: number;
}
export interface AppSettings {
  main?: string; site?: string; hosts: string[]; routes: string[]; vars: Record<string, string>; outbound: string[];
  bindings: { name: string; kind: string; target: string; prefix: string; canWrite: boolean }[];
  triggers: { kind: string; source: string; prefix: string; isDisabled: boolean }[];
  limits: { fuel: number; memoryBytes: number; seconds: number }; hasReceipts: boolean; engine?: string;
  process?: AppProcess; affinity?: string; isUncompressed?: boolean;
}
export interface AppVersion {
  version: number; deployed: string; user: string; caller?: string; commit?: string; branch?: string; author?: string;
  subject?: string; copyOf?: number; promotedFrom?: string;
}
export interface Build {
  app: string; number: number; state: string; caller: string; commit?: string; branch?: string; author?: string;
  subject?: string; created: string; ended?: string; version?: number; error?: string; gains?: Record<string, string>;
  isPlan?: boolean; canRepeat?: boolean;
}
export interface Source {
  pushUrl?: string; flags: string[]; variables: string[]; logins: string[]; compose?: string; branch?: string;
  repository?: string; hookUrl?: string; hookSecret?: string; problem?: string;
  previews?: { password: string }; branches: Record<string, string>; previewOf?: string; path?: string;
  isStored: boolean;
}
export interface Drafts { names: string[]; keptData: string[] }
export interface AppDetail {
  app: App; settings: AppSettings; versions: AppVersion[]; secrets: string[]; deadLetters: number;
  deadLetterQueue: string; instances?: { items: AppInstance[]; services?: AppService[] };
  database?: AppDatabase; volume?: AppDatabase; ports?: AppPort[]; schedules?: AppSchedule[]; warnings?: string[];
}
export interface AppLogLine {
  time: string; node: string; callId: string; text: string; outcome?: string; part?: string;
}
export interface AppLogPage { cursor: string; hasMore: boolean; items: AppLogLine[]; unreachable: string[] }
export interface AppActor { class: string; id: string; keys: number; bytes: number; alarm?: string }
export interface AppJob {
  id: string; state: string; over: string; round: number; rounds: number; mapped: number; objects: number;
  started: string; ended?: string; out: string; result?: string; error?: string; errorKey?: string;
  command?: { name: string; isListed: boolean; reused: number; failed: number };
}
export interface Paged<T> { items: T[]; next?: string }

const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

export function totals({ nodes }: App) {
  return {
    nodes: `${nodes.filter(node => node.state === "current").length} of ${nodes.length}`,
    calls: sum(nodes.map(node => node.calls)),
    errors: sum(nodes.flatMap(node => Object.values(node.errors))),
    seconds: sum(nodes.map(node => node.seconds)),
  };
}
