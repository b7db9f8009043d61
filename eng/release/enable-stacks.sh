#!/bin/sh
# Lets the nodes of the Debian package run stacks. It is installed as quil-enable-stacks, and may be repeated.
set -eu
count=65536

if [ $# != 0 ] || [ "$(id -u)" != 0 ]; then
  echo "usage: sudo quil-enable-stacks" >&2
  echo "Gives the user quil subordinate ids, switches process apps on, and restarts the nodes." >&2
  exit 2
fi

add_range() { # file, option of usermod
  [ -e "$1" ] || install -m 644 /dev/null "$1"
  first=$(awk -F: -v count=$count '
    BEGIN { free = 100000 }
    $1 == "quil" && $3 >= count { found = 1 }
    $2 + $3 > free { free = $2 + $3 }
    END { if (!found) printf "%.0f", free }' "$1")
  [ -z "$first" ] || usermod "$2" "$first-$((first + count - 1))" quil
}

for program in bwrap ip newuidmap; do
  command -v $program >/dev/null || { apt-get update && apt-get install -y bubblewrap iproute2 uidmap; } || exit
done
# Only what is missing, since Debian's runc would replace the packages of Docker.
missing=
command -v runc >/dev/null || missing=runc
command -v tini-static >/dev/null || missing="$missing tini"
# shellcheck disable=SC2086
[ -z "$missing" ] || { apt-get update && apt-get install -y $missing; } ||
  echo "warning: cannot install $missing, so containers start with bubblewrap" >&2
for program in git buildah; do
  command -v $program >/dev/null || { apt-get update && apt-get install -y --no-install-recommends $program; } ||
    echo "warning: cannot install $program, so the builds that need it fail on this server" >&2
done
add_range /etc/subuid --add-subuids
add_range /etc/subgid --add-subgids

install -d /etc/systemd/system/quil@.service.d
cat >/etc/systemd/system/quil@.service.d/stacks.conf <<'END'
[Service]
Environment=QUIL_PROCESSES=on
# newuidmap and newgidmap are set-user-id programs. Apps gain no privileges on the machine.
NoNewPrivileges=no
END
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  systemctl try-restart 'quil@*.service'
fi
echo "stacks are enabled; check with: sudo -u quil quil doctor"
