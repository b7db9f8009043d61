#!/usr/bin/env bash
# Creates projects with their frameworks' generators, deploys them unchanged, and uses them through each of three nodes.
#   eng/frameworks.sh [express nextjs flask django aspnet go binary better-sqlite3 efcore]
# It needs bubblewrap and those projects' tools, with Django, Flask and Gunicorn for the python3 on PATH or in /usr/bin.
#   QUIL=./quil  AGAIN_AS= (as root: then restarts the nodes as this user, who must be able to run $QUIL, and repeats
#   the checks); see also eng/drill.sh
set -euo pipefail
cd "$(dirname "$0")/.."
read -ra quil <<<"${QUIL:-./quil}"
source eng/drill.sh
source eng/framework.sh
require bwrap curl
[ $# -gt 0 ] || set -- express nextjs flask django aspnet go binary better-sqlite3 efcore
python3 -c 'import django, flask, gunicorn' 2>/dev/null || PATH=/usr/bin:$PATH

# Nothing is downloaded but packages from npm and NuGet.
export NEXT_TELEMETRY_DISABLED=1 npm_config_update_notifier=false npm_config_audit=false PIP_NO_INDEX=1
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true NuGetAudit=false
export GOPROXY=off GOTOOLCHAIN=local npm_config_build_from_source=true

q() { QUIL_HOME=$home "${quil[@]}" --timeout 120 "$@"; }
while_waiting() { kill -0 "$network" 2>/dev/null || fail "quil up ended: $(tail -3 "$home.log")"; }
fingerprint() { find "$work/$app" -printf '%p %s %T@\n' | sort | sha256sum; }
get() { http -m 90 -H "Host: $app.localhost" "http://127.0.0.1:$(($(port_of "$node") + 6))$1" "${@:2}"; }

expect() { # text, path, options of curl...
  local body
  { body=$(get "${@:2}") && [[ $body == *"$1"* ]]; } || fail "$app: $2 on n$node lacks '$1': ${body:0:400}"
}

# Adds a row, and expects all rows that any node has acknowledged.
expect_rows() {
  echo >>"$work/$app.rows"
  expect "rows: $(wc -l <"$work/$app.rows")." /rows -d ''
}

# Each create_ function fills the current folder, and each check_ function uses the app through $node.

create_express() { npx --yes express-generator@4 --view=ejs .; }
check_express() {
  expect 'Welcome to Express' /
  expect font /stylesheets/style.css
}

# The other templates download fonts during the build.
create_nextjs() { npx --yes create-next-app@16 . --yes --empty --skip-install --disable-git; }
check_nextjs() {
  expect 'Hello' /
  expect '(' "$(get / | grep -o '/_next/static/[^"\\]*\.js' | sed -n 1p)"
}

create_flask() {
  printf 'Flask\r\ngunicorn\r\n' >requirements.txt
  printf 'web: gunicorn app:app\r\n' >Procfile
  cat >app.py <<'END'
import sys
from flask import Flask, request

app = Flask(__name__)

@app.post("/")
def greet():
    return f"Hello, {request.form['name']}, from {sys.prefix}"
END
}
check_flask() { expect 'Hello, Ada, from /app/.venv' / -d name=Ada; }

create_django() { python3 -m django startproject shop .; }
check_django() {
  local jar=$work/cookies token
  [ -e "$jar" ] || q app run django -- env DJANGO_SUPERUSER_PASSWORD=drill \
    python manage.py createsuperuser --noinput --username ada --email ada@example.com </dev/null
  expect font-family /static/admin/css/base.css
  token=$(get /admin/login/ -c "$jar" | sed -n 's/.*csrfmiddlewaretoken" value="\([^"]*\).*/\1/p')
  get /admin/login/ -b "$jar" -c "$jar" -d "username=ada&password=drill&csrfmiddlewaretoken=$token"
  expect ada@example.com /admin/auth/user/ -b "$jar"
}

create_aspnet() { dotnet new webapp --no-restore --no-update-check; }
check_aspnet() {
  expect Welcome /
  expect font-size /css/site.css
}

