#!/bin/sh
# Starts OpenSSH as root and Gitea as git. A variable GITEA__section__KEY becomes a setting.
set -e
settings=/data/gitea/conf/app.ini
if [ ! -e $settings ]; then
  mkdir -p /data/gitea/conf /data/git /data/ssh
  [ -e /data/ssh/key ] || ssh-keygen -q -t ed25519 -N '' -f /data/ssh/key
  env | sed -nE 's/^GITEA__(.*)__([A-Z_]*=)/[\1]\n\2/p' >$settings
  chown -R git:git /data/gitea /data/git
fi
/usr/sbin/sshd -D -e -f /dev/null -h /data/ssh/key &
exec gosu git "$@"
