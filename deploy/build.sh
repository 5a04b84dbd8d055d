# shellcheck shell=sh
# The launcher's build in a checkout; packages don't contain it. The launcher sources this file, so that a signal to the launcher also
# ends the build. It provides root, java_home, say and die.
set -eu
: "${root:?}" "${java_home:?}"
target=$root/deploy/target
state=$target/launcher
log=$target/build.log
build_seconds=${QUORATE_BUILD_SECONDS:-1800}
# To the trial cluster, it would be an unknown setting.
unset QUORATE_BUILD_SECONDS
modules="proto proto/server cluster-model server-runtime storage-node gateway admin-ui client cli"

# Whether any source is newer than the last build. A deleted file shows in its directory's time.
stale() {
  [ -f "$state/current" ] && [ -d "$state/$(cat "$state/current")/lib" ] || return 0
  for module in $modules; do
    [ -d "$root/$module/src/main" ] && set -- "$@" "$root/$module/src/main"
    set -- "$@" "$root/$module/pom.xml"
  done
  [ -n "$(find "$root/pom.xml" "$root/deploy/pom.xml" "$@" -newer "$state/stamp" 2>/dev/null | head -n 1)" ]
}

# Whether the holder of the lock is gone. Its pid may be missing or reused, so it must also keep touching the lock.
lock_is_abandoned() {
  holder=$(cat "$lock_dir/pid" 2>/dev/null || true)
  if [ -n "$holder" ] && ! kill -0 "$holder" 2>/dev/null; then return 0; fi
  [ -n "$(find "$lock_dir" -prune -mmin +1 2>/dev/null)" ]
}

lock() {
  lock_dir=$target/launcher.lock
  [ -w "$target" ] || die "the sources have changed, but $target is not writable"
  waited=0
  until mkdir "$lock_dir" 2>/dev/null; do
    [ "$waited" -lt "$build_seconds" ] || die "another build has held $lock_dir for $waited seconds; stop it, or remove that directory"
    if lock_is_abandoned; then
      rm -rf "$lock_dir"
    elif [ $((waited % 15)) = 0 ]; then
      say "waiting for another build (log: $log)"
    fi
    sleep 1
    waited=$((waited + 1))
  done
  step=
  trap '[ -z "$step" ] || kill "$step" 2>/dev/null || true; rm -rf "$lock_dir"' EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  echo $$ >"$lock_dir/pid"
}

unlock() {
  rm -rf "$lock_dir"
  trap - EXIT HUP INT TERM
}

# Prints the activities that the build's log names so far, one a line.
activities() {
  sed -n -e 's/.*--- protobuf.*:generate .*/generating the gRPC messages/p' \
    -e 's/.*--- .*compiler.*:compile .* @ quorate-deploy .*/collecting the libraries/p' \
    -e 's/.*--- .*compiler.*:compile .* @ quorate-\([a-z-]*\) .*/compiling \1/p' \
    -e 's/.*launcher activity: //p' "$log"
}

# Waits for the background process $1 of the build, and returns its status. It prints each new activity, and a sign of life after
# ten seconds without one.
follow() {
  step=$1 silent=0
  while kill -0 "$step" 2>/dev/null; do
    elapsed=$(($(date +%s) - began))
    [ "$elapsed" -lt "$build_seconds" ] || die "the build did not end within $build_seconds seconds; see $log, or raise QUORATE_BUILD_SECONDS"
    news=$(activities | tail -n +$((shown + 1)))
    if [ -n "$news" ]; then
      printf '%s\n' "$news" | while read -r activity; do say "[$elapsed s] $activity"; done
      shown=$((shown + $(printf '%s\n' "$news" | wc -l))) silent=0
    elif [ "$silent" -ge 10 ]; then
      say "[$elapsed s] still working"
      silent=0
    fi
    touch -c "$lock_dir"
    sleep 1
    silent=$((silent + 1))
  done
  step=
  wait "$1"
}

# A running cluster loads classes lazily, so the jars that it was started from must stay: every build
# gets a directory of its own, and the last few are kept. Other people's jars are linked, not copied.
publish() {
  build=$(date +%s)
  mkdir -p "$state/$build/lib"
  for jar in "$target"/quick/dist/lib/*.jar; do
    case ${jar##*/} in
      quorate-*) cp "$jar" "$state/$build/lib/" ;;
      *) ln "$jar" "$state/$build/lib/" 2>/dev/null || cp "$jar" "$state/$build/lib/" ;;
    esac
  done
  echo "launcher activity: starting a trial cluster, to record the classes that shorten later starts" >>"$log"
  "$root/deploy/record-classes" "$state/$build" &
  follow $!
  echo "$build" >"$state/current.new"
  mv "$state/current.new" "$state/current"
  mv "$state/stamp.new" "$state/stamp"
  # shellcheck disable=SC2010 # the names are numbers
  ls "$state" | grep -E '^[0-9]+$' | sort -rn | tail -n +6 | while read -r old; do
    rm -rf "${state:?}/$old"
  done
}

build() {
  command -v mvn >/dev/null || die "no Maven found: mvn is needed to build"
  [ -x "$java_home/bin/javac" ] || die "$java_home is no JDK: javac is needed to build"
  mkdir -p "$state"
  lock
  if stale; then
    if [ -f "$state/current" ]; then
      say "building, because the sources have changed (log: $log)"
    else
      say "downloading the libraries and building, which takes about two minutes (log: $log)"
    fi
    began=$(date +%s) shown=0
    : >"$log"
    # The sources as of now are what this build is of; what changes meanwhile makes it stale again.
    : >"$state/stamp.new"
    (
      cd "$root"
      JAVA_HOME=$java_home MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" \
        exec mvn -B -T 2 -Plauncher -Dquick -Dmaven.test.skip=true -Dmaven.jar.forceCreation=true -pl deploy -am package
    ) >>"$log" 2>&1 </dev/null &
    if ! follow $!; then
      grep -m 20 ERROR "$log" >&2 || tail -n 20 "$log" >&2
      die "the build failed; the whole log is $log"
    fi
    publish
  fi
  unlock
}

# Sets lib to the jars of the current sources, and builds them first if necessary.
find_build() {
  if stale; then build; fi
  # shellcheck disable=SC2034 # the launcher reads it
  lib=$state/$(cat "$state/current")/lib
}
