#!/usr/bin/env bash
# Runs Compose files under a Docker engine of its own.
#   docker.sh compare        compares Docker with a node; see compare.py
#   docker.sh move ...       moves a project from Docker to three members and back; see move.py
#   docker.sh ARGUMENTS...   runs the projects of drill.py, with its arguments and images
# It needs root, dockerd and the Compose plug-in. Its network namespace keeps the engine from Docker Hub.
set -euo pipefail
here=$(dirname "$0")
if [ -z "${IN_NAMESPACE:-}" ]; then
  # Some of those images need packages, which cannot be downloaded inside the namespace.
  [[ ${1:-compare} = @(compare|move) ]] || "$here/drill.py" --docker --only-images "$@"
  IN_NAMESPACE=1 exec unshare --net --mount "$0" "$@"
fi
# shellcheck source=../container-engine.sh
source "$here/../container-engine.sh"

ip link set lo up
start_engine --registry-mirror "http://127.0.0.1:$((${BASE_PORT:-18600} + 90))"
trap stop_engine EXIT
case ${1:-compare} in
  compare) "$here/compare.py" ;;
  move) "$here/move.py" "${@:2}" ;;
  *) "$here/drill.py" --docker "$@" ;;
esac
