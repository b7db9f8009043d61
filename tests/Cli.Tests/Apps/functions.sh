#!/usr/bin/env bash
# Creates, invokes and updates a function with the aws command. Argument: a gateway.
set -euxo pipefail
gateway=$1 name=cli$$ folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"
lambda() { /usr/bin/aws --endpoint-url "$gateway" lambda "$@" --function-name "$name"; }
pack() { echo "exports.handler = async event => $1;" >index.js && python3 -m zipfile -c code.zip index.js; }
returns() { lambda invoke --payload fileb://event.json result.json && [ "$(cat result.json)" = "$1" ]; }

echo '{"n": 6}' >event.json
pack 'event.n + 1'
lambda create-function --runtime nodejs22.x --handler index.handler --role none --timeout 60 --zip-file fileb://code.zip
returns 7
pack 'event.n * 7'
lambda update-function-code --zip-file fileb://code.zip
returns 42
lambda delete-function
