#!/usr/bin/env bash
# Builds the manual as a site in target/site, and fails on a broken link or anchor. Installs MkDocs from conda-forge
# and the site's scripts from npm, at the versions that docs/site names. Later calls reuse the installation.
set -euo pipefail
CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/toolchain.sh

usage="usage: scripts/site.sh [--pages | --test [--built]]
  --pages  keep the Javadoc of the last build
  --test   also run the tests of docs/site, and try the site in Chromium
  --built  use the build of ./test"

built=false
case "$*" in
  "" | --pages | --test) ;;
  "--test --built") built=true ;;
  --help) printf '%s\n' "$usage"; exit 0 ;;
  *) say "$usage"; exit 2 ;;
esac

versions=$(cat docs/site/{environment.yml,package-lock.json} | cksum)
tools=${XDG_CACHE_HOME:-$HOME/.cache}/starling/site/${versions%% *}
javadoc=target/site-javadoc/api
sources=target/site-sources

install_tools() {
  if ! command -v micromamba >/dev/null; then
    say "micromamba is missing, which installs MkDocs from conda-forge"
    exit 1
  fi
  need_node
  say "installing MkDocs and Mermaid into $tools"
  rm -rf "$tools/env"
  micromamba create --yes --quiet --prefix "$tools/env" --override-channels --channel conda-forge --no-pyc \
    --file docs/site/environment.yml >&2
  cp docs/site/package{,-lock}.json "$tools"
  npm ci --prefix "$tools" --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
  touch "$tools/complete"
}

# Maven's javadoc:aggregate would show the packages that modules export only to each other, and not the Spring starter,
# which is no module. So all sources are documented as one tree.
write_javadoc() {
  local folder work=${javadoc%/*} starter=modules/spring-boot-starter bucket4j=modules/bucket4j
  need_java
  need_maven
  say "writing the Javadoc"
  rm -rf "$work"
  mkdir -p "$work/java"
  for folder in modules/*/src/main/java/dev; do cp -R "$folder" "$work/java"; done
  sed -n 's/^ *exports \([a-z0-9.]*\);.*/\1/p' modules/*/src/main/java/module-info.java >"$work/packages"
  # These two depend on all libraries. The phase compiles nothing here, but lets Maven find the other modules.
  [ $built = true ] || mvn -B -q -Pclasspaths -pl $starter,$bucket4j -am -Dmaven.main.skip -Dmaven.test.skip test-compile
  "${JAVA_HOME:+$JAVA_HOME/bin/}javadoc" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -quiet -encoding UTF-8 \
    -Xdoclint:all,-missing -Werror -notimestamp -doctitle 'Starling API' -windowtitle 'Starling API' \
    -header '<a href="{@docRoot}/../index.html">Manual</a>' -sourcepath "$work/java" \
    -classpath "$(cat $starter/target/test.classpath <(echo :) $bucket4j/target/test.classpath | tr : '\n' | grep -vE '/target/|^$' | paste -sd : -)" \
    -d "$work/unfinished" "@$work/packages" dev.starling.spring
  mv "$work/unfinished" $javadoc
  rm -rf "$work/java"
}

test_in_browser() {
  command -v chromium-headless-shell >/dev/null || install_packages chromium-headless-shell
  say "trying the site in Chromium"
  [ $built = true ] || mvn -B -q -Pclasspaths -pl tests/browser -am package -DskipTests -Dbrowser.skip=false
  scripts/run-tests.sh tests/browser --select-class=dev.starling.browser.SiteTest "-Dstarling.site=$PWD/target/site"
}

mkdir -p "$tools"
{
  # Only one process installs; others wait for it. macOS has no flock.
  ! command -v flock >/dev/null || flock 9
  [ -e "$tools/complete" ] || install_tools
} 9>"$tools/lock"

[[ ${1:-} == --pages && -d $javadoc ]] || write_javadoc

rm -rf $sources
mkdir -p $sources
cp -R $javadoc $sources/javadoc
# MkDocs would take the licenses of the Javadoc's scripts for pages.
find $sources/javadoc -name '*.md' -exec sh -c 'mv "$1" "$1.txt"' sh {} \;
cp -R docs/site/assets $sources/assets
cp "$tools/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js" $sources/assets/mermaid.js
cp "$tools/node_modules/iframe-worker/shim/index.js" $sources/assets/iframe-worker.js

export NO_MKDOCS_2_WARNING=true
[ "${1:-}" != --test ] || "$tools/env/bin/python" -m unittest discover --quiet --start-directory docs/site
# With --quiet, MkDocs would not count its warnings.
"$tools/env/bin/python" -m mkdocs build --config-file docs/site/mkdocs.yml
[ "${1:-}" != --test ] || test_in_browser
say "open $PWD/target/site/index.html"
