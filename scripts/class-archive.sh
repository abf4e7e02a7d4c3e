#!/usr/bin/env bash
# Writes an archive of the classes that a node loads, which halves its start time. Fails if the JVM cannot write or
# use one; the archive is optional. Only this JVM can use the archive, and only while the jar keeps its place and time.
# usage: class-archive.sh JAVA JAR ARCHIVE
set -euo pipefail

java=$1 jar=$2 archive=$3
quiet=(-Xlog:disable -Xlog:all=error:stderr -XX:ErrorFile=/dev/null -XX:+UseSerialGC)
home=$archive.home
mkdir -p "$home"
trap 'rm -rf "$archive.classes" "$home"' EXIT

# Neither the EPMD nor the cookie of this machine, nor the settings and the service manager of the user's node.
export ERL_EPMD_PORT=$((20000 + RANDOM % 10000)) HOME=$home
# shellcheck disable=SC2086 # Names of variables have no blanks.
unset XDG_CONFIG_HOME NOTIFY_SOCKET ${!STARLING_*}

if "$java" -XX:AOTMode=off -version >/dev/null 2>&1; then
  # From JDK 24 on, the archive is an ahead-of-time cache, whose classes are already linked (JEP 483). The JVM accepts it
  # in place of an archive.
  record=(-XX:AOTMode=record "-XX:AOTConfiguration=$archive.classes")
  write=(-XX:AOTMode=create "-XX:AOTConfiguration=$archive.classes" "-XX:AOTCache=$archive")
else
  record=("-XX:DumpLoadedClassList=$archive.classes")
  write=(-Xshare:dump "-XX:SharedClassListFile=$archive.classes" "-XX:SharedArchiveFile=$archive")
fi

# Listing the classes and writing them are separate steps because JDK 17 sometimes crashes when the process that loaded
# the classes also writes the archive (JDK-8274944).
"$java" "${quiet[@]}" -XX:TieredStopAtLevel=1 "${record[@]}" -cp "$jar" dev.starling.app.WarmUp
"$java" "${quiet[@]}" "${write[@]}" -cp "$jar"
"$java" "${quiet[@]}" -Xshare:on "-XX:SharedArchiveFile=$archive" -jar "$jar" --version
