# What the commands in system-test share. They source this file, which changes to the root of the checkout.
set -euo pipefail
script=$(realpath "$0")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# The directory of each module that has the build to run. With --built it is that of "mvn verify".
build=target/quick
for argument in "$@"; do
  if [ "$argument" = --built ]; then build=target; fi
done

# Prints the comment at the top of the command.
usage() { sed -n '2,/^[^#]/s/^# \?//p' "$script"; }

# Ends the command because of its arguments.
reject() {
  echo "$1; see system-test/${script##*/} --help" >&2
  exit 2
}

# Fails unless the option $1 is followed by a number.
require_number() { [[ ${2:-} =~ ^[0-9]+$ ]] || reject "$1 needs a number"; }

# Runs Maven with these arguments and writes the modules' test class paths, unless --built was given.
quick_build() {
  [ "$build" = target ] ||
    mvn -B -q -ntp -Dquick -DskipTests -am "$@" dependency:build-classpath \
      -Dmdep.outputFile="$build/test.classpath" -Dmdep.includeScope=test
}

# Builds, and runs the main class $1 of system-test with the further arguments.
run_main() {
  local class=$1
  shift
  # Help does not wait for a build if there is one.
  if [[ " ${*:---help} " != *" --help "* || ! -f system-test/$build/test-classes/${class//.//}.class ]]; then
    quick_build -pl system-test package
  fi
  exec java -XX:+UseSerialGC -Xmx768m -Djava.awt.headless=true \
    -cp "system-test/$build/test-classes:deploy/$build/dist/lib/*" "$class" "${@:---help}"
}
