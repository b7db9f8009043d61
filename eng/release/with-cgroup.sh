#!/bin/sh
# Runs a node in the cgroup that systemd has delegated to its service. It is installed as quil-with-cgroup.
#   quil-with-cgroup COMMAND...
# The node moves to the child "node", which systemd can do itself only from version 254. Its apps get the child "apps",
# whose limits leave it memory and threads. Both have the same weight, so it can always have half of the processors.
set -u
root=${QUIL_SYSTEM_ROOT:-} # For tests.
service=$root/sys/fs/cgroup$(sed -n 's/^0:://p' "$root/proc/self/cgroup")
service=${service%/node}

smallest() { grep -x '[0-9][0-9]*' | sort -n | head -n 1; }

divide() {
  case $service in */quil@*.service) ;; *) return 1 ;; esac
  grep -qsw memory "$service/cgroup.controllers" || return
  memory=$({
    echo $(($(awk '$1 == "MemTotal:" { print $2 }' "$root/proc/meminfo") * 1024))
    cat "$service/memory.max"
  } | smallest)
  threads=$(cat "$root/proc/sys/kernel/pid_max" "$root/proc/sys/kernel/threads-max" "$service/pids.max" | smallest)
  # For the node and the system: an eighth, at least 768 MiB, and at most half.
  reserve=$((memory / 8 > 768 << 20 ? memory / 8 : 768 << 20))
  reserve=$((reserve < memory / 2 ? reserve : memory / 2))
  controllers=$(grep -owE 'cpu|memory|pids' "$service/cgroup.controllers" | sed 's/^/+/' | xargs)
  mkdir -p "$service/node" "$service/apps" &&
    echo $$ >"$service/node/cgroup.procs" &&
    echo "$controllers" >"$service/cgroup.subtree_control" &&
    echo $((memory - reserve)) >"$service/apps/memory.max" &&
    echo $((threads / 2)) >"$service/apps/pids.max"
}

if divide; then
  export QUIL_CGROUP="${QUIL_CGROUP:-$service/apps}"
else
  echo "warning: the service has no cgroup (v2) with the controllers memory and pids, so the node can only measure" \
    "its apps; boot with systemd.unified_cgroup_hierarchy=1 and cgroup_enable=memory" >&2
fi
exec "$@"
