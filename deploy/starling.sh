#!/usr/bin/env bash
# Starts the command line of an installed Starling with the Java runtime beside it.
script=${BASH_SOURCE[0]}
[[ $script == /* ]] || script=$PWD/$script
while [ -L "$script" ]; do
  link=$(readlink "$script")
  [[ $link == /* ]] && script=$link || script=${script%/*}/$link
done
home=$(cd -P "${script%/*}/.." && pwd)
java=$home/runtime/bin/java
jar=$home/app/starling-app.jar
# shellcheck source=deploy/launch.sh
. "$home/app/launch.sh"
# shellcheck source=deploy/prepare.sh
. "$home/app/prepare.sh"

# The Debian package and the image write this class archive when they are installed; an empty file turns it off.
archive=$home/app/starling.jsa
if [ ! -e "$archive" ]; then
  find_class_archive "$home"
  if ! is_current "$archive"; then
    [ "${1:-}" != node ] || prepare_beside_node "$home"
    archive=
  fi
fi

# In a container, 55 % of its memory is for the heap and one eighth for sockets. The JVM needs about 100 MB more.
limit=$(cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null)
case $limit in
  '' | max | ??????????????*) ;;
  *) JAVA_OPTS="-XX:MaxRAMPercentage=55 -XX:MaxDirectMemorySize=$((limit / 8)) ${JAVA_OPTS:-}" ;;
esac

# Beside a node, as in "docker exec CONTAINER starling nodes", commands use the token of that node.
[ -z "${STARLING_HTTP_TOKEN:-}" ] || export STARLING_TOKEN=${STARLING_TOKEN:-$STARLING_HTTP_TOKEN}
[ -z "${STARLING_HTTP_TOKEN_FILE:-}" ] || export STARLING_TOKEN_FILE=${STARLING_TOKEN_FILE:-$STARLING_HTTP_TOKEN_FILE}

launch "$java" "$jar" "$archive" "$@"
