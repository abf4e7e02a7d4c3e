defmodule Starling.Shards do
  @moduledoc """
  Spreads work over all Elixir and Java programs that take part. Put it into the supervision tree
  of every node:

      {Starling.Shards, nodes: MyApp.Swarm, name: "devices", count: 64, child: &{Poller, {&1, &2}}}

  For each shard that this process owns, it starts the child that `:child` returns for the shard
  and its fencing token. All nodes reach that child through `via/2`. A start that fails is repeated
  after a second. So is that of a child that ends, as its `:restart` says. If the children of all
  shards of this process have failed five times, the others get these shards for one to four minutes.
  If no other can take them, it takes part again at once.

  A shard moves when its child has stopped. Children are also stopped when the lease is about to
  end, even if the JVM node has gone silent. Whatever is left of a child's tree just before the
  lease ends is killed, also if its `:shutdown` allows more time. The lease is 1.7 times that of the
  JVM nodes, so a child whose shard moves has up to seven seconds by default.

  A swarm with `--quorum-size 1` has an owner on each side of a partition. A node that was
  suspended stops its children only after it has resumed; the token protects against that.

  What a child and its descendants write to shared data is guarded, so that a late write cannot
  replace a value of the next owner. Such writes go only through the JVM node of the shard.
  """

  use GenServer

  require Logger

  alias Starling.{Client, Request, Runner, Wire}
  alias Starling.Shards.Failures

  @type shard :: non_neg_integer()
  @type option ::
          {:nodes, Starling.nodes()}
          | {:name, String.t()}
          | {:count, 1..1024}
          | {:child, (shard(), Starling.Lock.token() -> Starling.Singleton.child())}

  # A tick is a twentieth of the lease. Children stop with 3 ticks left, and are killed with 1.5.
  @max_tick_ms 500
  @min_tick_ms 10
  @search_tick_ms 100
  @answer_ms 5_000

  @doc "Returns the shard of a key, as Java does."
  @spec shard_of(String.t(), pos_integer()) :: shard()
  def shard_of(key, count) when is_binary(key), do: rem(:erlang.crc32(key), count)

  @doc """
  Returns the name of the child of a shard, for `GenServer.call/3` and the like. Use `shard_of/2`
  to reach the child for a key. See `Starling.Name`.
  """
  @spec via(String.t(), shard()) :: {:via, Starling.Name, Starling.Name.key()}
  def via(name, shard) when is_binary(name) and is_integer(shard),
    do: {:via, Starling.Name, {:shard, name, shard}}

  @doc """
  Returns the JVM node that owns the shard of a key, or through which an Elixir process owns it;
  `nil` if the shard has no owner at the moment.
  """
  @spec owner(Starling.nodes(), String.t(), pos_integer(), String.t()) ::
          {:ok, node() | nil} | {:error, Starling.reason()}
  def owner(nodes, name, count, key),
    # The node itself may wait for an election first.
    do: Request.query(nodes, {:owner, name, count, key}, 15_000)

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
        # Refuses wrong nodes now.
        Client.find(nodes)
        GenServer.start_link(__MODULE__, settings)

      _ ->
        raise ArgumentError,
              "shards need :nodes, a text as :name, a :count of 1 to 1024, and as :child a function of the shard and its token"
    end
  end

  # `request` is the unanswered request with the time when it was sent, `stale` whether something
  # has changed since. `lease` is the longest one seen. `running` has a runner for each shard. The
  # next `route` is, if possible, none of the nodes to `avoid`.
  @doc false
  @impl true
  @spec init(map()) :: {:ok, map()}
  def init(settings) do
    Process.flag(:trap_exit, true)
    :net_kernel.monitor_nodes(true, node_type: :all)
    link = %{client: nil, route: nil, request: nil, stale: false, avoid: [], problems: []}
    work = %{lease: 0, running: %{}, closing: false, timer: Process.send_after(self(), :tick, 0)}
    {:ok, settings |> Map.merge(link) |> Map.merge(work)}
  end

  @doc false
  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()}
  def handle_info(:tick, state), do: {:noreply, state |> poll() |> schedule()}
  def handle_info({:starling, {:shards, _}}, state), do: {:noreply, ask(state)}
  def handle_info({:failed, pid}, state), do: {:noreply, state |> failed(pid) |> decline()}
  def handle_info({:EXIT, pid, _}, state), do: {:noreply, state |> forget(pid) |> move() |> ask()}

  def handle_info({[:alias | id], answer}, %{request: {id, sent}} = state) do
    case answer do
      {:ok, shards, millis} -> {:noreply, granted(state, shards, sent, millis)}
      refusal -> {:noreply, give_up(state, refusal)}
    end
  end

  def handle_info({:nodedown, node, _}, %{route: %{node: node}} = state),
    do: {:noreply, give_up(state, :noconnection)}

  def handle_info(_other, state), do: {:noreply, state}

  # Renews the lease for as long as the children need to stop.
  @doc false
  @impl true
  @spec terminate(term(), map()) :: term()
  def terminate(_reason, state) do
    state = %{state | closing: true} |> stop_unless(fn _, _ -> false end) |> await_runners()
    # The VM may end next, and the JVM node would take that for a crash.
    if state.route, do: Request.give_back(state.client, state.route, {:disown, state.name})
  end

  @spec await_runners(map()) :: map()
  defp await_runners(%{running: running} = state) when running == %{}, do: state

  defp await_runners(state),
    do: receive(do: (message -> message |> handle_info(state) |> elem(1) |> await_runners()))

  @spec poll(map()) :: map()
  defp poll(state) do
    case move(state) do
      %{request: {_, sent}} = state ->
        late? = Wire.now() - sent > max(state.lease, @answer_ms)
        if late?, do: give_up(state, :timeout), else: state

      state ->
        ask(state)
    end
  end

  # A lease belongs to its JVM node, so this process takes another only when nothing runs.
  @spec move(map()) :: map()
  defp move(%{running: running, closing: false} = state) when running == %{} do
    case {Client.pick(state.nodes, state.avoid), state.route} do
      {{:ok, client, %{node: node} = route}, %{node: node}} ->
        %{state | client: client, route: route}

      {{:ok, client, route}, earlier} ->
        if earlier, do: Wire.tell(earlier.node, {:disown, state.name})
        %{cancel(state) | client: client, route: route}

      {{:error, reason}, _} ->
        report(state, reason)
    end
  end

  defp move(state), do: state

  # One request at a time: it must name all that an earlier answer has started.
  @spec ask(map()) :: map()
  defp ask(%{route: nil} = state), do: state

  defp ask(%{request: nil} = state) do
    tokens = Map.new(state.running, fn {shard, runner} -> {shard, runner.token} end)
    sent = Wire.now()

    case Wire.post(state.route.node, {:own, state.name, state.count, tokens}) do
      {:ok, id} -> %{state | request: {id, sent}, stale: false}
      {:error, _} -> state
    end
  end

  defp ask(state), do: %{state | stale: true}

  @spec granted(map(), map(), integer(), non_neg_integer()) :: map()
  defp granted(before, shards, sent, millis) do
    state = %{before | request: nil, lease: max(before.lease, millis)}
    state = if shards == %{}, do: state, else: %{state | problems: [], avoid: []}
    state = if tick(state) < tick(before), do: schedule(state), else: state
    state = stop_unless(state, fn shard, runner -> shards[shard] == runner.token end)
    deadline = sent + millis
    times = {deadline - 3 * tick(state), deadline - div(3 * tick(state), 2)}
    state = Enum.reduce(shards, state, &keep(&2, &1, times))
    if state.stale, do: ask(state), else: state
  end

  @spec keep(map(), {shard(), Starling.Lock.token()}, Runner.times()) :: map()
  defp keep(%{child: child} = state, {shard, token}, {stop_at, _} = times) do
    case state.running[shard] do
      %{token: ^token, pid: pid} ->
        Runner.extend(pid, times)
        state

      stopping when stopping != nil or state.closing ->
        state

      nil ->
        if Wire.left(stop_at) < tick(state) do
          state
        else
          job = %{
            key: {:shard, state.name, shard},
            token: token,
            child: fn -> child.(shard, token) end
          }

          pid = Runner.start_link(job, state.client, state.route, times, true)
          put_in(state.running[shard], %{pid: pid, token: token, failures: Failures.none()})
        end
    end
  end

  @spec failed(map(), pid()) :: map()
  defp failed(state, pid) do
    for {shard, %{pid: ^pid}} <- state.running, reduce: state do
      state -> update_in(state.running[shard].failures, &Failures.add(&1, Wire.now()))
    end
  end

  # If all children keep failing, the cause may lie in this node. The next answer ends their terms.
  @spec decline(map()) :: map()
  defp decline(%{running: running} = state) do
    if Enum.all?(running, fn {_, runner} -> Failures.many?(runner.failures, Wire.now()) end) do
      Logger.warning(
        "all shards of #{inspect(state.name)} keep failing here; others may take them"
      )

      Wire.tell(state.route.node, {:decline, state.name})
      running = Map.new(running, fn {shard, r} -> {shard, %{r | failures: Failures.none()}} end)
      %{state | running: running}
    else
      state
    end
  end

  @spec stop_unless(map(), (shard(), map() -> boolean())) :: map()
  defp stop_unless(state, keep?) do
    for {shard, runner} <- state.running, not keep?.(shard, runner), do: Runner.stop(runner.pid)
    state
  end

  @spec forget(map(), pid()) :: map()
  defp forget(state, pid),
    do: %{state | running: Map.reject(state.running, fn {_, runner} -> runner.pid == pid end)}

  @spec cancel(map()) :: map()
  defp cancel(state) do
    with {id, _sent} <- state.request, do: Wire.cancel(id)
    %{state | request: nil}
  end

  @spec give_up(map(), term()) :: map()
  defp give_up(%{route: %{node: node}} = state, reason) do
    # If this node was the last resort, all have failed, and the round begins again.
    avoid = if node in state.avoid, do: [node], else: Enum.take([node | state.avoid], 32)
    %{state | avoid: avoid} |> stop_unless(fn _, _ -> false end) |> cancel() |> report(reason)
  end

  @spec report(map(), term()) :: map()
  defp report(state, reason) do
    # Each node may have another reason.
    if reason == nil or reason in state.problems do
      state
    else
      Logger.warning("no shards of #{inspect(state.name)} run here: #{inspect(reason)}")
      %{state | problems: Enum.take([reason | state.problems], 8)}
    end
  end

  @spec schedule(map()) :: map()
  defp schedule(state) do
    Process.cancel_timer(state.timer)
    millis = if state.route, do: tick(state), else: @search_tick_ms
    %{state | timer: Process.send_after(self(), :tick, millis)}
  end

  @spec tick(map()) :: pos_integer()
  defp tick(%{lease: 0}), do: @max_tick_ms
  defp tick(state), do: state.lease |> div(20) |> max(@min_tick_ms) |> min(@max_tick_ms)
end
