# shellcheck shell=bash
# The registry of supervised runs, which scripts/supervise and clean share. It is outside the checkout, so it survives "mvn clean".
# Each run has a directory there, which its supervisor keeps locked. The kernel releases that lock however the supervisor ends.
export SYSTEM_TEST_RUNS=${SYSTEM_TEST_RUNS:-/tmp/quorate-runs-$UID}

# Creates the registry, and locks it on descriptor 8.
lock_registry() {
  # Some tests run programs as another user, who must reach the run's temporary files.
  (umask 066 && mkdir -p "$SYSTEM_TEST_RUNS")
  if [[ -L $SYSTEM_TEST_RUNS || ! -O $SYSTEM_TEST_RUNS ]]; then
    echo "$SYSTEM_TEST_RUNS is a link or belongs to another user; set SYSTEM_TEST_RUNS to a new directory" >&2
    exit 1
  fi
  exec 8<"$SYSTEM_TEST_RUNS"
  flock --wait 300 8 || { echo "another clean-up has kept $SYSTEM_TEST_RUNS locked for five minutes" >&2; exit 1; }
}

# Prints the environment variable that all processes of the run in directory $1 inherit. A nested run adds a second one.
mark_of() { echo "SYSTEM_TEST_MARK_${1##*.}=1"; }
