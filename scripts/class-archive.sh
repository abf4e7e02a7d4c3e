#!/usr/bin/env bash
# Writes an archive of the classes that a node loads, which halves its start time. Fails if the JVM cannot write or
# use one; the archive is optional. Only this JVM can use the archive, and only while the jar keeps its place and time.
# It is an ahead-of-time cache, whose classes are already linked (JEP 483).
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

# -XX:AOTCacheOutput would take both steps, but with two JVMs in memory at once.
"$java" "${quiet[@]}" -XX:TieredStopAtLevel=1 -XX:AOTMode=record "-XX:AOTConfiguration=$archive.classes" -cp "$jar" dev.starling.app.WarmUp
"$java" "${quiet[@]}" -XX:AOTMode=create "-XX:AOTConfiguration=$archive.classes" "-XX:AOTCache=$archive" -cp "$jar"
"$java" "${quiet[@]}" -Xshare:on "-XX:SharedArchiveFile=$archive" -jar "$jar" --version
