#!/usr/bin/env bash
# Measures puts to a new cluster of three etcd servers.
#
# usage: [CLIENTS=1,64,256,1000] [SECS=5] run.sh DIR
#        BUILD_ONLY=1 run.sh      only builds the load generator
source "$(dirname "$0")/../common.sh"

# Debian's Go libraries are in a GOPATH, so Go runs without modules and downloads nothing.
(cd "$sources" && GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=$build/cache go build -o "$build/load" .)
[[ -z ${BUILD_ONLY:-} ]] || exit 0

make_work_folder "${1:-}"
read -ra ports <<<"$(free_ports 6)"
client_urls=() peer_urls=() members=()
for i in 0 1 2; do
  client_urls+=("http://127.0.0.1:${ports[i]}")
  peer_urls+=("http://127.0.0.1:${ports[i + 3]}")
  members+=("n$i=${peer_urls[i]}")
done
comma_separated() { local IFS=,; echo "$*"; }

# The default quota of 2 GiB could fill up, because nothing compacts the history.
for i in 0 1 2; do
  etcd --name "n$i" --data-dir "$work/n$i" --quota-backend-bytes $((8 << 30)) \
    --listen-client-urls "${client_urls[i]}" --advertise-client-urls "${client_urls[i]}" \
    --listen-peer-urls "${peer_urls[i]}" --initial-advertise-peer-urls "${peer_urls[i]}" \
    --initial-cluster "$(comma_separated "${members[@]}")" --initial-cluster-state new \
    --initial-cluster-token "bench$$" --logger zap --log-outputs stderr >"$work/n$i.log" 2>&1 &
  pids+=($!)
done

endpoints=$(comma_separated "${client_urls[@]}")
deadline=$((SECONDS + 60))
until ETCDCTL_API=3 etcdctl --endpoints "$endpoints" endpoint health >/dev/null 2>&1; do
  if ((SECONDS > deadline)); then
    echo "etcd: the cluster isn't healthy after a minute" >&2
    tail -n 5 "$work"/*.log >&2
    exit 1
  fi
  sleep 0.2
done

seconds=${SECS:-5}
run_load "$build/load" -endpoints "$endpoints" -server-pids "$(comma_separated "${pids[@]}")" \
  -clients "${CLIENTS:-1,64,256,1000}" -duration "${seconds%s}s"
