#!/bin/sh
# The entry point of the image. It records its starts and signals, and fails when /tmp/crash appears.
name=$1
[ "$name" = stubborn ] || name=$(id -un)
record() { echo "$2" >>"/data/$1"; }
# shellcheck disable=SC2317 # The traps call it.
on_signal() {
  record "$name.signals" "$1"
  [ "$name" = stubborn ] || exit 0
}

trap 'on_signal TERM' TERM
trap 'on_signal QUIT' QUIT
trap 'on_signal USR1' USR1
httpd -p 80 -h /www
(trap 'record "$name.signals" child' TERM QUIT USR1; sleep 86400 & wait) &
[ "$name" != stubborn ] || record order stubborn
record "$name.starts" start
until rm /tmp/crash 2>/dev/null; do
  sleep 1 &
  wait $!
done
exit 3
