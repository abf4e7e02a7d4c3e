defmodule Starling.Shards do
  @moduledoc """
  Spreads work over all Elixir and Java programs that take part. Put it into the supervision tree
  of every node:

      {Starling.Shards, nodes: jvms, name: "devices", count: 64, child: &{Poller, {&1, &2}}}

  For each shard that this process owns, it starts the child that `:child` returns for the shard
  and its fencing token. A child that ends is restarted after a second, as its `:restart` says.

  A shard moves when its child has stopped. Children are also stopped when the lease is about to
  end, even if the JVM node has gone silent, and are killed just before it does. The lease is 1.7
  times that of the JVM nodes.

  A swarm without voters or a lease store has an owner on each side of a partition. A node that was
  suspended stops its children only after it has resumed; the token protects against that.
  """

  use GenServer

  require Logger

  alias Starling.{Request, ShardRunner}

  @type shard :: non_neg_integer()
  @type option ::
          {:nodes, Starling.nodes()}
          | {:name, String.t()}
          | {:count, 1..1024}
          | {:child, (shard(), Starling.Lock.token() -> Starling.Singleton.child())}

  # A tick is a twentieth of the lease. Children stop with 3 ticks left, and are killed with 1.5.
  @max_tick_ms 500
  @min_tick_ms 10
  @answer_ms 5_000

  @doc "Returns the shard of a key, as Java does."
  @spec shard_of(String.t(), pos_integer()) :: shard()
  def shard_of(key, count) when is_binary(key), do: rem(:erlang.crc32(key), count)

  @doc """
  Returns the JVM node that owns the shard of a key, or through which an Elixir process owns it;
  `nil` if the shard has no owner at the moment.
  """
  @spec owner(Starling.nodes(), String.t(), pos_integer(), String.t()) ::
          {:ok, node() | nil} | {:error, Starling.reason()}
  def owner(nodes, name, count, key),
    # The node itself may wait for an election first.
    do: Request.call(nodes, {:owner, name, count, key}, 15_000)

  @doc "Returns the specification for a supervisor."
  @spec child_spec([option()]) :: Supervisor.child_spec()
  def child_spec(options) do
    %{
      id: {__MODULE__, Keyword.fetch!(options, :name)},
      start: {__MODULE__, :start_link, [options]},
      shutdown: :infinity
    }
  end

  @doc "Takes part in a group. Does not wait for shards or for a JVM node."
  @spec start_link([option()]) :: GenServer.on_start()
  def start_link(options) do
    case Map.new(Keyword.validate!(options, [:nodes, :name, :count, :child])) do
      %{nodes: nodes, name: name, count: count, child: child} = settings
      when nodes not in [nil, []] and is_binary(name) and count in 1..1024 and
             is_function(child, 2) ->
        GenServer.start_link(__MODULE__, %{settings | nodes: List.wrap(nodes)})

      _ ->
        raise ArgumentError,
              "shards need :nodes, a text as :name, a :count of 1 to 1024, and as :child a function of the shard and its token"
    end
  end

  # `request` is the unanswered request with the time when it was sent, `stale` whether something
  # has changed since. `lease` is the longest one seen. `running` has a runner for each shard.
  @impl true
  @spec init(map()) :: {:ok, map()}
  def init(settings) do
    Process.flag(:trap_exit, true)
    state = %{node: nil, request: nil, stale: false, lease: 0, running: %{}, problems: []}
    {:ok, settings |> Map.merge(state) |> Map.put(:timer, Process.send_after(self(), :tick, 0))}
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()}
  def handle_info(:tick, state), do: {:noreply, state |> schedule() |> enforce() |> poll()}
  def handle_info({:starling, {:shards, _}}, state), do: {:noreply, ask(state)}
  def handle_info({:EXIT, pid, _}, state), do: {:noreply, state |> forget(pid) |> ask()}

  def handle_info(message, %{request: {id, sent}} = state) do
    case :gen_server.check_response(message, id) do
      {:reply, {:ok, shards, millis}} -> {:noreply, granted(state, shards, sent, millis)}
      {:reply, refusal} -> {:noreply, give_up(state, refusal)}
      {:error, {reason, _}} -> {:noreply, give_up(state, reason)}
      :no_reply -> {:noreply, state}
    end
  end

  def handle_info(_late_answer, state), do: {:noreply, state}

  @impl true
  @spec terminate(term(), map()) :: :ok
  def terminate(_reason, state) do
    state |> stop_unless(fn _, _ -> false end) |> await_runners()
    if state.node, do: :gen_server.send_request({:starling, state.node}, {:disown, state.name})
    :ok
  end

  @spec await_runners(map()) :: :ok
  defp await_runners(%{running: running}) when running == %{}, do: :ok

  defp await_runners(state) do
    receive do
      {:EXIT, pid, _} -> state |> enforce() |> forget(pid) |> await_runners()
    after
      tick(state) -> state |> enforce() |> await_runners()
    end
  end

  # Connecting can block, so it waits until nothing runs.
  @spec poll(map()) :: map()
  defp poll(%{node: nil, running: running} = state) when running == %{} do
    case Request.connect(state.nodes) do
      {:ok, node} -> ask(%{state | node: node})
      {:error, reason} -> report(state, reason)
    end
  end

  defp poll(%{request: {_, sent}} = state),
    do: if(now() - sent > max(state.lease, @answer_ms), do: give_up(state, :timeout), else: state)

  defp poll(state), do: ask(state)

  # One request at a time: it must name all that an earlier answer has started.
  @spec ask(map()) :: map()
  defp ask(%{node: nil} = state), do: state

  defp ask(%{request: nil} = state) do
    tokens = Map.new(state.running, fn {shard, runner} -> {shard, runner.token} end)
    sent = now()

    id =
      :gen_server.send_request({:starling, state.node}, {:own, state.name, state.count, tokens})

    %{state | request: {id, sent}, stale: false}
  end

  defp ask(state), do: %{state | stale: true}

  @spec granted(map(), map(), integer(), non_neg_integer()) :: map()
  defp granted(before, shards, sent, millis) do
    state = %{before | request: nil, problems: [], lease: max(before.lease, millis)}
    state = if tick(state) < tick(before), do: schedule(state), else: state
    state = stop_unless(state, fn shard, runner -> shards[shard] == runner.token end)
    state = Enum.reduce(shards, state, &keep(&2, &1, sent + millis))
    if state.stale, do: ask(state), else: state
  end

  @spec keep(map(), {shard(), Starling.Lock.token()}, integer()) :: map()
  defp keep(state, {shard, token}, deadline) do
    cond do
      match?(%{token: ^token}, state.running[shard]) ->
        put_in(state.running[shard].deadline, deadline)

      Map.has_key?(state.running, shard) or deadline - now() < 4 * tick(state) ->
        state

      true ->
        child = state.child
        what = "shard #{shard} of #{inspect(state.name)}"
        pid = ShardRunner.start_link(what, fn -> child.(shard, token) end)
        put_in(state.running[shard], %{pid: pid, token: token, deadline: deadline, stops: false})
    end
  end

  @spec enforce(map()) :: map()
  defp enforce(state) do
    for {_, runner} <- state.running,
        runner.deadline - now() < 1.5 * tick(state),
        do: ShardRunner.kill(runner.pid)

    stop_unless(state, fn _, runner -> runner.deadline - now() >= 3 * tick(state) end)
  end

  @spec stop_unless(map(), (shard(), map() -> boolean())) :: map()
  defp stop_unless(state, keep?) do
    for {shard, runner} <- state.running,
        not runner.stops and not keep?.(shard, runner),
        reduce: state do
      state ->
        ShardRunner.stop(runner.pid)
        put_in(state.running[shard].stops, true)
    end
  end

  @spec forget(map(), pid()) :: map()
  defp forget(state, pid),
    do: %{state | running: Map.reject(state.running, fn {_, runner} -> runner.pid == pid end)}

  # The next attempt prefers another node. This one frees the shards when their lease has ended.
  @spec give_up(map(), term()) :: map()
  defp give_up(%{node: node} = state, reason) do
    state = state |> stop_unless(fn _, _ -> false end) |> report(reason)
    %{state | node: nil, request: nil, nodes: List.delete(state.nodes, node) ++ [node]}
  end

  @spec report(map(), term()) :: map()
  defp report(state, reason) do
    # Each node may have another reason.
    unless reason in state.problems,
      do: Logger.warning("no shards of #{inspect(state.name)} run here: #{inspect(reason)}")

    %{state | problems: Enum.take(Enum.uniq([reason | state.problems]), 8)}
  end

  @spec schedule(map()) :: map()
  defp schedule(state) do
    Process.cancel_timer(state.timer)
    %{state | timer: Process.send_after(self(), :tick, tick(state))}
  end

  @spec tick(map()) :: pos_integer()
  defp tick(%{lease: 0}), do: @max_tick_ms
  defp tick(state), do: state.lease |> div(20) |> max(@min_tick_ms) |> min(@max_tick_ms)

  @spec now() :: integer()
  defp now, do: System.monotonic_time(:millisecond)
end
