#!/usr/bin/env bash
# Takes the documentation's pictures of the dashboard:
#   scripts/screenshots.sh [FOLDER]     default: docs/images
# They show an imaginary swarm (Scene.patrol in tests/browser) with every state that the dashboard can show.
set -euo pipefail

root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
. "$root/scripts/toolchain.sh"

case "${1:-}" in
  -*) say "usage: scripts/screenshots.sh [FOLDER]"; exit 2 ;;
esac
folder=$(realpath -m "${1:-$root/docs/images}")
need_java && need_maven || exit 1
command -v chromium-headless-shell >/dev/null 2>&1 || install_packages chromium-headless-shell || exit 1
# The first font of the page. Without it, the pictures show a font of this machine.
fc-list 2>/dev/null | grep -q 'Inter' || install_packages fonts-inter || true

cd "$root"
mvn -q -B -pl tests/browser -am test -Dbrowser.skip=false -Dspotless.check.skip=true \
  -Dtest=ScreenshotsTest -Dsurefire.failIfNoSpecifiedTests=false \
  "-Dstarling.screenshots=$folder"
say "pictures in $folder:"
ls -1 "$folder"/dashboard-*.png
