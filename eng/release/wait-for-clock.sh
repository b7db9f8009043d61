#!/bin/sh
# During a boot, waits up to 30 s for NTP to set the clock. time-sync.target alone does not wait for that, and
# systemd-time-wait-sync would wait forever on a machine that reaches no time server.
case $(systemctl is-system-running) in initializing | starting) ;; *) exit 0 ;; esac
seconds() { cut -d. -f1 /proc/uptime; }
# On a slow machine, 30 attempts would exceed the time that systemd allows for a start.
end=$(($(seconds) + 30))
for _ in $(seq 30); do
  [ "$(timedatectl show --value --property=NTPSynchronized)" = no ] || exit 0
  [ "$(seconds)" -lt $end ] || break
  sleep 1
done
echo 'the clock is not synchronised, and the node starts all the same; see "timedatectl"'
