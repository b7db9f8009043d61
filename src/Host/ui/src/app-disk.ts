import { get, Items } from "./api";
import { bytes } from "./format";
import { PagedListing } from "./service-card";

interface AppSpace {
  app: string; filesBytes: number; historyBytes: number; cacheBytes: number; imageBytes: number; totalBytes: number;
}

/** Where the disk of this node went. The node walks the apps' folders for each answer. */
export const diskSpace: PagedListing<AppSpace> = {
  title: "Disk space on this server", empty: "", hidesEmpty: true, every: 60_000,
  columns: ["app", "files", "history with files", "cache", "images", "on disk"],
  from: async () => [(await get<Items<AppSpace>>("app-disk")).items],
  cells: one => [
    one.app, ...[one.filesBytes, one.historyBytes, one.cacheBytes, one.imageBytes, one.totalBytes].map(bytes),
  ],
};
