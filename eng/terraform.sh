#!/usr/bin/env bash
# Runs samples/terraform against a temporary node: it creates, updates, imports and destroys every resource, and
# requires an empty plan after each change. Most of the time is spent in the provider's fixed waits.
#   QUIL=./quil  PLUGIN_DIR= (a folder that has the AWS provider, instead of a download); see also eng/drill.sh
set -euo pipefail
cd "$(dirname "$0")/.."
read -ra quil <<<"${QUIL:-./quil}"
source eng/drill.sh
require terraform python3 curl
ignore_aws_profile
export CHECKPOINT_DISABLE=1 TF_IN_AUTOMATION=1 TF_INPUT=0 TF_VAR_endpoint=http://127.0.0.1:$port
sample=$work/sample

q() { "${quil[@]}" "$@" --home "$home"; }
tf() { terraform -chdir="$sample" "$1" -no-color "${@:2}"; }
pack() { (cd "$sample" && python3 -m zipfile -c worker.zip worker.js); }
has_logged() { q app logs shop-worker | grep "received $1"; }
while_waiting() { kill -0 "$network" 2>/dev/null || fail "quil up ended: $(tail -3 "$home.log")"; }

step() { # name, arguments of terraform...
  local log=$work/$1.log
  tf "${@:2}" >"$log" 2>&1 || fail "$1: $(tail -60 "$log")"
  say "$1: $(grep -E 'complete!|^No changes|^Plan:|initialized!' "$log" | tail -1)"
}

deploy() { # name, stage
  export TF_VAR_stage=$2
  pack
  step "$1" apply -auto-approve -parallelism=20
  step "plan-after-$1" plan -detailed-exitcode
  q queue send shop-jobs "$2" >/dev/null
  wait_for "the function to receive a message" has_logged "$2"
}

"${quil[@]}" up --nodes 1 --home "$home" --base-port "$port" >"$home.log" 2>&1 &
network=$!
mkdir "$sample"
cp samples/terraform/*.{tf,js} "$sample"
step init init ${PLUGIN_DIR:+"-plugin-dir=$PLUGIN_DIR"}
wait_for "the node to be ready" is_ready n1
eval "$(q env)"

deploy create dev
echo '// changed' >>"$sample/worker.js"
deploy update production

mv "$sample/terraform.tfstate" "$work/state"
python3 eng/terraform-imports.py write <"$work/state" >"$sample/imports.tf"
step import plan -out=imports.plan
tf show -json imports.plan | python3 eng/terraform-imports.py check || fail "imported resources differ"
rm "$sample/imports.tf"
mv "$work/state" "$sample/terraform.tfstate"

step destroy destroy -auto-approve -parallelism=20
for kind in fs queue schedule app access; do q $kind ls; done >"$work/left"
! grep shop "$work/left" || fail "resources are left"
say passed
