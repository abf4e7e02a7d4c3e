defmodule Starling.Runner do
  @moduledoc false
  # Runs the child of a singleton or a shard within the times that its owner gives it.
  #
  # The invariant: when `kill_at` has passed, or the runner has ended, no process of the child's
  # tree is alive. It runs no code of the user, so nothing can keep it from that. It ends with
  # `{:shutdown, outcome}`, see `t:Starling.Child.outcome/0`.

  require Logger

  alias Starling.{Child, Lease, Request, Tree, Wire}

  @pause_ms 1_000
  @slow_start_ms 15_000

  # Timers stand still in a standby, so the clock is read this often.
  @look_ms 1_000

  # For processes that outlive the child, as for a worker under a supervisor.
  @leftover_ms 5_000

  @typedoc "When the child is asked to stop, and when it is killed."
  @type times :: {integer(), integer()}

  @doc """
  Starts the child of a lease that was granted through `route`. With `stay?`, the runner itself
  restarts it, and ends only when it is stopped or its time is over. The owner then receives
  `{:failed, runner}` for each failed start and each crash.
  """
  @spec start_link(Child.job(), Starling.Client.t(), map(), times(), boolean()) :: pid()
  def start_link(job, client, route, times, stay?) do
    state = %{owner: self(), job: job, times: times, stay: stay?, wanted: true}

    :proc_lib.spawn_link(fn ->
      Process.flag(:trap_exit, true)
      Process.flag(:priority, :high)
      # The grant has brought what earlier holders wrote to that node, and the release takes along
      # what it has. The child may use another one.
      Request.used(client, route.node)
      Lease.begin(job, client, route.node)
      %{outcome: outcome, times: {stop_at, _}} = run(state)
      Lease.finish(Wire.now() < stop_at)
      Request.catch_up(client, Request.refresh(client, route))
      exit({:shutdown, outcome})
    end)
  end

  @doc "Replaces the times after a renewal."
  @spec extend(pid(), times()) :: term()
  def extend(runner, times), do: send(runner, {:times, times})

  @doc "Stops the child as its `:shutdown` says."
  @spec stop(pid()) :: term()
  def stop(runner), do: send(runner, :stop)

  # `tree` has the processes that must still end, `ended` when the parent did.
  @spec run(map()) :: map()
  defp run(state) do
    slow = Process.send_after(self(), :slow_start, @slow_start_ms)
    child = %{parent: Child.start_link(state.job), pid: nil, shutdown_ms: 5_000, tree: %{}}
    state = state |> Map.merge(child) |> Map.merge(%{outcome: nil, ended: nil})
    state = wait(state, &stop_at/1, &(&1.outcome != nil))
    Process.cancel_timer(slow)
    state = finish(state)

    if state.stay and state.outcome in [:failed, :crashed],
      do: send(state.owner, {:failed, self()})

    cond do
      not state.stay or state.outcome == :stopped -> state
      state.outcome in [:failed, :crashed, :again] -> pause(state, Wire.now() + @pause_ms)
      true -> pause(state, :infinity)
    end
  end

  @spec pause(map(), integer() | :infinity) :: map()
  defp pause(state, until) do
    state = wait(state, &min(stop_at(&1), until), fn _ -> false end)

    if state.wanted and Wire.now() < stop_at(state),
      do: run(state),
      else: %{state | outcome: :stopped}
  end

  @spec stop_at(map()) :: integer()
  defp stop_at(%{wanted: true, times: {stop_at, _}}), do: stop_at
  defp stop_at(_stopped), do: Wire.now()

  @spec finish(map()) :: map()
  defp finish(state) do
    asked = Wire.now()
    send(state.parent, :stop)
    # A child that has not ended by itself is not started again.
    state = %{state | wanted: state.wanted and state.outcome != nil}
    state = wait(state, &kill_at(&1, asked), &gone?/1)
    killed? = not gone?(state)
    state = kill(state)

    if state.outcome == :stopped,
      do: Child.emit(:stop, state.job, %{reason: if(killed?, do: :killed, else: :shutdown)})

    if killed? and state.shutdown_ms != 0,
      do:
        Logger.warning(
          "the child of #{Child.describe(state.job.key)} was killed: it did not stop in time"
        )

    state
  end

  # Each number is less than an atom.
  @spec kill_at(map(), integer()) :: integer()
  defp kill_at(%{times: {_, kill_at}, shutdown_ms: limit, ended: ended}, asked) do
    kill_at
    |> min(if limit == :infinity, do: limit, else: asked + limit)
    |> min(if ended, do: ended + @leftover_ms, else: :infinity)
  end

  # Until none is left: a message about further processes may still be on its way.
  @spec kill(map()) :: map()
  defp kill(state) do
    if gone?(state) do
      state
    else
      roots = Enum.filter([state.parent, state.pid], & &1) ++ Map.keys(state.tree)
      again = Wire.now() + 10
      state |> handle({:tree, Tree.kill(roots)}) |> wait(fn _ -> again end, &gone?/1) |> kill()
    end
  end

  @spec gone?(map()) :: boolean()
  defp gone?(state), do: state.outcome != nil and state.tree == %{}

  @spec wait(map(), (map() -> integer()), (map() -> boolean())) :: map()
  defp wait(state, until, over?) do
    if over?.(state) do
      state
    else
      receive do
        message -> state |> handle(message) |> wait(until, over?)
      after
        min(Wire.left(until.(state)), @look_ms) ->
          if Wire.left(until.(state)) == 0, do: state, else: wait(state, until, over?)
      end
    end
  end

  @spec handle(map(), term()) :: map()
  defp handle(state, {:times, times}), do: %{state | times: times}
  defp handle(state, :stop), do: %{state | wanted: false}
  defp handle(state, {:shutdown_ms, limit}), do: %{state | shutdown_ms: limit}
  defp handle(state, {:started, pid}), do: %{state | pid: pid}
  defp handle(state, {:DOWN, _, _, pid, _}), do: %{state | tree: Map.delete(state.tree, pid)}

  defp handle(state, {:tree, pids}) do
    tree = Enum.reduce(pids, state.tree, &Map.put_new_lazy(&2, &1, fn -> Process.monitor(&1) end))
    %{state | tree: tree}
  end

  # The lease ends with the owner.
  defp handle(%{owner: owner} = state, {:EXIT, owner, _}),
    do: %{state | wanted: false, times: {Wire.now(), Wire.now()}}

  defp handle(%{parent: parent} = state, {:EXIT, parent, {:shutdown, outcome}}),
    do: %{state | outcome: outcome, ended: Wire.now()}

  # Killed, by this process if it is time to stop.
  defp handle(%{parent: parent} = state, {:EXIT, parent, _}) do
    state = handle(state, {:tree, Tree.members(List.wrap(state.pid))})
    %{state | outcome: if(state.wanted, do: :again, else: :stopped), ended: Wire.now()}
  end

  defp handle(%{pid: nil} = state, :slow_start) do
    # Logging can block.
    what = Child.describe(state.job.key)
    spawn(fn -> Logger.warning("the child of #{what} is still starting after 15 s") end)
    state
  end

  defp handle(state, _other), do: state
end