create_go() {
  go mod init example.com/greeter
  cat >main.go <<'END'
package main

import (
	"fmt"
	"net/http"
	"os"
)

func main() {
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "Hello from Go") })
	panic(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}
END
}
check_go() { expect 'Hello from Go' /; }

create_binary() {
  create_go
  go build -o server
  rm go.mod main.go
  echo 'web: ./server' >Procfile
}
check_binary() { check_go; }

create_better-sqlite3() {
  echo '{ "scripts": { "start": "node index.js" }, "dependencies": { "better-sqlite3": "12" } }' >package.json
  cat >index.js <<'END'
const db = require("better-sqlite3")(process.env.DATABASE_PATH);
db.exec("CREATE TABLE IF NOT EXISTS visits (id INTEGER PRIMARY KEY)");
require("node:http").createServer((request, response) => {
  if (request.method === "POST") db.exec("INSERT INTO visits DEFAULT VALUES");
  response.end(`rows: ${db.prepare("SELECT count(*) FROM visits").pluck().get()}.`);
}).listen(process.env.PORT);
END
}
check_better-sqlite3() { expect_rows; }

create_efcore() {
  dotnet new web --no-restore --no-update-check
  dotnet add package Microsoft.EntityFrameworkCore.Sqlite --version "$dotnet_major.*" --no-restore
  cat >Program.cs <<'END'
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSqlite<Shop>($"Data Source={builder.Configuration["DATABASE_PATH"]}");
var app = builder.Build();
using (var scope = app.Services.CreateScope())
    scope.ServiceProvider.GetRequiredService<Shop>().Database.EnsureCreated();
app.MapPost("/rows", (Shop db) =>
{
    db.Add(new Visit(0));
    db.SaveChanges();
    return $"rows: {db.Visits.Count()}.";
});
app.Run();

record Visit(int Id);

class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Visit> Visits => Set<Visit>();
}
END
}
check_efcore() { expect_rows; }

start_network() { # prefix of the command...
  "$@" "${quil[@]}" up --home "$home" --base-port "$port" >"$home.log" 2>&1 &
  network=$!
  for node in 1 2 3; do wait_for "n$node" is_ready $node; done
}

deploy() {
  local before flags=(--public)
  case $app in better-sqlite3 | efcore) flags+=(--database) ;; esac
  mkdir "$work/$app"
  (cd "$work/$app"; "create_$app")
  before=$(fingerprint)
  q app deploy "$work/$app" "${flags[@]}"
  [ "$before" = "$(fingerprint)" ] || fail "the deploy changed the folder of $app"
  check
}

check() { for node in 1 2 3; do "check_$app"; done; }
answers() { [[ $(get / -o /dev/null -w '%{http_code}') == [234]* ]]; }

check_after_restart() {
  for node in 1 2 3; do wait_for "$app on n$node" answers; done
  check
}

# Builds are slow, so one project's failure does not end the run.
for_each_app() { # function, apps...
  for app in "${@:2}"; do
    "$1" >"$work/$app.log" 2>&1 &
    if wait $!; then say "$app serves through n1, n2 and n3"; else failed+=("$app"); tail -30 "$work/$app.log"; fi
  done
}

for app; do declare -F "create_$app" >/dev/null || fail "there is no project '$app'"; done
failed=()
start_network
for_each_app deploy "$@"

if [ -n "${AGAIN_AS:-}" ]; then
  say "restarting the nodes as $AGAIN_AS, without their unpacked apps and database files"
  q stop
  wait "$network"
  rm -rf "$home"/n?/data/apps
  chmod a+x "$work"
  chown -R "$AGAIN_AS:" "$home"
  start_network setpriv --reuid "$AGAIN_AS" --regid "$(id -g "$AGAIN_AS")" --clear-groups env "HOME=$home"
  for_each_app check_after_restart "$@"
fi
[ ${#failed[@]} = 0 ] || fail "${failed[*]}"
