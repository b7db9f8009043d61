#!/usr/bin/env bash
# Follows "Manual setup" of docs/operations/servers.md, with its settings and its commands. Each server is a network
# namespace. They share a bridge with the laptop and with Pebble, the CA, and have no route to anything else.
#   eng/manual-setup.sh     (as root)
#   QUIL=./quil  and the variables of eng/drill.sh
set -euo pipefail
cd "$(dirname "$0")/.."
program=$(realpath "${QUIL:-./quil}") guide=$PWD/docs/operations/servers.md pids=()
if [ "${1:-}" != --isolated ]; then
  "$program" version >/dev/null # A build may need the network.
  exec unshare --net --mount eng/manual-setup.sh --isolated
fi
source eng/drill.sh
require ip pebble openssl curl
cd "$work"
unset QUIL_CONTEXT QUIL_TOKEN
export QUIL_HOME=$work/laptop SSL_CERT_FILE=$work/roots.pem CURL_CA_BUNDLE=$work/roots.pem
export NO_PROXY=.example no_proxy=.example

quil() { "$program" "$@"; }
block() { sed -n "/^\`\`\`$1/,/^\`\`\`\$/{/^\`\`\`/!p;}" "$guide"; }
has_certificates() { [ "$(quil cert ls --home server1 | tee /dev/stderr | grep -cw valid)" = "$1" ]; }
shop_at() { http --resolve "shop.example:443:192.0.2.$1" https://shop.example; }
serial_at() { # address:port, name
  openssl s_client -connect "$1" -servername "$2" -verify_hostname "$2" -verify_return_error </dev/null 2>/dev/null |
    openssl x509 -noout -serial
}
shop_serial() { serial_at "192.0.2.$1:443" shop.example; }
serves() { shop_at "$1" && [ "$(shop_serial "$1")" = "$2" ]; }
is_denied() { local status=0; "$@" || status=$?; [ $status = 4 ]; }

start() {
  ip netns exec "n$1" "$program" run --config "server$1/n$1/node.conf" --config "server$1/site.conf" >>"n$1.log" 2>&1 &
  pids[$1]=$!
}

while_waiting() {
  local node
  for node in "${!pids[@]}"; do kill -0 "${pids[node]}" || fail "n$node ended: $(tail -2 "n$node.log")"; done
}

connect_servers() {
  mount -t tmpfs none /run
  ip link set lo up
  ip link add name lan up type bridge
  ip address add 192.0.2.100/24 dev lan
  printf '127.0.0.1 localhost %s\n192.0.2.100 ca.example\n' "$HOSTNAME" >hosts
  for node in 3 2 1; do
    ip netns add "n$node"
    ip link add name "to-n$node" up master lan type veth peer name eth0 netns "n$node"
    printf 'link set lo up\nlink set eth0 up\naddress add 192.0.2.%s/24 dev eth0\n' $node | ip -n "n$node" -batch -
    echo "192.0.2.$node n$node.example shop.example" >>hosts
  done
  mount --bind hosts /etc/hosts
}

start_ca() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem \
    -subj /CN=ca.example -addext subjectAltName=DNS:ca.example 2>/dev/null
  echo '{"pebble": {"listenAddress": "192.0.2.100:443", "managementListenAddress": "192.0.2.100:15000",
    "certificate": "ca.pem", "privateKey": "ca.key", "httpPort": 80}}' >pebble.json
  PEBBLE_VA_NOSLEEP=1 pebble -strict -config pebble.json >pebble.log 2>&1 &
  wait_for "the CA" http --cacert ca.pem -o issuer.pem https://ca.example:15000/roots/0
  cat ca.pem issuer.pem >roots.pem
}

connect_servers
start_ca
say "creating and starting the network"
quil init --home network --nodes 3 --addresses 192.0.2.1,192.0.2.2,192.0.2.3 >/dev/null
block hocon >network/site.conf
for node in 1 2 3; do
  mkdir "server$node"
  tar -C network -c --exclude="n[!$node]" . | tar -C "server$node" -x
  start $node
done
wait_for "the nodes" http https://n1.example:8608/readyz
wait_for "the nodes' certificates" has_certificates 3
wait_for "a command on the server of n2" quil cert ls --home server2
token=$(quil admin-token create laptop --scope all --home server1)

say "deploying from the laptop"
QUIL_TOKEN=$token eval "$(block sh)"
wait_for "the app's certificate" shop_at 1
first=$(shop_serial 1)
for node in 2 3; do wait_for "the same certificate at n$node" serves $node "$first"; done
[ "$(http -L -o /dev/null -w '%{url_effective}' http://shop.example)" = https://shop.example/ ] || fail "no redirect"
for tls in 8603 8605; do serial_at "192.0.2.2:$tls" n2.example >/dev/null || fail "no certificate on port $tls"; done
open=$(ip netns exec n1 ss -Hltn | awk '{ sub(/.*:/, "", $4); print $4 }' | sort -n | xargs)
[ "$open" = "80 443 8336 8603 8605 8608" ] || fail "n1 listens on $open"

say "killing n1, then deploying and renewing through the others"
ci=$(quil admin-token create ci --scope deploy:shop)
kill -9 "${pids[1]}"
unset "pids[1]"
QUIL_TOKEN=$token wait_for "a login at n2" quil login https://n2.example:8608
QUIL_TOKEN=$ci quil app deploy shop --endpoint https://n3.example:8608
quil cert renew shop.example
second=$(shop_serial 2)
[ "$second" != "$first" ] || fail "n2 still serves the old certificate"
quil admin-token revoke ci

say "restarting n1"
start 1
for node in 1 3; do wait_for "the new certificate at n$node" serves $node "$second"; done
QUIL_TOKEN=$ci is_denied quil app show shop --endpoint https://n1.example:8608 || fail "n1 accepts a revoked token"
grep token/ci <(quil audit) || fail "the audit log does not name the deploy token"
issued=$(grep -c 'Issued certificate' pebble.log)
[ "$issued" = 5 ] || fail "the CA issued $issued certificates for four names and one renewal"
say "passed"
