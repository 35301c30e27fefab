# Shared by the drivers, which source it. It defines:
#   sources  the driver's own folder
#   build    where the driver puts what it compiles
#   work     the folder that make_work_folder has created, which is removed at the end
#   pids     the ids of the processes that the driver has started, which are killed at the end
set -euo pipefail

sources=$(cd "$(dirname "$0")" && pwd)
build=$(cd "$sources/../../.." && pwd)/build/peers/$(basename "$sources")
mkdir -p "$build"
work='' pids=()

make_work_folder() { # DIR
  local parent=${1:?usage: run.sh DIR}
  mkdir -p "$parent"
  work=$(mktemp -d "$(cd "$parent" && pwd)/run.XXXXXX")
}

clean_up() {
  if [[ ${#pids[@]} -gt 0 ]]; then
    { kill -KILL "${pids[@]}"; wait; } 2>/dev/null || true
  fi
  [[ -z $work ]] || rm -rf "$work"
}
trap clean_up EXIT

# Runs the load and returns its status. It runs in the background, so that clean_up also kills it after a signal.
run_load() { # COMMAND...
  local status=0
  "$@" &
  pids+=($!)
  wait $! || status=$?
  unset 'pids[-1]'
  return "$status"
}

# Prints ports that are free on loopback. With fixed ports, the load could reach somebody else's server.
free_ports() { # COUNT
  python3 -c '
import socket, sys
listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(int(sys.argv[1]))]
print(*(listener.getsockname()[1] for listener in listeners))' "$1"
}
