# shellcheck shell=bash disable=SC2154 # system-test/certify sets the options.
# Runs the checks of system-test/certify, and keeps their results. A check is a line with a name, tags and a command.
#
# results.txt only grows. A line has a commit, a check, a result, the seconds, the checksum of the check's command, and the time of
# its end. An attempt first appends the result "started", so one that is killed leaves a trace. A run needs no other file to continue.

skips=system-test/certification/skips.txt
work=$PWD/system-test/target

short_commit() { git rev-parse --quiet --verify "$1^{commit}" | cut -c1-9; }

# Replaces each check on standard input that the file $1 lists by its parts. The check's name becomes their tag.
split_checks() {
  awk '
    FILENAME == ARGV[1] { if (/^[^#]/) parts[$1] = $2; next }
    !($1 in parts) { print; next }
    { name = $1; $2 = $2 "," name; for (i = 1; i <= parts[name]; i++) { $1 = name "-" i; print $0, "-Dpart=" i, "-Dparts=" parts[name] } }' "$1" -
}

# Usage: select_checks FILE I/N [NAME]...
select_checks() {
  local name pattern=.
  for name in "${@:3}"; do
    awk -v name="$name" 'index("," $1 "," $2 ",", "," name ",") { found = 1 } END { exit !found }' "$1" ||
      reject "no check has the name or tag $name"
  done
  if (($# > 2)); then pattern=$(shift 2 && IFS='|' && echo ",($*),"); fi
  awk -v pattern="$pattern" -v part="${2%/*}" -v parts="${2#*/}" '("," $1 "," $2 ",") ~ pattern && selected++ % parts == part - 1' "$1" |
    grep . || reject "shard $2 has no checks"
}

tags_of() { awk -v name="$1" '$1 == name { print $2 }' "$logs/checks.txt"; }

checksum_of() { awk -v name="$1" '$1 == name { $2 = ""; print }' "$logs/checks.txt" | cksum | cut -d' ' -f1; }

# Prints the result that counts for check $1, and its commit. A result of this commit overrides those of accepted ones.
result_of() {
  local others=${accepted[*]}
  if [[ ,$(tags_of "$1"), = *,build,* ]]; then others=''; fi
  touch "$results/results.txt"
  awk -v name="$1" -v commit="$commit" -v others=" $others " -v checksum="$(checksum_of "$1")" '
    $2 != name { next }
    $1 "" == commit && $3 != "started" { own = $3 " " $1 }
    # A later attempt on any commit outweighs a pass, even if it has not finished.
    $3 != "passed" { earlier = "" }
    # With another command, such as for another number of parts, it has tested something else.
    $3 == "passed" && index(others, " " $1 " ") && $5 == checksum { earlier = $3 " " $1 }
    END { print own ? own : earlier ? earlier : "pending" }' "$results/results.txt"
}

# Prints what the log $1 of Maven, JUnit or pytest reports as skipped, except what may be.
unexplained_skips() {
  awk '
    FILENAME == ARGV[1] { if (/^[^#]/) allowed[$1 ":"] = 1; next }
    is_list && /^  / { if (!($1 in allowed)) print; next }
    { is_list = /These tests were skipped/ }
    /^\[ +[1-9][0-9]* (tests|containers) (skipped|aborted)|[0-9] skipped.* in [0-9.]+s/' "$skips" "$1"
}

# Usage: start_check NAME COMMAND...
start_check() {
  local job command=("$supervise" "$deadline" "${@:2}")
  job=$(free_job)
  if [ "$2" = junit ]; then
    command=("$junit" --deadline "$deadline" "${@:3}" --built "${junit_options[@]}" "-Dclusters.directory=$(clusters_of "$1")")
  elif [[ $2 = system-test/* ]]; then
    command=("${@:2}" --deadline "$deadline") # It supervises itself.
  fi
  echo "$commit $1 started 0" >>"$results/results.txt"
  files[job]=$logs/$1.$(grep -cxF "$commit $1 started 0" "$results/results.txt").log
  echo "$1: running, log: ${files[job]}"
  spawn "${command[@]}" >"${files[job]}" 2>&1 6<&-
  pids[job]=$! running[job]=$1 programs[job]=$2 began[job]=$SECONDS
}

clusters_of() { echo "$work/clusters/$1"; }

# Copies the logs and histories of the failed check $1 to $2, because the next build deletes them.
keep_evidence() {
  local directory
  if [ -d "$(clusters_of "$1")" ]; then keep_logs "$(clusters_of "$1")" "$2"; fi
  for directory in "$work"/{faults,host-logs,failed-*}; do
    if [ -d "$directory" ]; then mkdir -p "$2" && cp -r "$directory" "$2" || echo "$directory was copied only in part" >&2; fi
  done
}

# Records the result of job $1, which has ended.
record_result() {
  local name=${running[$1]} log=${files[$1]} took=$((SECONDS - began[$1])) result=passed
  if ! wait "${pids[$1]}"; then
    result=failed
  elif unexplained_skips "$log" | grep .; then
    result=skipped
  elif [ "${programs[$1]}" = junit ] && [[ $(passed_tests "$log") != [1-9]* ]]; then
    result=failed # Its JVM has exited before JUnit's summary.
  fi
  if [ $result = passed ] && ! is_unchanged; then
    echo "$name does not count, because the checkout or its jars have changed; see git status" >&2
    exit 1
  fi
  echo "$commit $name $result $took $(checksum_of "$name") $(date +%s)" >>"$results/results.txt"
  echo "$name: $result after $took s"
  if [ $result = failed ]; then keep_evidence "$name" "${log%.log}"; else remove_tree "$(clusters_of "$name")"; fi
}

# Runs the checks on standard input that have no result yet, or with "retry" all that have not passed.
run_checks() {
  local pids=() running=() programs=() files=() began=() words kind
  trap 'exit 130' INT
  while read -ra words; do
    case $(result_of "${words[0]}") in
      passed*) continue ;;
      failed*) [ -n "$retry" ] || continue ;;
    esac
    kind=alone
    if [ "${words[2]}" = junit ]; then kind=$(kind_of "${words[4]}"); fi
    await_turn "$kind" record_result
    if [ -n "$minutes" ] && ((SECONDS >= minutes * 60)); then break; fi
    start_check "${words[0]}" "${words[@]:2}"
  done
  await_at_most 0 record_result
}

# Prints for how long at least one attempt ran. Usage: elapsed RESULTS_FILE
elapsed() {
  awk '$6 { print $6 - $4, $6 }' "$1" | sort -n | awk '
    { if ($1 > end) end = $1; if ($2 > end) { sum += $2 - end; end = $2 } }
    END { printf "%d h %d min\n", sum / 3600, sum % 3600 / 60 }'
}

# Prints the results of the checks on standard input, of $1 in all, and every attempt that did not pass. Fails unless all have passed.
summarize() {
  local name lines
  lines=$(while read -r name _; do echo "$name $(result_of "$name")"; done)
  awk '
    { result = $2 ($3 != "" ? " on " $3 : ""); count[result]++; if ($2 != "passed") names[result] = names[result] " " $1 }
    END { for (result in count) print count[result], result (result in names ? ":" names[result] : "") }' <<<"$lines" | sort -k2
  awk '
    { open[$2 " on " $1] += $3 == "started" ? 1 : -1 }
    $3 ~ /failed|skipped/ { print "attempt " $3 ": " $2 " on " $1 }
    END { for (attempt in open) if (open[attempt] > 0) print "attempt not finished: " attempt }' "$results/results.txt"
  echo "All attempts together took $(elapsed "$results/results.txt")."
  if grep -qv ' passed ' <<<"$lines"; then
    echo "Commit $commit is not certified."
    return 1
  elif (($(wc -l <<<"$lines") < $1)); then
    echo "The selected checks have passed. A certification needs all $1."
  else
    echo "Commit $commit is certified."
  fi
}
