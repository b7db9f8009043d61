#!/bin/sh
# The only step of docker-compose.yml that runs as root. It prepares the volumes, and passes its arguments to `quil init`.
set -eu
for node in n1 n2 n3; do
  # Version 0.1.0 kept each node's folder, with its private key, in the volume that all nodes mount.
  shared=/volumes/home/$node
  [ -n "$(ls -A "$shared" 2>/dev/null)" ] || continue
  find "$shared" -type s -delete
  cp -a "$shared/." "$QUIL_HOME/$node"
  sync
  find "$shared" -mindepth 1 -delete
done
# It also ran as root. The top folder changes last, so an interrupted run is repeated.
for volume in "$QUIL_HOME"/n? /volumes/*; do
  [ "$(stat -c %U "$volume")" = quil ] || find "$volume" -depth -exec chown -h quil: {} +
done
exec setpriv --reuid quil --regid quil --clear-groups quil init "$@"
