# shellcheck shell=bash
# What the commands in system-test share. They source this file, which changes to the root of the checkout.
set -euo pipefail
script=$(realpath "$0")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# Prints the comment at the top of the command.
usage() { sed -n '2,/^[^#]/s/^# \?//p' "$script"; }

# Ends the command because of its arguments.
reject() {
  echo "$1; see system-test/${script##*/} --help" >&2
  exit 2
}

# Fails unless the option $1 is followed by a number.
require_number() { [[ ${2:-} =~ ^[0-9]+$ ]] || reject "$1 needs a number"; }

# Sets the options that all commands have, and leaves the other arguments in "arguments". "build" is the directory of each module
# that has the build to run, which with --built is that of "mvn verify". "deadline" is empty unless the user has set it.
read_common_options() {
  build=target/quick deadline='' arguments=()
  while [ $# -gt 0 ]; do
    case $1 in
      --built) build=target ;;
      --deadline=*) set -- "$1" --deadline "${1#*=}" "${@:2}" ;;
      --deadline) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || reject "--deadline needs a positive number of minutes"; deadline=$2; shift ;;
      *) arguments+=("$1") ;;
    esac
    shift
  done
}
read_common_options "$@"

supervise=$PWD/system-test/scripts/supervise
build_minutes=30

# Runs a command that gets SIGTERM when this script ends, even by SIGKILL.
attached() { setpriv --pdeathsig TERM "$@"; }

# The same in the background, with the pid in $!. "attached COMMAND &" would tie the command to a subshell that outlives this script.
spawn() { setpriv --pdeathsig TERM "$@" </dev/null & }

# Replaces this script by a supervised run of itself, and returns in that run. Usage: supervise_self DEFAULT_MINUTES "$@"
supervise_self() {
  [ "${SYSTEM_TEST_SUPERVISED:-}" = "$script" ] || SYSTEM_TEST_SUPERVISED=$script exec "$supervise" "${deadline:-$1}" "$script" "${@:2}"
  unset SYSTEM_TEST_SUPERVISED
}

# Creates and prints a directory below $1 that is removed with the supervised run. TMPDIR is such a directory too.
claim_directory() {
  local name=${SYSTEM_TEST_RUN##*.}-$RANDOM
  ln -s "$1/quorate-$name" "$SYSTEM_TEST_RUN/claim.$name" && mkdir -p "$1" && mkdir "$1/quorate-$name" && echo "$1/quorate-$name"
}

# Copies the logs below the temporary directory $1 to $2, so that they outlive a failed run.
keep_logs() {
  mkdir -p "$2"
  (cd "$1" && find . -name groups -prune -o -name '*.log' -size -64M -exec cp --parents -t "$2" {} +)
  rmdir "$2" 2>/dev/null || echo "The logs of this run are in $2" >&2
}

# Removes a directory, unless something is mounted in it: a mount may lead to the host's own files, such as /dev.
remove_tree() {
  local directory mount
  directory=$(realpath -m "$1") || return
  while read -r _ mount _; do
    printf -v mount %b "${mount//\\/\\0}" # The kernel writes a space as \040.
    if [[ $mount/ = "$directory"/* ]]; then
      echo "$directory was not removed, because $mount is mounted; unmount it, and run the command again" >&2
      return 1
    fi
  done </proc/self/mounts
  rm -rf --one-file-system "$directory"
}

# Runs Maven with these arguments, unless --built was given or a script has done so before it called supervise_self.
quick_build() {
  [[ $build = target || ${SYSTEM_TEST_SUPERVISED:-} = "$script" ]] && return
  echo "building with Maven, which can take two minutes" >&2
  attached "$supervise" $build_minutes mvn -B -q -Dquick -DskipTests -am "$@"
}

# Builds what the main class $1 of system-test needs. If the arguments ask for help, prints it and exits.
prepare_main() {
  local wants_help=''
  [[ " ${arguments[*]:---help} " != *" --help "* ]] || wants_help=yes
  # Help does not wait for a build if there is one.
  [[ $wants_help && -f system-test/$build/test-classes/${1//.//}.class ]] || quick_build -pl system-test package
  [ -z "$wants_help" ] || { run_main "$1" "${arguments[@]:---help}"; exit; }
}

# Gives the build the class archives that a package and ./quorate have. Without them, a start takes longer than it does for users.
record_classes() {
  local dist=deploy/$build/dist
  [[ -n $(compgen -G "$dist/classes/quorate-storage-node*") && -z $(find "$dist/lib" -newer "$dist/classes") ]] || deploy/record-classes "$dist"
}

# Runs a main class of system-test. Usage: run_main [JVM_OPTION]... CLASS [ARGUMENT]...
run_main() {
  java -XX:+UseSerialGC -Xmx768m -Djava.awt.headless=true -Djava.io.tmpdir="${TMPDIR:-/tmp}" \
    -cp "system-test/$build/test-classes:deploy/$build/dist/lib/*" "$@"
}

# Prints the directories of the modules, such as system-test/test-report.
modules() { sed -n 's#.*<module>\(.*\)</module>#\1#p' pom.xml; }

# Prints the directories of the modules' test sources.
test_sources() { modules | while read -r module; do [ ! -d "$module/src/test/java" ] || echo "$module/src/test/java"; done; }

# Prints the class path of the tests of module $1. Other modules appear as directories, which system-test/one updates without Maven.
test_classpath() {
  printf %s "$PWD/$1/$build/test-classes:$PWD/$1/$build/classes:"
  sed -E "s#(/$build)/quorate-[^/:]*-tests\.jar#\1/test-classes#g; s#(/$build)/quorate-[^/:]*\.jar#\1/classes#g" "$1/$build/test.classpath"
}
