defmodule Starling.Child do
  @moduledoc false
  # The parent of one child: starts it once and asks it to stop, as a supervisor does.
  #
  # A start can block, so the process that has spawned this one watches the time. That process gets
  # `{:shutdown_ms, limit}` before the start, `{:tree, pids}` with all that it must wait for, and
  # the exit `{:shutdown, outcome}`.

  require Logger

  alias Starling.{Name, Telemetry, Tree}

  # A crash in a larger VM is not worth a look at all its processes: shards can crash in hundreds.
  @max_searched_processes 20_000

  # A child that ends takes its links along, so its tree is noted after this time, and after a
  # millisecond more for each process.
  @survey_ms 1_000

  @typedoc "A child that has ended by itself is `:done`, has `:crashed`, or is to run `:again`."
  @type outcome :: :failed | :crashed | :again | :done | :ignore | :stopped

  @type job :: %{
          key: Name.key(),
          token: Starling.Lock.token(),
          child: function()
        }

  @doc "Starts the parent, which stops its child on the message `:stop`."
  @spec start_link(job()) :: pid()
  def start_link(job) do
    runner = self()

    :proc_lib.spawn_link(fn ->
      Process.flag(:trap_exit, true)
      outcome = run(runner, job)
      send(runner, {:tree, Tree.members([self()])})
      exit({:shutdown, outcome})
    end)
  end

  @doc "Returns how log lines name the job."
  @spec describe(Name.key()) :: String.t()
  def describe({:singleton, name}), do: "the singleton #{inspect(name)}"
  def describe({:shard, name, shard}), do: "shard #{shard} of #{inspect(name)}"

  @spec run(pid(), job()) :: outcome()
  defp run(runner, job) do
    claim = Name.claim(job.key, job.token)

    case start(runner, job) do
      {:ok, pid, spec} ->
        send(runner, {:started, pid})
        state = survey(%{runner: runner, job: job, pid: pid, spec: spec, tree: []})
        Name.register_default(job.key, pid)
        state = Map.put(state, :claim, Name.keep(claim))
        emit(:start, job, %{pid: pid})
        supervise(state, Process.monitor(pid))

      :ignore ->
        :ignore

      {:error, reason} ->
        emit(:stop, job, %{reason: {:failed_to_start_child, reason}})
        Logger.warning("the child of #{describe(job.key)} failed to start: #{inspect(reason)}")
        :failed
    end
  end

  @spec start(pid(), job()) :: {:ok, pid(), map()} | :ignore | {:error, term()}
  defp start(runner, job) do
    %{start: {module, function, arguments}} = spec = Supervisor.child_spec(job.child.(), [])
    send(runner, {:shutdown_ms, shutdown_ms(spec)})

    case apply(module, function, arguments) do
      {:ok, pid} when is_pid(pid) -> {:ok, pid, spec}
      {:ok, pid, _info} when is_pid(pid) -> {:ok, pid, spec}
      :ignore -> :ignore
      {:error, reason} -> {:error, reason}
      other -> {:error, {:bad_return, other}}
    end
  catch
    kind, reason -> {:error, {kind, reason, __STACKTRACE__}}
  end

  @spec shutdown_ms(map()) :: timeout()
  defp shutdown_ms(%{shutdown: :brutal_kill}), do: 0
  defp shutdown_ms(%{shutdown: :infinity}), do: :infinity
  defp shutdown_ms(%{shutdown: millis}) when is_integer(millis) and millis >= 0, do: millis

  defp shutdown_ms(%{shutdown: other}),
    do: raise(ArgumentError, "bad :shutdown #{inspect(other)}")

  defp shutdown_ms(%{type: :supervisor}), do: :infinity
  defp shutdown_ms(_worker), do: 5_000

  @spec survey(map()) :: map()
  defp survey(state) do
    case Tree.members([state.pid]) do
      [] -> state
      tree -> %{state | tree: tree}
    end
  end

  @spec supervise(map(), reference()) :: outcome()
  defp supervise(%{runner: runner, pid: pid} = state, ref) do
    receive do
      :stop ->
        send(runner, {:tree, Tree.members([pid])})
        if shutdown_ms(state.spec) == 0, do: Tree.kill([pid]), else: Process.exit(pid, :shutdown)
        receive do: ({:DOWN, ^ref, _, _, _} -> :stopped)

      # Nobody would enforce the end of the lease.
      {:EXIT, ^runner, _} ->
        Tree.kill([pid])
        :stopped

      {:EXIT, ^pid, reason} ->
        ended(state, reason)

      {:DOWN, ^ref, _, _, reason} ->
        # The monitor has come too late for the reason if the child has ended at once.
        receive do: ({:EXIT, ^pid, why} -> ended(state, why)), after: (0 -> ended(state, reason))
    after
      @survey_ms + length(state.tree) ->
        supervise(%{survey(state) | claim: Name.keep(state.claim)}, ref)
    end
  end

  @spec ended(map(), term()) :: outcome()
  defp ended(%{job: job, spec: spec} = state, reason) do
    send(state.runner, {:tree, Tree.members(state.tree)})

    if reason == :killed or :erlang.system_info(:process_count) < @max_searched_processes do
      orphans = Tree.orphans(state.pid, spec[:type] == :supervisor)
      send(state.runner, {:tree, Tree.members(orphans)})
    end

    emit(:stop, job, %{reason: reason})

    if restart?(spec[:restart], reason) do
      Logger.warning("the child of #{describe(job.key)} starts again after #{inspect(reason)}")
      if restart?(:transient, reason), do: :crashed, else: :again
    else
      Logger.info("the child of #{describe(job.key)} has ended for good: #{inspect(reason)}")
      :done
    end
  end

  @spec restart?(atom(), term()) :: boolean()
  defp restart?(:temporary, _reason), do: false
  defp restart?(:transient, {:shutdown, _}), do: false
  defp restart?(:transient, reason), do: reason not in [:normal, :shutdown]
  defp restart?(_permanent, _reason), do: true

  @doc "Emits an event of a child."
  @spec emit(:start | :stop, map(), map()) :: :ok
  def emit(event, %{key: key, token: token}, metadata) do
    shard = if tuple_size(key) == 3, do: elem(key, 2)
    metadata = Map.merge(metadata, %{name: elem(key, 1), shard: shard, token: token})
    Telemetry.emit([:child, event], metadata)
  end
end
