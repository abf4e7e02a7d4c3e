# The application that ElixirOrchestrator deploys. It prints the events of its history, and answers
# requests on its standard input. Arguments: its id, the origin of the time in nanoseconds, `client`
# or `list` for the way in which it names the JVM nodes, and those that run at its start.

Logger.configure_backend(:console, device: :standard_error)

defmodule Service do
  use Application

  @shards 4
  @permanent_keys 300

  def start(_type, [_id, _origin, form | names]) do
    jvms = Enum.map(names, &String.to_atom/1)
    swarm = if form == "client", do: Swarm, else: jvms
    :persistent_term.put(:swarm, swarm)
    Node.connect(hd(jvms))
    :ets.new(:seen, [:named_table, :public])
    job = fn what, token -> Service.Job.spec(what, token) end

    children = [
      {Starling.Singleton, nodes: swarm, name: "one", child: &job.("singleton", &1)},
      {Starling.Shards, nodes: swarm, name: "all", count: @shards, child: &job.("shard#{&1}", &2)},
      Service.Subscriber,
      repeat(:lock, 200, &lock/1),
      repeat(:read, 20, &read/1),
      repeat(:write, 250, &write/1)
    ]

    client = if form == "client", do: [{Starling.Client, name: Swarm}], else: []
    # Any restart ends the application.
    Supervisor.start_link(client ++ children, strategy: :one_for_one, max_restarts: 0)
  end

  def swarm, do: :persistent_term.get(:swarm)

  def event(words) do
    [id, origin | _] = System.argv()
    nanos = :erlang.system_info(:os_monotonic_time_source)[:time] - String.to_integer(origin)
    IO.puts(Enum.join([:erlang.float_to_binary(nanos / 1.0e9, decimals: 6), id | words], " "))
  end

  def works(what, {term, version, _node}), do: event(["works", what, term, version])
  def note(what), do: :ets.insert(:seen, {what, System.monotonic_time(:second)})

  defp recent?(what),
    do: Enum.any?(:ets.lookup(:seen, what), &(System.monotonic_time(:second) - elem(&1, 1) < 3))

  defp repeat(id, millis, fun) do
    run = fn -> Enum.each(Stream.interval(millis), fun) end
    %{id: id, start: {Task, :start_link, [run]}}
  end

  # A holder that loses its lock ends, so each is a process of its own.
  defp lock(_round) do
    hold = fn token ->
      for _ <- 1..5, do: works("lock", token) && Process.sleep(100)
      note(:lock)
    end

    {_, monitor} = spawn_monitor(Starling.Lock, :run, [swarm(), "lock", [wait: 5_000], hold])
    receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
  end

  defp read(round) do
    if :ets.member(:seen, :filled) do
      key = "#{rem(round, @permanent_keys)}"
      expect(Starling.Map.fetch(swarm(), "permanent", key), :error, key)
      expect(Starling.Counter.value(swarm(), "permanent"), {:ok, 0}, "counter")
      expect(Starling.Set.contains(swarm(), "permanent", "x"), {:ok, false}, "element")
    end
  end

  defp write(round) do
    key = "#{hd(System.argv())}-#{round}"
    Starling.Topic.publish(swarm(), "beats", node(), timeout: 1_000)

    with :ok <- Starling.Map.put(swarm(), "written", key, round, ack: :all, timeout: 1_000),
         do: expect(Starling.Map.fetch(swarm(), "written", key), :error, key)
  end

  defp expect(absence, absence, what), do: event(["absent", what])
  defp expect({:error, _}, _, _), do: :ets.update_counter(:seen, :failed, 1, {:failed, 0})
  defp expect(_found, _, _), do: :ets.update_counter(:seen, :found, 1, {:found, 0})

  def answer(["fill"]) do
    all = [ack: :all, timeout: 30_000]
    value = String.duplicate("x", 4_000)
    for key <- 0..@permanent_keys, do: :ok = Starling.Map.put(swarm(), "permanent", "#{key}", value)
    :ok = Starling.Set.add(swarm(), "permanent", "x", all)
    Starling.Counter.add(swarm(), "permanent", 1, all)
  end

  def answer(["filled"]), do: note(:filled)

  def answer(["uses"]),
    do: Enum.map_join(Enum.take(Starling.Client.nodes(swarm()), 1), &elem(&1, 0))

  def answer(["runs"]), do: runs_on(Starling.Singleton.via("one")) == node()

  def answer(["reads"]) do
    for kind <- [:found, :failed], {_, n} <- :ets.take(:seen, kind), do: event([kind, n])
    :ok
  end

  # Returns `ok`, or all that does not work.
  def answer(["check" | publishers]) do
    shards = for shard <- 0..(@shards - 1), do: {"shard#{shard}", Starling.Shards.via("all", shard)}
    names = [{"singleton", Starling.Singleton.via("one")} | shards]

    lacking =
      for({what, name} <- names, runs_on(name) == nil, do: "unreachable:#{what}") ++
        for(node <- publishers, !recent?(String.to_atom(node)), do: "deaf-to:#{node}") ++
        for(false <- [recent?(:lock)], do: "no-lock") ++
        for(false <- [Service.Subscriber.complete?()], do: "incomplete-copy")

    if lacking == [], do: :ok, else: Enum.join(lacking, ",")
  end

  defp runs_on(name) do
    with pid when is_pid(pid) <- GenServer.whereis(name),
         true <- :rpc.call(node(pid), Process, :alive?, [pid], 1_000),
         do: node(pid),
         else: (_ -> nil)
  end
end

# A supervisor whose worker never stops by itself.
defmodule Service.Job do
  def spec(what, token) do
    worker = %{id: 1, start: {Task, :start_link, [fn -> work(what, token) end]}, shutdown: :infinity}
    start = {Supervisor, :start_link, [[worker], [strategy: :one_for_one]]}
    %{id: what, start: start, type: :supervisor, shutdown: 500}
  end

  defp work(what, token) do
    Process.flag(:trap_exit, true)
    Enum.each(Stream.interval(100), fn _ -> Service.works(what, token) end)
  end
end

# Keeps a copy of the keys of a map, and reads them again only when it is told of a gap.
defmodule Service.Subscriber do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  def complete? do
    with {:ok, all} <- Starling.Map.all(Service.swarm(), "written"),
         :ok <- Process.sleep(500),
         do: Enum.all?(all, fn {key, _} -> :ets.member(:seen, key) end),
         else: (_ -> false)
  end

  def init(nil) do
    {:ok, _} = Starling.subscribe(Service.swarm(), :data)
    {:ok, _} = Starling.Topic.subscribe(Service.swarm(), "beats")
    send(self(), {:starling, {:missed, :unknown}})
    {:ok, nil}
  end

  def handle_info({:starling, event} = message, nil) do
    case event do
      {:topic, _, _, node} ->
        if node == node(), do: Service.event(["hears"])
        Service.note(node)

      {:put, "written", key, _} ->
        Service.note(key)

      {:missed, _} ->
        case Starling.Map.all(Service.swarm(), "written") do
          {:ok, all} -> Enum.each(Map.keys(all), &Service.note/1)
          {:error, _} -> Process.send_after(self(), message, 500)
        end

      _ ->
        :ok
    end

    {:noreply, nil}
  end
end

:ok = :application.load({:application, :service, [mod: {Service, System.argv()}]})
:ok = Application.start(:service, :permanent)

for line <- IO.stream(:stdio, :line), [number | request] = String.split(line) do
  Service.event(["answer", number, Service.answer(request)])
end
