# shellcheck shell=bash
# The Kubernetes of scripts/kubernetes, which sources this file: a real control plane, and RuncKubelet in place of the kubelets.
# Everything runs in network namespaces without a route out. Each namespace is named after its address.
checkout=$PWD
work=$(mktemp -d)
chmod 711 "$work"
export KUBECONFIG=$work/control-plane/kubeconfig KUBECACHEDIR=$work/cache XDG_CONFIG_HOME=$work/config

# Builds the image on a clean Debian.
build_image() {
  local debian
  debian=$(system-test/scripts/clean-debian)
  # A base image in the format of docker save.
  mkdir "$work/base"
  tar -C "$debian" -cf "$work/base/layer.tar" --exclude='./proc/*' --exclude='./sys/*' --exclude='./dev/*' .
  cat >"$work/base/config.json" <<JSON
{"architecture": "amd64", "os": "linux", "config": {"Env": ["PATH=/usr/local/bin:/usr/bin:/bin"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum "$work/base/layer.tar" | cut -d' ' -f1)"]}, "history": [{}]}
JSON
  echo '[{"Config": "config.json", "RepoTags": ["base:latest"], "Layers": ["layer.tar"]}]' >"$work/base/manifest.json"
  tar -C "$work/base" -cf "$work/base.tar" manifest.json config.json layer.tar
  mvn -B -q -ntp -Dquick -DskipTests -pl system-test -am package \
    -Dimage=quorate -Dimage.goal=buildTar "-Djib.from.image=tar://$work/base.tar"
  rm -r "$work/base" "$work/base.tar"
}

# Fails unless the image has the chart's default tag.
unpack_image() {
  local image=deploy/target/quick/jib-image.tar manifest layer
  manifest=$(tar -xOf $image manifest.json)
  grep -qF "\"quorate:$(sed -n 's/^appVersion: "//p' deploy/kubernetes/Chart.yaml)" <<<"$manifest"
  mkdir "$work/root"
  for layer in $(jq -r '.[0].Layers[]' <<<"$manifest"); do
    tar -xOf $image "$layer" | tar --warning=no-unknown-keyword -C "$work/root" -xz
  done
}

# The operator and the control plane are at 10.42.0.1, nodes from 10.42.0.10 on, and gateways from 10.42.0.20 on.
create_network() {
  local n
  ip netns add 10.42.0.1
  printf '%s\n' 'link set lo up' 'link add switch up address 02:00:00:00:00:01 type bridge' 'addr add 10.42.0.1/24 dev switch' | ip -n 10.42.0.1 -batch -
  for n in {10..14} {20..29}; do
    ip netns add "10.42.0.$n"
    ip -n 10.42.0.1 link add "pod$n" up master switch type veth peer name eth0 netns "10.42.0.$n"
    printf '%s\n' 'link set lo up' 'link set eth0 up' "addr add 10.42.0.$n/24 dev eth0" | ip -n "10.42.0.$n" -batch -
  done
  echo "127.0.0.1 localhost" | tee "$work/hosts.operator" >"$work/hosts"
  for n in {0..4}; do echo "10.42.0.1$n quorate-node-$n.quorate-node.default.svc"; done >>"$work/hosts"
}

# Repeats a command until it succeeds, for at most three minutes.
await() {
  local end=$((SECONDS + 180))
  until "$@"; do
    ((SECONDS < end)) || return 1
    sleep 2
  done
}

inside() { no_proxy='*' NO_PROXY='*' nsenter --net=/run/netns/10.42.0.1 "$@"; }
runtime() { runc --root "$work/runc" "$@"; }
helm() { inside helm "$@"; }

# exec and port-forward need a kubelet's API, so they are emulated.
kubectl() {
  case $1 in
    exec)
      if [ "$2" = -it ]; then shift; fi
      runtime exec "$(kubectl get pod "$2" -o 'jsonpath={.metadata.uid}')" "${@:4}"
      ;;
    port-forward)
      kubectl get pods -l app.kubernetes.io/component=gateway -o json |
        jq -er 'first(.items[] | select(.metadata.deletionTimestamp | not) | .status.podIP // empty) + " localhost"' >"$work/hosts.operator"
      ;;
    *) inside kubectl "$@" ;;
  esac
}

quorate() {
  QUORATE_LIB=$checkout/deploy/target/quick/dist/lib inside unshare --mount \
    sh -c "mount --bind $work/hosts.operator /etc/hosts && exec $checkout/quorate \"\$@\"" sh "$@"
}

add_machine() {
  kubectl create -f - <<YAML
apiVersion: v1
kind: Node
metadata: {name: $1, labels: {kubernetes.io/hostname: $1}}
status: {capacity: {cpu: 8, memory: 16Gi, pods: 20}}
YAML
  kubectl taint node "$1" node.kubernetes.io/not-ready-
}

# Each volume is used once, so a new claim gets an empty one. The claim "backups" is for all nodes.
add_volumes() {
  local n
  {
    cat <<YAML
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: disk, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
allowVolumeExpansion: true
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {storageClassName: disk, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
YAML
    for n in {1..20}; do
      cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: v$n}
spec: {storageClassName: disk, accessModes: [ReadWriteOnce, ReadWriteMany], capacity: {storage: 40Gi}, hostPath: {path: $work/volumes/v$n}}
YAML
    done
  } | kubectl create -f -
}

# Starts Kubernetes with three machines.
start_kubernetes() {
  local n
  create_network
  inside java -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dkubernetes.bin=$(dirname "$(type -P kube-apiserver)")" \
    -cp "$(build=target/quick test_classpath system-test)" io.quorate.system.acceptance.kubernetes.RuncKubelet "$work" >"$work/kubelet.log" 2>&1 &
  await test -e "$work/control-plane/kube-scheduler.log"
  await kubectl get serviceaccount default
  kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
  for n in 1 2 3; do add_machine "machine-$n"; done
  add_volumes
}

# Only runc removes the control groups of the pods. The supervisor removes everything else.
stop_pods() {
  local pod
  # Without the image, the kubelet can't restart them.
  [ ! -d "$work/root" ] || mv "$work/root" "$work/root.stopped"
  for pod in $(runtime list --quiet); do runtime delete --force "$pod" || true; done
}
