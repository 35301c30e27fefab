%% Measures many Ra groups on three nodes, with a state machine that does nothing. Each group has one client, which runs
%% on the node of the group's leader and waits for its answer before it sends the next command.
-module(ra_load).
-behaviour(ra_machine).
-export([main/1, start_ra/0, run_client/3, init/1, apply/3]).

-define(COMMAND_BYTES, 256).
-define(COMMAND_TIMEOUT_MS, 10000).
-define(SETTLE_MS, 8000).       % After the groups have started, so that their elections aren't measured.
-define(WARM_UP_MS, 1000).
-define(TICKS_PER_SECOND, 100). % USER_HZ, the unit of the times in /proc.

%% The state machine. Like Ra's own ra_bench, it allows a snapshot every 100,000 entries.

init(_Config) -> undefined.

apply(#{index := Index}, {noop, _}, State) when Index rem 100000 =:= 0 ->
    {State, ok, {release_cursor, Index, State}};
apply(_Metadata, {noop, _}, State) ->
    {State, ok}.

%% The cluster

main(Arguments) ->
    [GroupCount, Rounds, Seconds] = [list_to_integer(Argument) || Argument <- Arguments],
    Nodes = [node(), 'n2@127.0.0.1', 'n3@127.0.0.1'],
    [retry(fun() -> true = net_kernel:connect_node(Node) end) || Node <- Nodes],
    OsPids = [erpc:call(Node, ?MODULE, start_ra, []) || Node <- Nodes],
    Groups = [list_to_atom("group" ++ integer_to_list(Number)) || Number <- lists:seq(1, GroupCount)],
    [{ok, _, []} = ra:start_cluster(default, Group, {module, ?MODULE, #{}}, [{Group, Node} || Node <- Nodes])
     || Group <- Groups],
    timer:sleep(?SETTLE_MS),
    [measure([leader_of(Group) || Group <- Groups], OsPids, Seconds) || _ <- lists:seq(1, Rounds)],
    halt(0).

%% Starts Ra on this node, with its data in the current directory. Returns the VM's process id.
start_ra() ->
    Directory = filename:absname(atom_to_list(node())),
    ok = file:make_dir(Directory),
    ok = application:load(ra),
    ok = application:set_env(ra, data_dir, Directory),
    {ok, _} = application:ensure_all_started(ra),
    {ok, _} = ra_system:start_default(),
    os:getpid().

leader_of(Group) ->
    retry(fun() -> {ok, _Members, Leader} = ra:members({Group, node()}), Leader end).

%% Calls a function until it doesn't fail, 300 times at most.
retry(Function) -> retry(Function, 300).

retry(Function, 1) -> Function();
retry(Function, Attempts) ->
    try Function()
    catch error:_ -> timer:sleep(200), retry(Function, Attempts - 1)
    end.

%% The clients. Each VM has its own monotonic clock, so the measured interval is given in the system's time.

run_client(Parent, Leader, Interval) ->
    Command = {noop, crypto:strong_rand_bytes(?COMMAND_BYTES)},
    Parent ! {self(), send_commands(Leader, Command, Interval, [], 0)}.

%% Returns the latencies of the commands that succeeded within the interval, and the number of failures.
send_commands(Server, Command, {Start, End} = Interval, Latencies, Failures) ->
    SentAt = now_us(),
    Result = ra:process_command(Server, Command, ?COMMAND_TIMEOUT_MS),
    Now = now_us(),
    case Result of
        _ when Now >= End -> {Latencies, Failures};
        {ok, _, Leader} when Now >= Start ->
            send_commands(Leader, Command, Interval, [Now - SentAt | Latencies], Failures);
        {ok, _, Leader} -> send_commands(Leader, Command, Interval, Latencies, Failures);
        _ -> send_commands(Server, Command, Interval, Latencies, Failures + 1)
    end.

%% The measurement

measure(Leaders, OsPids, Seconds) ->
    Start = now_us() + ?WARM_UP_MS * 1000,
    End = Start + Seconds * 1000000,
    Clients = [spawn_link(Node, ?MODULE, run_client, [self(), Leader, {Start, End}]) || {_, Node} = Leader <- Leaders],
    {CpuBefore, MachineCpuBefore} = cpu_seconds_at(Start, OsPids),
    {CpuAfter, MachineCpuAfter} = cpu_seconds_at(End, OsPids),
    {LatenciesByClient, Failures} = lists:unzip([receive {Client, Result} -> Result end || Client <- Clients]),
    Latencies = lists:sort(lists:append(LatenciesByClient)),
    Count = length(Latencies),
    Count > 0 orelse error(no_command_succeeded),
    PercentileMs = fun(Share) -> lists:nth(1 + trunc(Share * (Count - 1)), Latencies) / 1000 end,
    Cpu = CpuAfter - CpuBefore,
    io:format("{\"groups\":~b,\"clients\":~b,\"ops_s\":~b,\"p50_ms\":~.3f,\"p99_ms\":~.3f,\"p999_ms\":~.3f,"
              "\"cpu_s_per_1000\":~.4f,\"srv_rss_MiB\":~b,\"foreign_cores\":~.2f,\"errs\":~b}~n",
              [length(Leaders), length(Clients), round(Count / Seconds), PercentileMs(0.5), PercentileMs(0.99),
               PercentileMs(0.999), Cpu / Count * 1000, round(lists:sum([resident_mib(Pid) || Pid <- OsPids])),
               (MachineCpuAfter - MachineCpuBefore - Cpu) / Seconds, lists:sum(Failures)]).

now_us() -> os:system_time(microsecond).

%% Waits until the given time. Returns the CPU time that the three VMs have used, and that of the whole machine.
cpu_seconds_at(Time, OsPids) ->
    timer:sleep(max(0, (Time - now_us()) div 1000)),
    [<<"cpu">>, User, Nice, System, _Idle, _IoWait, Irq, SoftIrq | _] = words(read_file("/proc/stat")),
    {lists:sum([process_cpu_seconds(Pid) || Pid <- OsPids]), ticks_to_seconds([User, Nice, System, Irq, SoftIrq])}.

process_cpu_seconds(OsPid) ->
    [_, AfterName] = string:split(read_file(["/proc/", OsPid, "/stat"]), ")", trailing),
    [User, System | _] = lists:nthtail(11, words(AfterName)),
    ticks_to_seconds([User, System]).

resident_mib(OsPid) ->
    {match, [KiB]} = re:run(read_file(["/proc/", OsPid, "/status"]), "VmRSS:\\s+(\\d+)", [{capture, [1], list}]),
    list_to_integer(KiB) / 1024.

ticks_to_seconds(Numbers) -> lists:sum([binary_to_integer(Number) || Number <- Numbers]) / ?TICKS_PER_SECOND.

words(Text) -> string:lexemes(Text, " \n").

read_file(Path) ->
    {ok, Content} = file:read_file(Path),
    Content.
