# Adds one to each key that UpdateBenchmark sends. The arguments are a JVM node, a port, and the number of processes.
[node, port, processes] = System.argv()
sources = Path.wildcard(Path.expand("../../modules/elixir/lib/**/*.ex", __DIR__))
{:ok, _modules, _warnings} = Kernel.ParallelCompiler.compile(sources)
{:ok, _} = Starling.Application.start(:normal, [])
{:ok, _} = Starling.Client.start_link(name: Swarm, nodes: [String.to_atom(node)])

serve = fn ->
  options = [:binary, packet: :line, active: false, nodelay: true]
  {:ok, socket} = :gen_tcp.connect({127, 0, 0, 1}, String.to_integer(port), options)

  for {:ok, line} <- Stream.take_while(Stream.repeatedly(fn -> :gen_tcp.recv(socket, 0) end), &match?({:ok, _}, &1)) do
    {:ok, _} = Starling.Map.update(Swarm, "elixir", String.trim(line), 1, &(&1 + 1))
    :ok = :gen_tcp.send(socket, "\n")
  end
end

tasks = for _ <- 1..String.to_integer(processes), do: Task.async(serve)
Task.await_many(tasks, :infinity)
