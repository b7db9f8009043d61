#!/bin/bash
# curl against the routes of graphs. Argument: the admin port, as http://127.0.0.1:8601.
# SPARQL_USERNAME and SPARQL_PASSWORD are the id and the secret of a user's key; that user's graph is replaced.
set -euo pipefail
api=$1/api/v1
ask() { curl -sS --fail-with-body -u "$SPARQL_USERNAME:$SPARQL_PASSWORD" "$@" | tr -d '\r'; }
status() { curl -s -o /dev/null -w '%{http_code}' -u "$SPARQL_USERNAME:$SPARQL_PASSWORD" "$@"; }
same() { [ "$1" = "$2" ] || { echo "line ${BASH_LINENO[0]}: '$2' is not '$1'" >&2; exit 1; }; }

same 200 "$(status -T - -H 'Content-Type: text/turtle' "$api/graphs?default" <<<'<urn:ada> <urn:name> "Ada" .')"
same '{"inserted":1,"deleted":0}' \
    "$(ask "$api/sparql" --data-urlencode 'update=INSERT DATA { <urn:zoe> <urn:name> "Zoë + 1 & 100%" }')"
names='query=SELECT ?name { ?who <urn:name> ?name } ORDER BY ?name'
same $'name\nAda\nZoë + 1 & 100%' "$(ask "$api/sparql" -H 'Accept: text/csv' --data-urlencode "$names")"
same $'name\nAda\nZoë + 1 & 100%' "$(ask -G "$api/sparql?format=csv" --anyauth --data-urlencode "$names")"
same '<urn:ada> <urn:name> "Ada" .' "$(ask "$api/sparql" -H 'Content-Type: application/sparql-query' \
    -H 'Accept: application/n-triples' --data-binary 'DESCRIBE <urn:ada>')"
same 403 "$(status "$api/sparql" --data-urlencode 'update=INSERT DATA { GRAPH <urn:not-mine> { <urn:a> <urn:b> 1 } }')"
same 401 "$(status "$api/config")"
same '{"inserted":0,"deleted":2}' "$(ask -X DELETE "$api/graphs?default")"
