#!/usr/bin/env bash
# Tests the x64 artifacts on a minimal Debian 13 and 12 without .NET or npm: an ordinary user unpacks the archive and runs the
# README's first example. Then the package is installed, run and purged, and the user runs the README's process app, private chat
# and partitions, and an app with a volume.
# Finally, the package's node builds and runs a Dockerfile and a stack from `git push`.
# Before all that, check-packages.sh tests the NuGet packages.
# It needs the .NET SDK, root, debootstrap and /dev/fuse, and uses its own network namespace.
#   eng/release/check.sh DIR    SYSTEMS="trixie bookworm"
set -euo pipefail

runtimes=(bubblewrap nodejs npm)

until_ok() { for _ in $(seq 300); do "$@" && return; sleep 1; done; return 1; }

run_readme() { # heading
  curl() { command curl -sS --fail --retry 30 --retry-delay 1 "$@"; }
  local commands
  commands=$(sed -n "/^##* $1/,/^#/s/^    //p" README.md)
  eval "${commands:?the README has no commands under $1}"
}

first_minute() {
  tar -xzf /release/quil-*-linux-x64.tar.gz
  cd quil-*/
  ./quil --version
  ./quil up >up.log 2>&1 &
  until_ok grep 'all up' up.log
  grep -F './quil app new' up.log
  run_readme 'Run an app'
  curl http://127.0.0.1:8621/ | grep assets/
  ./quil stop
  wait
}

ordinary_server() {
  cd quil-*/
  ./quil up >again.log 2>&1 &
  until_ok grep 'all up' again.log
  run_readme 'An ordinary server'
  run_readme 'Keep data private'
  run_readme 'Study the actors'
  ./quil stop
  wait
}

app_with_volume() {
  cd quil-*/
  ./quil app new counter --from node
  cat >counter/server.js <<'END'
import { appendFileSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
createServer((request, response) => {
  appendFileSync("/kept/marks", request.method === "POST" ? "x" : "");
  response.end(readFileSync("/kept/marks"));
}).listen(process.env.PORT, "127.0.0.1");
END
  local marks url=http://counter.localhost:8606
  for marks in x xx; do
    ./quil up >"volume-$marks.log" 2>&1 &
    until_ok grep 'all up' "volume-$marks.log"
    [ $marks = xx ] || ./quil app deploy counter --public --volume /kept
    until_ok curl -s --fail $url
    [ "$(curl -sS --fail -d '' $url)" = $marks ]
    ./quil stop
    wait
  done
}

without_openssl() {
  rm /usr/lib/*/libssl.so.3
  grep 'apt install libssl3' <(env /home/user/quil-*/quil --version 2>&1)
}

install_cached() { DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-download --no-install-recommends "$@" >/dev/null; }

recommended() { dpkg-deb --field "$1"/quil_*_amd64.deb Recommends | tr -d ,; }

start_unit() { # options of setpriv
  read -ra start < <(sed -n 's/%i/n1/; s/^ExecStart=//p' /lib/systemd/system/quil@.service)
  HOME=/var/lib/quil setpriv --reuid quil --regid quil --clear-groups "$@" "${start[@]}" >/tmp/node.log &
  until_ok curl -s --fail http://127.0.0.1:8601/readyz
}

package() {
  dpkg -i /release/quil_*_amd64.deb
  runuser -u quil -- quil init --home /var/lib/quil --nodes 1
  start_unit --no-new-privs
  kill $!
  wait $!
  dpkg --purge quil
  [ -e /var/lib/quil/n1/node.key ]
}

push() { # app, token, the page that it must serve
  git add .
  git -c user.name=user -c user.email=user@example.org commit -qm "$1"
  git push -o public "http://user:$2@localhost:8606/.quil/git/$1" main
  [ "$(curl -sS --fail --retry 30 --retry-delay 1 "http://$1.localhost:8606")" = "$3" ]
}

pushed_apps() { # token
  git init -qb main project
  cd project
  cp /bin/busybox .
  echo mounted >page
  cat >Dockerfile <<'END'
# syntax=docker/dockerfile:1
FROM scratch
COPY --link busybox /bin/
RUN ["/bin/busybox", "--install", "/bin"]
WORKDIR /www
RUN --mount=type=bind,source=page,target=page --mount=type=cache,target=/cache <<EOF
cp page /cache
cp /cache/page index.html
EOF
EXPOSE 8080
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-p", "8080"]
END
  push single "$1" mounted
  cat >compose.yaml <<'END'
services:
  back:
    build: .
    healthcheck: { test: [CMD, wget, -qO-, "http://localhost:8080"], interval: 1s }
  web:
    build: .
    ports: ["8080"]
    volumes: ["site:/site"]
    depends_on: { back: { condition: service_healthy } }
    command: [sh, -c, "echo $$(wget -qO- http://back:8080) twice >/site/index.html; exec httpd -f -p 8080 -h /site"]
volumes: { site: {} }
END
  push stack "$1" 'mounted twice'
}

server() {
  # As quil-enable-stacks does, this leaves out what those packages recommend in turn.
  # shellcheck disable=SC2046
  install_cached busybox-static $(recommended /release)
  dpkg -i /release/quil_*_amd64.deb
  quil-enable-stacks
  QUIL_PROCESSES=on start_unit
  local admin=(runuser -u quil -- quil --home /var/lib/quil) node=$! token
  grep -E '^builds +ok' <("${admin[@]}" doctor | tee /dev/stderr)
  token=$("${admin[@]}" admin-token create check --scope all -o json | sed -n 's/.*"token": *"\([^"]*\)".*/\1/p')
  runuser -l user -c "/check.sh --step pushed_apps $token"
  kill "$node"
  wait "$node"
}

enter() { # root; chroot would forbid the user namespaces of sandboxes
  ip link set lo up
  mount --bind "$1" "$1"
  cd "$1"
  mount --rbind /dev dev
  mount -t tmpfs -o mode=755 none run
  mknod -m 666 run/fuse c 10 229 # as udev makes it on a real server
  mount --bind run/fuse dev/fuse
  mount -t proc proc proc
  mount -t sysfs -o ro sysfs sys
  pivot_root . mnt
  hash -r
  umount -l /mnt
  useradd --create-home user
  runuser -l user -c '/check.sh --step first_minute'
  package
  install_cached "${runtimes[@]}"
  runuser -l user -c '/check.sh --step ordinary_server'
  runuser -l user -c '/check.sh --step app_with_volume'
  server
  without_openssl
}

if [ "${1:-}" = --step ]; then
  "${@:2}"
  exit
fi
[ -f "${1:-}/SHA256SUMS" ] || { echo "usage: $0 DIR, where eng/release.sh has filled DIR" >&2; exit 2; }
(cd "$1" && sha256sum --check --quiet SHA256SUMS)
"$(dirname "$0")/check-packages.sh" "$1"
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
for system in ${SYSTEMS:-trixie bookworm}; do
  root=$work/$system
  debootstrap --variant=minbase --include=ca-certificates,curl "$system" "$root" >/dev/null
  # shellcheck disable=SC2046
  chroot "$root" sh -ec 'apt-get update -qq; apt-get install -qq --download-only --no-install-recommends "$@"' - \
    "${runtimes[@]}" busybox-static $(recommended "$1")
  install -D -m 644 -t "$root/release" "$1"/quil-*-linux-x64.tar.gz "$1"/quil_*_amd64.deb
  install "$0" "$root/check.sh"
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin unshare --mount --net --pid --kill-child "$root/check.sh" --step enter "$root"
  rm -rf --one-file-system "$root"
  echo "passed on $system"
done
