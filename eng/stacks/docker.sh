#!/usr/bin/env bash
# Runs the Compose files of drill.py under an engine of its own, which pulls the same images. It takes the arguments of
# drill.py, and needs root, dockerd and the Compose plug-in. Its network namespace keeps the engine from Docker Hub.
set -euo pipefail
[ -n "${IN_NAMESPACE:-}" ] || IN_NAMESPACE=1 exec unshare --net --mount "$0" "$@"
here=$(dirname "$0")
# shellcheck source=../container-engine.sh
source "$here/../container-engine.sh"

ip link set lo up
start_engine --registry-mirror "http://127.0.0.1:$((${BASE_PORT:-18600} + 90))"
trap stop_engine EXIT
"$here/drill.py" --docker "$@"
