# Makes the calls that ElixirCallers sends. The arguments are a JVM node, a port, and the number of processes.
[node, port, processes] = System.argv()
sources = Path.wildcard(Path.expand("../../modules/elixir/lib/**/*.ex", __DIR__))
{:ok, _modules, _warnings} = Kernel.ParallelCompiler.compile(sources)
{:ok, _} = Starling.Application.start(:normal, [])
{:ok, _} = Starling.Client.start_link(name: Swarm, nodes: [String.to_atom(node)])

defmodule Calls do
  @spec make([String.t()]) :: term()
  def make(["add", map, key]), do: {:ok, _} = Starling.Map.update(Swarm, map, key, 1, &(&1 + 1))

  def make(["update", map, key, bytes]),
    do: {:ok, _} = Starling.Map.update(Swarm, map, key, "", fn _old -> text(bytes) end)

  def make(["swap", map, one, other]) do
    {:ok, _} =
      Starling.Map.transact(Swarm, [{map, one}, {map, other}], fn old ->
        {:ok, [{:put, map, one, old[{map, other}]}, {:put, map, other, old[{map, one}]}]}
      end)
  end

  def make(["own", map, key, bytes]),
    do: :ok = Starling.Map.put(Swarm, map, key, text(bytes), owned_by: session())

  def make(["list", map, prefix, size]) do
    :ok = Starling.sync(Swarm)
    {:ok, entries} = Starling.Map.all(Swarm, map, prefix: prefix)
    true = map_size(entries) == String.to_integer(size)
  end

  defp text(bytes) do
    number = Integer.to_string(System.unique_integer([:positive]))
    number <> :binary.copy("x", String.to_integer(bytes) - byte_size(number))
  end

  defp session do
    with nil <- Process.get(:session) do
      {:ok, lease} = Starling.Lock.acquire(Swarm, "session #{inspect(self())}", data: :none)
      Process.put(:session, lease)
      lease
    end
  end
end

serve = fn ->
  options = [:binary, packet: :line, active: false, nodelay: true]
  {:ok, socket} = :gen_tcp.connect({127, 0, 0, 1}, String.to_integer(port), options)

  for {:ok, line} <- Stream.take_while(Stream.repeatedly(fn -> :gen_tcp.recv(socket, 0) end), &match?({:ok, _}, &1)) do
    Calls.make(String.split(line))
    :ok = :gen_tcp.send(socket, "\n")
  end
end

tasks = for _ <- 1..String.to_integer(processes), do: Task.async(serve)
Task.await_many(tasks, :infinity)
