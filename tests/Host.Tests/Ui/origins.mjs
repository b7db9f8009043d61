// A Git host and an image registry on one loopback address.
import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";

/** An image with this machine's BusyBox and Redis, by the ends of the paths that a registry serves. */
function makeImage() {
  const layer = execFileSync("sh", ["-c", `programs="$(command -v busybox) $(command -v redis-server)"
    tar -chP --hard-dereference --transform 's,^/.*/\\(busybox\\|redis-server\\)$,bin/\\1,;s,^/,,' \\
      $programs $(ldd $programs | grep -o '/lib[^ ]*' | sort -u)`], { maxBuffer: Infinity, stdio: "pipe" });
  const blobs = new Map();
  const add = (type, content) => {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    blobs.set(digest, { mediaType: `application/vnd.oci.image.${type}`, content });
    return { mediaType: blobs.get(digest).mediaType, digest, size: Buffer.byteLength(content) };
  };
  const layers = [add("layer.v1.tar", layer)];
  const config = add("config.v1+json", JSON.stringify({
    architecture: { x64: "amd64" }[process.arch] ?? process.arch, os: "linux", config: { Env: ["PATH=/bin"] },
    rootfs: { type: "layers", diff_ids: [layers[0].digest] },
  }));
  const mediaType = "application/vnd.oci.image.manifest.v1+json";
  const { digest } = add("manifest.v1+json", JSON.stringify({ schemaVersion: 2, mediaType, config, layers }));
  return blobs.set("latest", blobs.get(digest));
}

async function serveGit(request, response, root) {
  const { pathname, search } = new URL(request.url, "http://localhost");
  const backend = spawn("git", ["http-backend"], {
    env: {
      PATH: process.env.PATH, GIT_PROJECT_ROOT: root, GIT_HTTP_EXPORT_ALL: "1", PATH_INFO: pathname,
      QUERY_STRING: search.slice(1), REQUEST_METHOD: request.method, CONTENT_TYPE: request.headers["content-type"],
      GIT_PROTOCOL: request.headers["git-protocol"], HTTP_CONTENT_ENCODING: request.headers["content-encoding"],
    },
  });
  request.pipe(backend.stdin);
  const output = await buffer(backend.stdout);
  const end = output.indexOf("\r\n\r\n");
  const headers = Object.fromEntries(`${output.subarray(0, end)}`.split("\r\n").map(line => line.split(": ")));
  response.writeHead(Number.parseInt(headers.Status ?? "200"), headers).end(output.subarray(end + 4));
}

/** Serves the repositories in the folder `root`, and the one image under any name. */
export async function serveOrigins(url, root) {
  const image = makeImage();
  const server = createServer((request, response) => {
    if (!request.url.startsWith("/v2/"))
      return void serveGit(request, response, root);
    const { mediaType = "application/json", content = "{}" } = image.get(request.url.split("/").pop()) ?? {};
    return void response.writeHead(200, { "content-type": mediaType }).end(content);
  });
  await once(server.listen(new URL(url).port, "127.0.0.1").unref(), "listening");
}
