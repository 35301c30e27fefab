#!/usr/bin/env bash
# Measures commands to many groups of Ra, RabbitMQ's Raft library, in three Erlang VMs. Each group has one client.
#
# usage: [GROUP_COUNT=1000] [ROUNDS=3] [SECS=4] run.sh DIR
source "$(dirname "$0")/../common.sh"

plugins=(/usr/lib/rabbitmq/lib/rabbitmq_server-*/plugins)
code_path=(-pa "$build")
for library in ra aten gen_batch_server seshat; do
  code_path+=(-pa "${plugins[0]}/$library"-*/ebin)
done
erlc "${code_path[@]}" -o "$build" "$sources/ra_load.erl"

make_work_folder "${1:-}"
cd "$work" # For crash dumps.
# The VMs find each other through a port mapper of their own, and trust each other by a secret in their home folder.
ERL_EPMD_PORT=$(free_ports 1)
export ERL_EPMD_PORT ERL_EPMD_ADDRESS=127.0.0.1 HOME=$work
(umask 077 && od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >.erlang.cookie)
epmd &
pids+=($!)
until epmd -names >/dev/null 2>&1; do
  kill -0 "${pids[0]}"
  sleep 0.1
done

# The flags with a plus are those of rabbitmq-server. Above all, idle schedulers don't busy-wait.
vm=(erl -noshell +sbwt none +sbwtdcpu none +sbwtdio none +stbt db +zdbbl 128000 +P 1048576 "${code_path[@]}"
  -start_epmd false -kernel inet_dist_use_interface '{127,0,0,1}' -kernel logger_level error
  -kernel logger '[{handler, default, logger_std_h, #{config => #{type => standard_error}}}]')
for name in n2 n3; do
  "${vm[@]}" -name "$name@127.0.0.1" >"$name.log" 2>&1 &
  pids+=($!)
done
if ! run_load "${vm[@]}" -name n1@127.0.0.1 -run ra_load main "${GROUP_COUNT:-1000}" "${ROUNDS:-3}" "${SECS:-4}"; then
  tail -n 5 ./*.log >&2
  exit 1
fi
