#!/usr/bin/env bash
# Times the first rows of the dashboard's pages on a temporary node, with ten apps, objects and app actors, and again
# with many. It needs Chromium, and the packages that a build of the dashboard installs.
#   eng/dashboard-scale.sh
#   QUIL=./quil  APPS=1000  OBJECTS=100000  ACTORS=10000 (at most that)  and the variables of eng/drill.sh
set -euo pipefail
cd "$(dirname "$0")/.."
source eng/drill.sh
read -ra quil <<<"${QUIL:-./quil}"
apps=${APPS:-1000} objects=${OBJECTS:-100000} actors=${ACTORS:-10000} api=http://127.0.0.1:$((port + 1))/api/v1
export QUIL_HOME=$home

admin() {
  http -m "$patience" --fail-early --no-progress-meter --parallel --parallel-max 32 -H "@$work/authorization" "$@" \
    >"$work/last"
}

# An actor's class has at most 2,048 active actors, so the app has five classes.
deploy() { # first number, last number
  python3 - "$work" "$@" <<'END'
import sys, zipfile
work, first, last = sys.argv[1:]
for number in range(int(first), int(last) + 1):
    with zipfile.ZipFile(f"{work}/{number}.zip", "w") as archive:
        archive.writestr("app.conf", f"name = app-{number}\nmain = index.js\n"
            + "".join(f"bindings.{name}.actor = {name}\n" for name in "ABCDE"))
        archive.writestr("index.js", "".join(f"export class {name} {{ touch() {{}} }}\n" for name in "ABCDE") + """
            export default { async fetch({ url }, env) {
              const number = Number(url.split("/").pop());
              await env["ABCDE"[number % 5]].getByName(url).touch();
              return new Response();
            } };""")
END
  admin -X POST -H 'Content-Type: application/zip' -T "$work/[$1-$2].zip" "$api/apps"
}

measure() { # label, number of actors
  admin -X POST -H 'Content-Type: application/octet-stream' "$api/apps/app-1/invoke?method=GET&path=/[1-$2]"
  node eng/dashboard-scale.mjs "$(command -v chromium)" "$("${quil[@]}" dashboard)" "$2" >"$work/$1"
}

require chromium curl node python3
"${quil[@]}" init --nodes 1 --base-port "$port" >/dev/null
"${quil[@]}" run --config "$home/n1/node.conf" --allow-write >"$work/n1.log" 2>&1 &
wait_for "the node" is_ready 1
echo "Authorization: Bearer $(cat "$home/n1/admin.token")" >"$work/authorization"
"${quil[@]}" fs mb many >/dev/null
echo content >"$work/object"

deploy 1 10
admin -T "$work/object" "$api/objects/many/[1-10]"
measure few 10
say "adding apps up to $apps"
deploy 11 "$apps"
say "adding objects up to $objects"
admin -T "$work/object" "$api/objects/many/[11-$objects]"
measure many "$actors"
paste "$work/few" "$work/many" | awk 'BEGIN { print "Median milliseconds to the first rows: page, few, many, ratio" }
  { printf "%-22s %6d %6d %6.2f\n", $1, $2, $4, $4 / $2 }'
