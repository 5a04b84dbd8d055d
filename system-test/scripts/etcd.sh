# shellcheck shell=bash
# What etcd-clients and etcd-endurance share. They source this file in their supervised run.
readonly sources=$PWD/system-test/etcd
work=$(mktemp -d)
chmod 755 "$work"
logs=$PWD/system-test/target/failed-${0##*/}
rm -rf "$logs"

fail() {
  keep_logs "$work" "$logs"
  exit 1
}

# Repeats a command until it succeeds, for at most two minutes.
eventually() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { echo "not within two minutes: $*" >&2; return 1; }
    sleep 0.5
  done
}

# Creates the virtual environment $work/NAME. Usage: install_python NAME INTERPRETER PACKAGE...
install_python() {
  "$2" -m venv --without-pip "$work/$1"
  python3 -m pip --python "$work/$1/bin/python" install --quiet "${@:3}"
}

# Writes jetcd's class path to $work/jetcd.classpath.
resolve_jetcd() {
  mvn -B -q -ntp -f "$sources/jetcd.xml" dependency:build-classpath -Dmdep.outputFile="$work/jetcd.classpath"
}

# Signs in to the cluster in $work/data as staff, and runs a command of the CLI.
as_staff() {
  local -x XDG_CONFIG_HOME=$work/config
  ./quorate login "$(jq -r .gateway.url "$work/data/cluster.json")" --tenant system --user admin \
    --password-file "$work/data/admin.password" >>"$work/login.log" 2>&1
  ./quorate "$@"
}

# Creates a tenant with one shard and the owner "ann". Usage: create_tenant NAME PASSWORD
create_tenant() {
  echo "$2" >"$work/ann.password"
  as_staff tenant create "$1" --shards 1 --owner ann --password-file "$work/ann.password" >>"$work/dev.log"
}
