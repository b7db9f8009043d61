import { get, Items } from "./api";
import { bytes } from "./format";
import { ServiceCard } from "./service-card";

interface AppSpace {
  app: string; filesBytes: number; historyBytes: number; cacheBytes: number; imageBytes: number; totalBytes: number;
}

/** The node walks the apps' folders for each answer. */
const refreshMilliseconds = 60_000;

/** Where the disk of this node went. */
export function diskCard(): ServiceCard<AppSpace> {
  let last: { at: number; items: AppSpace[] } | undefined;
  return new ServiceCard<AppSpace>({
    title: "Disk space on this server", empty: "No process app takes disk space.",
    columns: ["app", "files", "history with files", "cache", "images", "on disk"],
    from: async () => {
      if (!last || Date.now() - last.at > refreshMilliseconds)
        last = { items: (await get<Items<AppSpace>>("app-disk")).items, at: Date.now() };
      return [last.items, undefined];
    },
    cells: one => [
      one.app, ...[one.filesBytes, one.historyBytes, one.cacheBytes, one.imageBytes, one.totalBytes].map(bytes),
    ],
    acts: () => [],
  });
}
