#!/usr/bin/env bash
# Builds the packages and tries them in a fresh Debian with systemd, in a container with a network of its own: installs,
# upgrades, removes and purges the Debian package, and runs the image's program as its user. Needs root and 3 minutes.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/debian.sh"

if [ "$(id -u)" -ne 0 ] || ! on_debian; then
  say "only root can do this, and only on Debian"
  exit 1
fi
for command in lintian systemd-nspawn; do
  command -v $command >/dev/null || install_packages "${command/systemd-nspawn/systemd-container}" || exit 1
done
{ read -r archive; read -r package; } < <("$root/scripts/package.sh")
lintian --allow-root --display-level '>=error' --fail-on error "$package" >&2

work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
debian=$work/debian
say "installing Debian in $debian"
install_debian "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$debian" "$(debian_mirror)" adduser dbus systemd

# The same package with an older version, to upgrade from.
dpkg-deb -R "$package" "$work/old"
sed -i 's/^Version: .*/Version: 0.0.1/' "$work/old/DEBIAN/control"
dpkg-deb --root-owner-group -Zgzip -z1 -b "$work/old" "$debian/root/old.deb" >/dev/null
cp "$package" "$debian/root/new.deb"
cp "$archive" "$debian/root/starling.tar.gz"
cp "$root/deploy/healthcheck.sh" "$debian/usr/local/bin/starling-healthcheck"

cp "$root/scripts/check-package/"* "$debian/root/"
ln -s /root/check.service "$debian/etc/systemd/system/check.service"
mkdir -p "$debian/etc/systemd/system/multi-user.target.wants"
ln -s /root/check.service "$debian/etc/systemd/system/multi-user.target.wants/"
# Ends with the exit code of the check.
if ! systemd-nspawn --quiet --register=no --keep-unit --private-network --console=read-only -D "$debian" -b \
  >"$work/log" 2>&1 </dev/null; then
  cat "$work/log" "$debian/root/log" >&2
  say "the packages do not work; see above"
  exit 1
fi
grep '^ok' "$debian/root/log"
