# shellcheck shell=bash
# Finds and selects the tests of system-test/long. A test is a line with its seconds, CLASS or CLASS#METHOD, its module and its tier.

# Prints the tests of the tiers $1, such as "Long|Slow". It reads the sources, so that a list needs no build.
marked_tests() {
  # shellcheck disable=SC2016 # awk expands them
  grep -rlE --include='*.java' "^ *@($1)Test\(" ./*/src/test/java ./*/*/src/test/java | LC_ALL=C sort | xargs awk -v marker="^ *@($1)Test[(]" '
    FNR == 1 {
      module = substr(FILENAME, 3); sub(/\/src\/.*/, "", module)
      class = FILENAME; sub(/.*src\/test\/java\//, "", class); sub(/\.java$/, "", class); gsub("/", ".", class)
    }
    $0 ~ marker { tier = substr($1, 2, 4); gsub("_", ""); seconds = $3 + 0 }
    seconds && /^(final |public )*class / { print seconds, class, module, tier; seconds = 0 }
    seconds && /^  void / { sub(/\(.*/, "", $2); print seconds, class "#" $2, module, tier; seconds = 0 }'
}

# Prints the tests on standard input that the changed files $1 touch, the most directly touched ones first. A test is touched by its
# own source, by the files of its package, and by the rules in touched-tests.txt.
touched_tests() {
  awk '
    part == "rules" && /^[^#]/ { rules[$1] = $2 }
    part == "files" {
      for (files in rules) if ($0 ~ files) patterns[rules[files]]
      if (sub(/.*\/java\//, "") && sub(/\.java$/, "")) { gsub("/", "."); classes[$0]; sub(/\.[^.]*$/, ""); packages[$0] }
    }
    part == "tests" {
      class = $2; sub(/#.*/, "", class); package = class; sub(/\.[^.]*$/, "", package)
      rank = (class in classes) ? 1 : (package in packages) ? 2 : 0
      for (pattern in patterns) if (!rank && $2 ~ pattern) rank = 2
      if (rank) print rank, $0
    }' part=rules system-test/scripts/touched-tests.txt part=files <(echo "$1") part=tests - | sort -s -k1,1n -k5,5r | cut -d' ' -f2-
}

# Prints the tests on standard input, beginning at the one that seed $1 selects. The stride is over a third of the tests, and
# coprime to their number. So consecutive seeds begin far apart, and begin at every test once before they repeat.
rotate() {
  awk -v seed="$1" '
    function gcd(a, b) { return b ? gcd(b, a % b) : a }
    { tests[NR - 1] = $0 }
    END {
      for (stride = int(NR * 0.38) + 1; gcd(stride, NR) > 1;) stride++
      for (i = 0; i < NR; i++) print tests[(seed % NR * stride + i) % NR]
    }'
}

# Orders the tests on standard input: those that the changed files touch, and then all, beginning with the one whose turn it is.
# Each line gets a fifth column, the second by which the test must be expected to end. Usage: schedule SECONDS SEED CHANGED_FILES
schedule() {
  local rotated first reserved=$(($1 / 3))
  rotated=$(rotate "$2")
  # The rotation keeps a third of the time. A longer first test keeps its own time and a margin, or the longest would never run.
  first=${rotated%% *}
  if ((first * 5 / 4 > reserved && first <= $1)); then reserved=$((first * 5 / 4)); fi
  touched_tests "$3" <<<"$rotated" | awk -v by=$(($1 - reserved)) '{ print $0, by }'
  awk -v by="$1" '{ print $0, by }' <<<"$rotated"
}

# Prints the tests of the schedule on standard input that run if each takes as long as its estimate.
expected_tests() { awk '(NF < 5 || used + $1 <= $5) && !taken[$2]++ { used += $1; print $1, $2 }'; }
