#!/bin/bash
# The everyday work of mosquitto's clients, each through another node. Arguments: the MQTT ports of three nodes.
# A subscriber is known to listen by a session that it made before, so nothing here waits for a time.
set -euxo pipefail
a=$1 b=$2 c=$3 as=(-h 127.0.0.1 -u "$AWS_ACCESS_KEY_ID" -P "$AWS_SECRET_ACCESS_KEY")
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
pub() { mosquitto_pub "${as[@]}" -V "$version" "$@"; }
sub() { mosquitto_sub "${as[@]}" -V "$version" -W 60 "$@"; }

for version in 5 311; do
    t=mosquitto$$/$version
    # Retained; then live with QoS 0, once the retained one has shown that the subscription holds.
    pub -p "$a" -t "$t/state" -m ready -r -q 1
    exec 3< <(sub -p "$b" -t "$t/state" -t "$t/live/+" -v -C 2)
    read -r line <&3
    [ "$line" = "$t/state ready" ]
    pub -p "$c" -t "$t/live/one" -m 'Grüße'
    read -r line <&3
    [ "$line" = "$t/live/one Grüße" ]

    # A session takes its queue to another node, in order.
    for qos in 1 2; do
        sub -p "$b" -i "$t-$qos" -c -q $qos -t "$t/queue$qos/#" -E
        seq 100 | pub -p "$a" -t "$t/queue$qos/x" -q $qos -l
        [ "$(sub -p "$c" -i "$t-$qos" -c -q $qos -t "$t/queue$qos/#" -C 100)" = "$(seq 100)" ]
    done

    # The will of a client that is killed.
    sub -p "$a" -i "$t-heir" -c -q 1 -t "$t/will" -E
    exec 3< <(exec mosquitto_sub "${as[@]}" -V $version -p "$b" -t "$t/state" \
        --will-topic "$t/will" --will-payload gone --will-qos 1)
    read -r line <&3
    kill -9 $!
    [ "$(sub -p "$c" -i "$t-heir" -c -q 1 -t "$t/will" -C 1)" = gone ]

    # Request and answer.
    sub -p "$b" -i "$t-server" -c -q 1 -t "\$share/servers/$t/ask" -E
    { asked=$(sub -p "$b" -i "$t-server" -c -q 1 -t "\$share/servers/$t/ask" -C 1) &&
        pub -p "$c" -t "$t/answer" -m "re: $asked" -q 1; } &
    [ "$(mosquitto_rr "${as[@]}" -V $version -W 60 -p "$a" -t "$t/ask" -e "$t/answer" -m hello -q 1)" \
        = 're: hello' ]
    wait $!

    if mosquitto_pub -h 127.0.0.1 -V $version -p "$a" -u "$AWS_ACCESS_KEY_ID" -P wrong -t "$t/x" -m x; then exit 1; fi
    pub -p "$b" -t "$t/state" -n -r -q 1
done

version=5
pub -p "$a" -t "$t/properties" -m x -r -q 1 -D publish user-property colour red -D publish response-topic back \
    -D publish correlation-data 42 -D publish content-type text/plain
[ "$(sub -p "$b" -t "$t/properties" -C 1 -F '%P %R %D %C %r')" = 'colour:red back 42 text/plain 1' ]
pub -p "$a" -t "$t/properties" -n -r -q 1
