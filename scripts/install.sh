#!/usr/bin/env bash
# Builds the checked-out commit under a fixed version that names it, such as 0.9.12-g0123abcd, and prints the dependency.
#   scripts/install.sh                installs it in the local Maven repository
#   scripts/install.sh --deploy URL   uploads it to a team's repository, with the server "starling" of settings.xml as its login
#   scripts/install.sh --print        prints only the version, and builds nothing
# Maven reads further options from MAVEN_OPTS, such as -Dmaven.repo.local=/FOLDER. docs/operations/upgrades.md has the details.
set -euo pipefail
# Sort order and messages of other programs must not depend on the machine.
export LC_ALL=C.UTF-8 LANGUAGE=
# Archives contain the permissions of their files.
umask 022

root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$root/scripts/toolchain.sh"
. "$root/scripts/versioned-build.sh"

usage='usage: scripts/install.sh [--deploy URL | --print], where URL is such as https://repository.example/releases or file:///srv/maven'
if [ $# = 0 ]; then
  goal=(install)
  place='the local Maven repository'
elif [[ $# = 2 && $1 = --deploy && $2 =~ ^(https?://.|file:/) ]]; then
  # Nothing is uploaded unless all modules were built.
  goal=(package org.apache.maven.plugins:maven-deploy-plugin:3.2.0:deploy -DdeployAtEnd "-DaltDeploymentRepository=starling::$2")
  place='the repository'
elif [[ $# = 1 && $1 = --print ]]; then
  place=
elif [[ $# = 1 && ($1 = --help || $1 = -h) ]]; then
  echo "$usage"
  exit
else
  fail "$usage"
fi

command -v git >/dev/null || install_packages git || exit 1
[ -e "$root/.git" ] || fail "$root is not a clone, so no commit names these sources; get Starling with git clone"
commit=$(git -C "$root" rev-parse HEAD)
# Without the letter, Maven and Gradle would take a commit that has only digits for a number.
suffix=-g${commit:0:8}

# borrow_settings REPOSITORY: exports the Git settings that only the clone has, such as its remotes and a build server's login.
borrow_settings() {
  local shared entry count=${GIT_CONFIG_COUNT:-0}
  shared=$'\n'$(git --git-dir="$1" config --list)$'\n'
  while IFS= read -rd '' entry; do
    # A key without a value means true.
    [[ $entry = *$'\n'* ]] || entry+=$'\ntrue'
    case ${entry%%$'\n'*} in include.* | includeif.* | extensions.* | core.bare | core.worktree) continue ;; esac
    [[ $shared != *$'\n'"${entry/$'\n'/=}"$'\n'* ]] || continue
    export "GIT_CONFIG_KEY_$count=${entry%%$'\n'*}" "GIT_CONFIG_VALUE_$count=${entry#*$'\n'}"
    count=$((count + 1))
  done < <(git -C "$root" config --list -z)
  export GIT_CONFIG_COUNT=$count
}

# fetch_history REPOSITORY: fetches the commit and its ancestors from a remote of the clone, without their files.
# Fails if that needs a prompt, or takes 60 s.
fetch_history() (
  deadline=$((SECONDS + 60)) detached=() fetching=
  git init -q --bare --template= "$1" && borrow_settings "$1" || exit 1
  export GIT_TERMINAL_PROMPT=0 GIT_ASKPASS='' GCM_INTERACTIVE=never SSH_ASKPASS=false SSH_ASKPASS_REQUIRE=force
  # Git and its helpers get a process group, so that all can be ended. Where possible, they also lose the terminal.
  if command -v setsid; then detached=(setsid); else set -m; fi
  trap '[ -z "$fetching" ] || kill -KILL -- "-$fetching"' EXIT
  for remote in origin $(git -C "$root" remote | grep -vx origin); do
    # Some servers give out only branches and tags.
    for wanted in "$commit" '+refs/*:refs/fetched/*'; do
      ${detached[@]+"${detached[@]}"} git -C "$root" --git-dir="$1" -c gc.auto=0 -c maintenance.auto=false -c core.hooksPath=/dev/null \
        fetch -q --no-tags --no-recurse-submodules --filter=tree:0 "$remote" "$wanted" &
      fetching=$!
      while kill -0 "$fetching"; do
        [ "$SECONDS" -lt "$deadline" ] || exit 1
        sleep 0.1
      done
      fetching=
      ! offline --git-dir="$1" rev-list --quiet "$commit" || exit 0
    done
  done
  exit 1
) </dev/null >/dev/null 2>&1

# Runs Git, and keeps it from fetching what a partial copy lacks.
offline() { GIT_ALLOW_PROTOCOL=none git "$@"; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Prints 0.R.N for the Nth commit after release R - 1, so that versions sort by age. Fails and says why if it cannot count.
count_version() {
  local releases last history=(-C "$root")
  releases=$(git -C "$root" show "$commit:tests/compat/releases.txt" 2>/dev/null | awk NF) || true
  last=${releases##*$'\n'}
  if [ "$(git -C "$root" rev-parse --is-shallow-repository)" = true ]; then
    history=("--git-dir=$work/history")
    if ! fetch_history "$work/history"; then
      say "a shallow clone cannot count its commits for the version, and its history could not be fetched;" \
        "complete it with: git fetch --unshallow"
      return 1
    fi
  fi
  if [ -z "$last" ]; then
    say "this commit lists no release in tests/compat/releases.txt, so there is none to count from"
  elif ! offline "${history[@]}" merge-base --is-ancestor "$last" "$commit" 2>/dev/null; then
    say "this commit does not descend from the release ${last:0:8}, so there is none to count from; use a clone with the original history"
  else
    echo "0.$(($(wc -l <<<"$releases") + 1)).$(offline "${history[@]}" rev-list --count "$last..$commit")"
    return
  fi
  return 1
}

if [ -z "$place" ]; then
  numbers=$(count_version) || exit 1
  echo "$numbers$suffix"
  exit
fi

# The build runs in a temporary folder, and a relative repository would vanish with it.
[[ ! ${MAVEN_OPTS:-} =~ -Dmaven\.repo\.local=[^/] ]] || fail "maven.repo.local in MAVEN_OPTS must be an absolute path"
need_java && need_maven || exit 1
[ -z "$(git -C "$root" status --porcelain --untracked-files=no)" ] ||
  fail "there are changes that are not committed; the version names a commit, so commit or stash them"

install() {
  local numbers version
  if ! numbers=$(count_version); then
    numbers=0.1.0
    say "warning: the version will be $numbers$suffix, which does not sort by age"
  fi
  version=$numbers$suffix
  # A copy, so that the clone keeps its snapshot version and its build.
  git clone -q --shared --no-checkout "$root" "$work/source"
  cd "$work/source"
  git checkout -q --detach "$commit"
  set_version "$version"
  say "building $version; this takes a few minutes"
  # The sources let an IDE show the Javadoc. Their plugin is named here, so that earlier releases get them, too. The phase before it copies the license.
  mvn -B -q -pl "$unpublished" -DskipTests -Dspotless.check.skip \
    generate-resources org.apache.maven.plugins:maven-source-plugin:3.5.0:jar-no-fork "${goal[@]}" >&2 ||
    fail "Maven could not put $version into $place; see above"
  say "$version is in $place. In Gradle, depend on it with implementation(\"dev.starling:starling:$version\"), and in Maven with:"
  cat <<XML
<dependency>
  <groupId>dev.starling</groupId>
  <artifactId>starling</artifactId>
  <version>$version</version>
</dependency>
XML
}

# On one line, because the shell reads each line when it gets there, and the file may change during the build.
install; exit
