# shellcheck shell=bash
# What the tests that replace the secrets share. They expel the first machine, because it has the most: also the first password.
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
leaked=$work/leaked

# Runs the commands $1 on the other arguments' hosts at the same time.
on_each() {
  local n pids=()
  for n in "${@:2}"; do
    on "$n" "$1" &
    pids+=($!)
  done
  for n in "${pids[@]}"; do wait "$n"; done
}

# Makes a cluster of the hosts 1 to $1, with the package $2. Its recovery file moves to this machine.
new_cluster() {
  local n numbers pids=()
  mapfile -t numbers < <(seq "$1")
  package=$2 new_hosts "${numbers[@]}"
  on_each 'apt-get install -y ./quorate.deb >/dev/null' "${numbers[@]}"
  on 1 'chown quorate: /backups; quorate init --groups 2 --backup-store /backups --set backup.archive_interval_ms=5s' >"$work/printed"
  if (($1 > 3)); then on 1 quorate machine token >>"$work/printed"; fi
  for n in "${numbers[@]:1}"; do
    on "$n" "$(grep '^echo ' "$work/printed" | sed -n "$((n - 1))p")" &
    pids+=($!)
  done
  for n in "${pids[@]}"; do wait "$n"; done
  on 1 'cat quorate-recovery.json; rm quorate-recovery.json' >"$work/recovery.json"
  create_application 1
}

open_etcd_ports() {
  on_each 'printf "etcd:\n  listen: %s:2379\n" $(getent hosts $(hostname).test | cut -d" " -f1) >>/etc/quorate/gateway.yaml
    systemctl restart quorate-gateway' "$@"
  local n
  for n; do await_health "$n"; done
}

# Usage: sign_in HOST PASSWORD
sign_in() { on "$1" "quorate login https://10.0.0.$1:8443 --ca /etc/quorate/ca.pem --tenant system --password-stdin" <<<"$2"; }

processes() { local n; for n; do on "$n" systemctl show -p MainPID quorate-node quorate-gateway; done; }

require_three_machines() {
  await_health 2
  [ "$(on 2 quorate machine list -o json | jq -c '[.items[].name]')" = '["h2","h3","h4"]' ] || fail "other machines remain"
  expect 0 'it can lose 1 more node' 2 quorate status
}

# Prints the id of the cluster's newest backup, as host $1 sees it.
newest_backup() { on "$1" quorate backup list -o json | jq -er '.items[0].backup_id'; }

# Issues a valid certificate of a direct client, with the authority of host 2.
issue_client() {
  on 2 'rm -rf certs; mkdir certs; cp /etc/quorate/ca.{pem,key} certs; quorate certs issue client client >&2; tar -C certs -c client.{pem,key}; rm -r certs' |
    tar -C "$work" -x
}

try_ports() { issue_client && "$hosts" net python3 system-test/hosts/leaked.py "$1" "$work" 10.0.0.{2,3,4}; }

# Usage: extract BACKUP KEY_FILE, with a file of the first machine.
extract() { echo "quorate backup extract $1 - --tenant default --directory /backups --key-file leaked/$2"; }

# Copies all that the first machine has, and shows that it works.
leak() {
  on 1 "quorate kv put probe here >/dev/null; mkdir -p leaked/forged; cp -r /etc/quorate/* leaked; cp /etc/quorate/ca.{pem,key} leaked/forged
    quorate certs issue node h2 --ip 10.0.0.2 --dir leaked/forged
    quorate certs issue gateway h1 --ip 10.0.0.1 --dir leaked/forged
    quorate certs issue client client --dir leaked/forged
    quorate cluster join-token >leaked/join.token
    quorate machine token --replace h1 | cut -d' ' -f2 >leaked/machine.token
    quorate backup create --cluster
    quorate machine renew
    for tenant in default system; do quorate login https://10.0.0.1:8443 --ca /etc/quorate/ca.pem --tenant \$tenant --password-file leaked/\${tenant/system/admin}.password; done
    cp .config/quorate/contexts.json leaked" >/dev/null
  on 1 tar -c leaked | tar -C "$work" -x
  jq '[.. | objects | select(has("refresh_token"))]' "$leaked/contexts.json" >"$leaked/sessions.json"
  [ "$(jq length "$leaked/sessions.json")" = 2 ]
  old_backup=$(newest_backup 2)
  expect 0 probe 1 "$(extract "$old_backup" backup.key)"
  try_ports before
}

# Prints the leaked machine token with the pin of the new authority, so that join sends its secret.
repinned_token() {
  on 2 cat /etc/quorate/ca.pem >"$work/new-ca.pem"
  python3 - "$leaked/machine.token" "$leaked/ca.pem" "$work/new-ca.pem" <<'END'
import base64, hashlib, ssl, sys
token, *bundles = (open(name).read() for name in sys.argv[1:])
old, new = (hashlib.sha256(ssl.PEM_cert_to_DER_cert(text[: text.index("-----END")] + ssl.PEM_FOOTER)).digest() for text in bundles)
content = base64.urlsafe_b64decode(token.strip()[4:] + "==")[:-4].replace(old, new)
print("qm1_" + base64.urlsafe_b64encode(content + hashlib.sha256(content).digest()[:4]).decode().rstrip("="))
END
}

is_newer_backup() { [ "$(newest_backup 2)" != "$old_backup" ]; }

# Prints the status of a request to the expelled gateway. Usage: ask_expelled PATH [OPTION...]
ask_expelled() { "$hosts" net curl -s -m 30 --noproxy '*' --cacert "$leaked/ca.pem" -o /dev/null -w '%{http_code}' "https://10.0.0.1:$1" "${@:2}"; }

require_refusals() {
  local n file backup
  step "Trying the expelled machine's files at each port"
  try_ports after
  for n in 2 3 4; do
    for file in cluster.secret master.key ca.key; do
      # One line of the key is enough, and no file may have it.
      expect 1 '' $n "grep -rlF -e '$(grep -v -m1 ^----- "$leaked/$file" | tail -c 30)' /etc/quorate" >/dev/null
    done
  done

  step "Trying them at the backups"
  await "no backup was made under the new key" is_newer_backup
  backup=$(newest_backup 2)
  expect 0 probe 2 "quorate backup extract $backup - --tenant default --config /etc/quorate/node.yaml"
  expect 0 probe 2 "quorate backup extract $old_backup - --tenant default --config /etc/quorate/node.yaml"
  for file in backup.key master.key cluster.secret; do expect 6 backup_key_unknown 1 "$(extract "$backup" $file)"; done

  step "Starting the expelled machine again"
  on 1 systemctl restart quorate-node quorate-gateway
  # A drained gateway closes all but its metrics port.
  await "the expelled gateway does not start" ask_expelled 8201/livez
  [ "$(ask_expelled 8201/readyz)" = 503 ] || fail "the expelled gateway is ready"
  [[ $(ask_expelled 8443/v1/kv/expelled -XPUT -d x -H "Authorization: Bearer $(<"$work/api.key")") != 2* ]] || fail "the expelled gateway writes"

  step "Trying its machine key and its machine token"
  on 1 systemctl stop quorate-node quorate-gateway quorate-renew.timer
  on 2 cat /etc/quorate/ca.pem | on 1 'cat >/etc/quorate/ca.pem'
  for n in 2 3 4; do
    jq ".gateways = [\"10.0.0.$n:8443\"]" "$leaked/machine.json" | on 1 'cat >/etc/quorate/machine.json'
    expect 4 'removed' 1 quorate machine renew --force
  done
  expect 4 revoked 1 quorate join "$(repinned_token)"
}
