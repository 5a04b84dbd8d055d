# shellcheck shell=bash
# What the tests on hosts with systemd share. The hosts' addresses exist only in their own network namespaces.
. "$(dirname "${BASH_SOURCE[0]}")/../scripts/common.sh"
supervise_self 30 "$@"
set -E
shopt -s inherit_errexit

hosts=$PWD/system-test/hosts/hosts
work=$(mktemp -d)
export HOSTS=$work/hosts BASE=${HOSTS_BASE:-$PWD/system-test/target/host-debian} NET=q$RANDOM
logs=$PWD/system-test/target/host-logs/${0##*/}
package=$work/quorate.deb
cp deploy/target/quorate_*_all.deb "$package"
rm -rf "$logs" && mkdir -p "$logs"

step() { printf '\n== [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }
fail() { echo "FAILED: $*" >&2; exit 1; }

# Runs commands on host $1, and stops at the first that fails.
on() { "$hosts" on "$1" "set -eo pipefail; ${*:2}"; }

clean_up() {
  local name
  for name in "$HOSTS"/names/*; do
    on "${name##*/}" "journalctl --no-pager -u 'quorate*'" >"$logs/h${name##*/}.log" || echo "no log of host ${name##*/}" >&2
  done
  "$hosts" down
  echo "The hosts' logs are in $logs"
}

if [ ! -f "$BASE/.complete" ]; then
  step "Installing Debian, once"
  remove_tree "$BASE"
  env -u TMPDIR "$hosts" base >"$logs/debootstrap.log" 2>&1 || fail "see $logs/debootstrap.log"
  touch "$BASE/.complete"
fi
trap clean_up EXIT
trap 'echo "FAILED at line $LINENO of ${BASH_SOURCE[0]}: $BASH_COMMAND" >&2' ERR

# Boots empty hosts, and gives each the package's file.
new_hosts() {
  local n
  "$hosts" up "$@"
  for n; do on "$n" 'cat >quorate.deb' <"$package"; done
}

# Prints the commands of the block number $3 after the heading $2 of the page $1.
block() {
  awk -v heading="$2" -v wanted="$3" '/^#+ /{ title = $0; sub(/^#+ /, "", title); if (title == heading) count = 1 }
    /^```$/{ if (code) exit } code; /^```sh$/{ if (count && count++ == wanted) code = 1 }' "$1" | grep .
}

# Usage: expect EXIT_CODE TEXT HOST COMMAND
expect() {
  local output status=0
  output=$(trap - ERR; on "${@:3}" 2>&1) || status=$?
  [[ $status = "$1" && $output = *"$2"* ]] || fail "expected exit code $1 and \"$2\" on host $3, but got $status: $output"
  echo "exit code $1: $(grep -m1 -F -- "$2" <<<"$output")"
}

# Repeats a command for up to five minutes. Usage: await WHAT COMMAND...
await() {
  local until=$((SECONDS + 300))
  until "${@:2}" >"$work/await" 2>&1; do
    ((SECONDS < until)) || fail "$1: $(cat "$work/await")"
    sleep 2
  done
}

# Reads the metrics port, which costs less than a start of the CLI.
is_healthy() { on "$1" "curl -sS -m 20 --cacert /etc/quorate/ca.pem https://10.0.0.$1:8201/health" | jq -e --arg code "${2:-}" '., ([.findings[].code] | join(" ")) == $code'; }
# A cluster without a store has one finding, whose code is then $2.
await_health() { await "the cluster is not healthy" is_healthy "$@"; }

# Prints the serial number of the certificate that port $2 of host $1 shows.
serial() { "$hosts" net timeout 30 openssl s_client -connect "10.0.0.$1:$2" </dev/null 2>/dev/null | openssl x509 -noout -serial; }
shows_another() { local now; now=$(serial "$1" "$2") && [ "$now" != "$3" ]; }

# Creates the writer's API key on host $1, and copies the authority from host 1.
create_application() {
  on "$1" 'quorate user create app --tenant default --role writer --service-account >&2
    quorate api-key create app --tenant default --user app' >"$work/api.key"
  on 1 cat /etc/quorate/ca.pem >"$work/ca.pem"
}

# Usage: start_writer HOST...
start_writer() {
  rm -f "$work/stop"
  "$hosts" net python3 system-test/hosts/writer.py write "$work" "${@/#/10.0.0.}" &
  writer=$!
}

# Returns 3 if a put has failed.
stop_writer() { touch "$work/stop" && wait "$writer"; }
check_keys() { "$hosts" net python3 system-test/hosts/writer.py check "$work" "10.0.0.$1"; }
