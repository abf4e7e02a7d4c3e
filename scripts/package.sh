#!/usr/bin/env bash
# Builds the packages in target/packages and prints their paths. See usage below.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"

usage="usage: scripts/package.sh [--archive]
Builds an archive for Linux with its own Java runtime and, on Debian, a Debian package with the same files.
The runtime comes from the JDK in JAVA_HOME, or else from the one on the PATH.
  --archive   builds only the archive"

# The modules that the program and its libraries require.
modules=java.logging,java.management,java.naming,java.net.http,java.xml,jdk.management,jdk.net,jdk.unsupported
maintainer='The maintainers of Starling <maintainers@starling.example>'

debian=true
case "${1:-}" in
  "") on_debian || debian=false ;;
  --archive) debian=false ;;
  --help) say "$usage"; exit 0 ;;
  *) say "$usage"; exit 2 ;;
esac
if [ $debian = true ] && ! command -v dpkg-shlibdeps >/dev/null; then
  install_packages dpkg-dev || exit 1
fi

# Builds what is outdated.
version=$("$root/starling" --version | cut -d ' ' -f 2)
java=$(readlink -f "$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java")")
packages=$root/target/packages
tree=$packages/starling-$version-linux-$(uname -m)
# The files get the time of the last commit, so that the same sources give the same packages.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

# Only that of this platform. Nodes on a platform without one use the cryptography of the JDK.
copy_native_provider() {
  local platform
  platform=linux-$(uname -m | sed s/aarch64/aarch_64/)
  case $platform in linux-x86_64 | linux-aarch_64) ;; *) return 0 ;; esac
  mkdir "$tree/app/native"
  cp -r "$root/app/target/native/$platform" "$root"/deploy/licenses/* "$tree/app/native/"
}

write_tree() {
  mkdir -p "$tree"/{app,bin,share/man/man1,share/bash-completion/completions}
  "${java%java}jlink" --add-modules "$modules" --no-header-files --no-man-pages --output "$tree/runtime"
  cp -r "$root"/app/target/{starling-app.jar,lib} "$root"/deploy/{launch.sh,prepare.sh,node.jvmopts,handshakes.jvmopts} \
    "$root/scripts/class-archive.sh" "$tree/app/"
  install -m 755 "$root/deploy/starling.sh" "$tree/bin/starling"
  cp "$root"/{LICENSE,CHANGELOG.md} "$tree/"
  cp "$root/app/src/main/resources/META-INF/LICENSE-jline.txt" "$tree/app/lib/"
  copy_native_provider
  "$tree/runtime/bin/java" -cp "$tree/app/starling-app.jar" dev.starling.app.ManPages "$tree/share/man/man1"
  # Without the first line, because shells read this file and do not run it.
  "$tree/runtime/bin/java" -jar "$tree/app/starling-app.jar" generate-completion |
    sed 1d >"$tree/share/bash-completion/completions/starling"
  chmod -R u+rwX,go+rX,go-w "$tree"
}

write_archive() {
  tar -C "$packages" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -c "${tree##*/}" |
    gzip -9n >"$tree.tar.gz"
  echo "$tree.tar.gz"
}

# write_debian_files FOLDER VERSION: what the package installs.
write_debian_files() {
  local source=$root/deploy/debian doc=$1/usr/share/doc/starling
  mkdir -p "$1"/{etc/starling,usr/{bin,lib/starling,lib/systemd/system}} "$doc"
  cp -r "$tree"/{app,bin,runtime} "$1/usr/lib/starling/"
  cp -r "$tree/share" "$1/usr/"
  ln -s ../lib/starling/bin/starling "$1/usr/bin/starling"
  install -m 644 "$source/starling.service" "$1/usr/lib/systemd/system/"
  install -m 644 "$source/starling.env" "$1/etc/starling/"
  install -m 644 "$source/copyright" "$root/CHANGELOG.md" "$doc/"
  printf 'starling (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.gz.\n\n -- %s  %s\n' \
    "$2" "$maintainer" "$(date -uRd "@$SOURCE_DATE_EPOCH")" >"$doc/changelog"
  gzip -9n "$doc"/{changelog,CHANGELOG.md} "$1"/usr/share/man/man1/*
}

# write_control FOLDER VERSION ARCHITECTURE: the description of the package, and its scripts.
write_control() {
  local binaries libraries
  mkdir "$1"/{DEBIAN,debian}
  mapfile -t binaries < <(find "$1/usr/lib/starling/runtime" -type f \( -name '*.so' -o -path '*/bin/*' -o -perm -u+x \)
    find "$1/usr/lib/starling/app" -name '*.so')
  strip --strip-unneeded "${binaries[@]}"
  # dpkg-shlibdeps prints the packages with the libraries that the Java runtime needs. It requires this file, and warns of
  # the libraries in the runtime itself.
  printf 'Source: starling\n\nPackage: starling\nArchitecture: any\n' >"$1/debian/control"
  libraries=$(cd "$1" && dpkg-shlibdeps -O "${binaries[@]}" 2>/dev/null) ||
    { say "dpkg-shlibdeps cannot find the libraries of the Java runtime"; exit 1; }
  rm -r "$1/debian"
  cat >"$1/DEBIAN/control" <<CONTROL
Package: starling
Version: $2
Architecture: $3
Maintainer: $maintainer
Installed-Size: $(du -sk "$1" | cut -f 1)
Depends: adduser, ${libraries#*=}
Section: net
Priority: optional
Description: one swarm of JVM and BEAM nodes
 Runs a node that finds other nodes, monitors them, elects a leader with them,
 and shares data and messages with them. Erlang, Elixir and Java programs can
 join the same swarm.
CONTROL
  install -m 755 "$root"/deploy/debian/{postinst,prerm,postrm} "$1/DEBIAN/"
  echo /etc/starling/starling.env >"$1/DEBIAN/conffiles"
  (cd "$1" && find usr -type f -exec md5sum {} + | sort -k 2 >DEBIAN/md5sums)
}

write_debian_package() {
  local architecture deb_version folder
  architecture=$(dpkg --print-architecture)
  # Snapshots are older than the release, and newer ones replace older ones.
  deb_version=${version/-SNAPSHOT/~$(date -ud "@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M%S)}
  folder=$packages/starling_${deb_version}_$architecture
  write_debian_files "$folder" "$deb_version"
  write_control "$folder" "$deb_version" "$architecture"
  dpkg-deb --root-owner-group -Zgzip --build "$folder" "$packages" >/dev/null
  rm -r "$folder"
  echo "$folder.deb"
}

rm -rf "$packages"
write_tree
write_archive
if [ $debian = true ]; then
  write_debian_package
fi
rm -r "$tree"
