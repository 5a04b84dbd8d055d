# shellcheck shell=bash disable=SC2154 # common.sh sets "build" and "deadline".
# Runs a list of tests for system-test/suite and system-test/certify. Each test has a JVM of its own, and runs to its end or its deadline.

junit=system-test/scripts/junit
logs=system-test/target/batch-logs

# Prints the module and the class of each test source on standard input.
classes_of() { sed -E 's#/src/test/java/# #; s#\.java$##' | awk '{ gsub("/", ".", $2); print }'; }

# Prints the test sources that have a line which matches $1.
sources_with() { test_sources | xargs grep -rlE --include='*.java' "$1" | LC_ALL=C sort; }

# Prints the kind of the test $1. Only tests of one kind run at the same time.
kind_of() {
  case ${1%#*} in
    *.OperationCostIT) echo alone ;; # It measures.
    *.acceptance.ui.*) echo browser ;; # Chromium aborts its requests when another test adds or removes a network.
    *) echo other ;;
  esac
}

# Prints the lowest number that no running job has.
free_job() {
  local job=1
  while [ -n "${pids[job]:-}" ]; do job=$((job + 1)); done
  echo $job
}

# Usage: start_test MODULE TEST MINUTES [OPTION]...
start_test() {
  local job own=()
  job=$(free_job)
  # Different tests give their clusters the same name.
  if ((jobs > 1)); then own+=("-Dclusters.directory=$PWD/system-test/target/clusters/job$job"); fi
  if [ "$build" = target ]; then own+=(--built); fi
  echo "${2##*.}: running, log: $logs/$2.log"
  spawn "$junit" --deadline "$3" "$1" "$2" "${@:4}" "${own[@]}" >"$logs/$2.log" 2>&1
  pids[job]=$! running[job]=$2 began[job]=$SECONDS
}

# Prints how many tests have passed by JUnit's summary in the log $1, or nothing if the log has no summary.
passed_tests() { sed -nE 's/^\[ +([0-9]+) tests successful.*/\1/p' "$1"; }

# Prints and counts the result of job $1, which has ended. A test that its deadline has stopped has failed.
report() {
  local name=${running[$1]##*.} log=$logs/${running[$1]}.log took=$((SECONDS - began[$1])) count
  count=$(passed_tests "$log")
  # A JVM that exits before JUnit's summary has not run all its tests.
  if wait "${pids[$1]}" && [ -n "$count" ]; then
    passed=$((passed + count))
    if ((count > 0)); then echo "$name: $count passed in $took s"; else echo "$name: SKIPPED"; fi
    sed -n 's/.*TestAbortedException: /  skipped: /p' "$log" | sort -u
    if grep -qE '^\[ +[1-9][0-9]* (tests|containers) (skipped|aborted)' "$log"; then skipped+=("$name"); fi
  else
    tail -n 150 "$log"
    echo "$name: FAILED after $took s"
    failed+=("$name")
  fi
}

# Waits until at most $1 tests run, and calls the function $2 for each job that ends.
# It polls, because "wait -n" can miss a process that has already ended.
await_at_most() {
  local job
  while ((${#pids[@]} > $1)); do
    sleep 0.2
    for job in "${!pids[@]}"; do
      kill -0 "${pids[job]}" 2>/dev/null || { "$2" "$job"; unset 'pids[job]'; }
    done
  done
}

# Waits until a test of the kind $1 may start, and calls the function $2 for each job that ends.
await_turn() {
  if [[ $1 != alone && $1 = "${running_kind:-}" ]]; then await_at_most $((jobs - 1)) "$2"; else await_at_most 0 "$2"; fi
  running_kind=$1
}

# Runs the tests on standard input, each a module and a CLASS or CLASS#METHOD. Fails if one fails, or if all are skipped.
# Usage: run_batch JOBS DEFAULT_MINUTES [OPTION]...
run_batch() {
  local jobs=$1 pids=() running=() began=() failed=() skipped=() passed=0 module test
  mkdir -p "$logs"
  trap 'exit 130' INT
  while read -r module test; do
    await_turn "$(kind_of "$test")" report
    start_test "$module" "$test" "${deadline:-$(($2 * jobs))}" "${@:3}"
  done
  await_at_most 0 report
  [ ${#skipped[@]} = 0 ] || echo "These have skipped tests: ${skipped[*]}"
  [ ${#failed[@]} = 0 ] || { echo "These tests failed: ${failed[*]}" >&2; return 1; }
  ((passed > 0)) || { echo "Nothing was checked, because all tests were skipped." >&2; return 1; }
  echo "$passed tests passed"
}

# Prints the options that give the randomized tests the seed $1.
seed_options() { printf -- "-D%s.seed=$1\n" access crash damage etcd fault isolation lock members planted raft recovery twin; }
