#!/usr/bin/env bash
# Runs a cluster on three hosts, which are network namespaces, and unplugs one during a query.
# A fourth namespace holds the switch and the client.
set -euo pipefail

readonly NET=10.77.0
readonly PREFIX=mangonel-example-$$
readonly SCHEDULERS=$NET.1:32010,$NET.2:32010,$NET.3:32010
readonly ETCD=http://$NET.1:2379,http://$NET.2:2379,http://$NET.3:2379
readonly ETCD_PEERS=host1=http://$NET.1:2380,host2=http://$NET.2:2380,host3=http://$NET.3:2380
readonly WAIT_MAX_S=180

fail() {
  echo "$*" >&2
  exit 1
}

# Runs a command on host $1.
on() { ip netns exec "$PREFIX-$1" "${@:2}"; }

client() { on switch "$mangonel" "$@" --url "$SCHEDULERS"; }

# Starts a server on host $1, with its output in a log named after $2.
start() {
  ip netns exec "$PREFIX-$1" "${@:3}" >"$work/$2$1.log" 2>&1 &
  disown
}

# Waits until the pattern $1 is in one of the logs that follow.
await() {
  local deadline=$((SECONDS + WAIT_MAX_S))
  until grep -qs "$@"; do
    ((SECONDS < deadline)) || fail "'$1' did not appear in ${*:2} within $WAIT_MAX_S s."
    sleep 0.05
  done
}

power_off() { ip netns pids "$PREFIX-$1" | xargs -r kill -KILL; }

clean_up() {
  local status=$? host
  for host in 1 2 3 switch; do
    power_off "$host" 2>/dev/null || true
    ip netns delete "$PREFIX-$host" 2>/dev/null || true
  done
  if ((status == 0)); then rm -rf "$work"; else echo "The logs are in $work." >&2; fi
}

make_network() {
  local host
  ip netns add "$PREFIX-switch"
  on switch ip link add name lan type bridge
  on switch ip address add "$NET.254/24" dev lan
  on switch ip link set lan up
  on switch ip link set lo up
  for host in 1 2 3; do
    ip netns add "$PREFIX-$host"
    on switch ip link add name "port$host" type veth peer name eth0 netns "$PREFIX-$host"
    on switch ip link set "port$host" master lan up
    on "$host" ip address add "$NET.$host/24" dev eth0
    on "$host" ip link set eth0 up
    on "$host" ip link set lo up
  done
}

# On real machines, --data-dirs is a shared file system that has the same path on each.
start_host() {
  local address=$NET.$1
  local common=(--bind "$address" --insecure --dir "$work/host$1" --data-dirs "$work/data")
  start "$1" etcd etcd --name "host$1" --data-dir "$work/etcd$1" --initial-cluster "$ETCD_PEERS" \
    --listen-peer-urls "http://$address:2380" --initial-advertise-peer-urls "http://$address:2380" \
    --listen-client-urls "http://$address:2379" --advertise-client-urls "http://$address:2379"
  start "$1" scheduler "$mangonel" scheduler "${common[@]}" --state "etcd:$ETCD"
  start "$1" executor "$mangonel" executor "${common[@]}" --schedulers "$SCHEDULERS" --memory 512MB
}

# The client sends its query to the first scheduler of its list, which is on host 1.
lose_a_host() {
  client sql --timeout 3m --format csv -c "
    SELECT count(DISTINCT sha256((i % 1000)::VARCHAR)) AS digests, sum(i) AS total FROM range(5000000) t(i)" &
  local query=$!
  await ' task .* starts' "$work"/executor?.log
  on switch ip link set port1 down
  power_off 1
  echo "Host 1 is unplugged while its query runs. The other two answer:"
  wait "$query"
  on switch "$mangonel" schedulers list --url "$NET.2:32010"
}

case $* in '' | shell) ;; *) fail "usage: $0 [shell]" ;; esac
((EUID == 0)) || fail "Network namespaces need root: run this script with sudo."
hash ip etcd || fail "Install iproute2 and etcd-server."
mangonel=$(command -v "${MANGONEL:-$(dirname "$0")/../../mangonel}") || fail "Set MANGONEL to the launcher."
mangonel=$(realpath "$mangonel")
export MANGONEL_CONFIG=none

# A checkout builds itself at its first start, which needs the real network.
"$mangonel" --version

work=$(mktemp -d)
trap clean_up EXIT
trap 'exit 130' INT TERM
mkdir "$work/data"
cd "$work/data"

make_network
for host in 1 2 3; do start_host "$host"; done
for host in 1 2 3; do
  await '^ready' "$work/scheduler$host.log"
  await '^ready' "$work/executor$host.log"
  echo "Host $host is ready at $NET.$host."
done

if [[ $* == shell ]]; then client sql; else lose_a_host; fi
