#!/usr/bin/env bash
# Packs a release's folder as a Debian package. Run it in the checkout.
#   eng/release/debian.sh FOLDER VERSION ARCHITECTURE OUT
set -euo pipefail
folder=$1 version=$2 architecture=$3 out=$4
umask 022
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

mkdir -p "$root"/{DEBIAN,usr/bin,usr/lib,usr/share/doc/quil}
cp -a "$folder/lib" "$root/usr/lib/quil"
ln -s ../lib/quil/quil "$root/usr/bin/quil"
find "$folder" -mindepth 1 -maxdepth 1 ! -name lib ! -name quil ! -name LICENSE \
  -exec cp -r -t "$root/usr/share/doc/quil" {} +
install -m 644 LICENSE "$root/usr/share/doc/quil/copyright"
install -D -m 644 -t "$root/lib/systemd/system" eng/release/quil@.service
install -D eng/release/enable-stacks.sh "$root/usr/sbin/quil-enable-stacks"
install -D eng/release/wait-for-clock.sh "$root/usr/libexec/quil-wait-for-clock"
install -D eng/release/with-cgroup.sh "$root/usr/libexec/quil-with-cgroup"
install -D -m 644 eng/release/apparmor "$root/usr/share/quil/apparmor"
install -D -m 644 -t "$root/etc/quil" eng/release/site.conf
install -D -m 644 eng/release/needrestart.conf "$root/etc/needrestart/conf.d/quil.conf"
install -t "$root/DEBIAN" eng/release/{postinst,prerm,postrm}
printf '%s\n' /etc/quil/site.conf /etc/needrestart/conf.d/quil.conf >"$root/DEBIAN/conffiles"
sed -e "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$(du -sk "$root" | cut -f1)/" \
  eng/release/control >"$root/DEBIAN/control"
dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$out" >/dev/null
