defmodule Starling.Lease do
  @moduledoc false
  # Tells the descendants of a singleton or a shard under which lease they write.
  #
  # Killing a child in time does not suffice: its last write can wait in a connection, and arrive
  # when the next owner has long begun. Only the JVM node that has granted the lease can guard it.
  #
  # A table has the lease of each runner. A process finds its runner among those that have spawned
  # it, or have started it as a task.

  use Agent

  # A descendant that is not linked can outlive its runner, and later go on to other work.
  @lost_ms 60_000

  @typedoc "`id` is what the JVM `node` calls the lease, and `client` the name of its client."
  @type t :: %{id: tuple(), node: node(), client: term()}

  @doc "Starts the owner of the table; see `Starling.Application`."
  @spec start_link(term()) :: Agent.on_start()
  def start_link(_),
    do: Agent.start_link(fn -> :ets.new(__MODULE__, [:named_table, :public]) end)

  @doc "Puts the descendants of the calling runner under the lease of its job."
  @spec begin(Starling.Child.job(), Starling.Client.t(), node()) :: true
  def begin(%{key: key, token: token}, client, node) do
    id =
      case key do
        {:singleton, name} -> {:lock, name, token}
        {:shard, name, shard} -> {:shard, name, shard, token}
      end

    Starling.Application.ensure_started()
    :ets.insert(__MODULE__, {self(), %{id: id, node: node, client: client.name}})
  end

  @doc "Ends that: at once if the child has stopped in time, and otherwise after a minute."
  @spec finish(boolean()) :: term()
  def finish(in_time?),
    do: :timer.apply_after(if(in_time?, do: 0, else: @lost_ms), __MODULE__, :forget, [self()])

  @doc "Forgets the lease of a runner."
  @spec forget(pid()) :: term()
  def forget(runner), do: lookup(runner) && :ets.delete(__MODULE__, runner)

  @doc "Returns the lease of the calling process, if it has one."
  @spec of_caller() :: t() | nil
  def of_caller do
    # A worker of a pool can have other callers for each job.
    callers = Process.get(:"$callers", [])

    case Process.get(__MODULE__) do
      {^callers, runner} ->
        runner && lookup(runner)

      _ ->
        Process.put(__MODULE__, {callers, find_runner(callers)})
        of_caller()
    end
  end

  # The chain of parents ends at a process that has ended, but the list of ancestors does not.
  @spec find_runner([term()]) :: pid() | nil
  defp find_runner(callers) do
    if :ets.info(__MODULE__, :size) not in [0, :undefined] do
      runner_above(self()) || Enum.find(Process.get(:"$ancestors", []), &lookup/1) ||
        Enum.find_value(callers, &runner_above/1)
    end
  end

  @spec runner_above(term()) :: pid() | nil
  defp runner_above(pid) when is_pid(pid) and node(pid) == node() do
    with {:parent, parent} <- Process.info(pid, :parent),
         do: if(lookup(parent), do: parent, else: runner_above(parent))
  end

  defp runner_above(_elsewhere), do: nil

  # The table ends with the application.
  @spec lookup(term()) :: t() | nil
  defp lookup(runner) do
    case :ets.lookup(__MODULE__, runner) do
      [{_, lease}] -> lease
      [] -> nil
    end
  rescue
    ArgumentError -> nil
  end
end
