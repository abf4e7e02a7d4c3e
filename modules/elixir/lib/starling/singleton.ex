defmodule Starling.Singleton do
  @moduledoc """
  Runs a child on one node only. Put it into the supervision tree of every node:

      {Starling.Singleton, nodes: MyApp.Swarm, name: "billing", child: MyApp.Billing}

  The node that gets the lock `:name` starts the child, which all nodes reach through `via/1`.
  `:child` is a child specification, or a function that returns one for a fencing token.

  While no child runs, a call of that name makes the node reconnect to those that it was connected
  to, in case the child runs there.

  The singleton supervises its child, and never ends because of it:

  | the child | the singleton |
  | --- | --- |
  | fails to start | logs the cause, gives the lock back, and tries again after a second |
  | ends, and its `:restart` asks for a restart | gives the lock back and asks for it again, at most once a second |
  | ends, and its `:restart` does not | keeps the lock, so that no other node starts it until the lock moves |
  | returns `:ignore` | leaves the job to the other nodes |

  The lock is a lease of `:lease` milliseconds (default: 15,000) that the singleton renews. It stops
  the child, as its `:shutdown` says, when the lock is lost, when its JVM node leaves, or when
  renewals fail and a third of the lease is left. Whatever is left of the child's tree just before
  the lease ends is killed. After a crash of a node, the next one starts the child within a lease.

  A swarm with `--quorum-size 1` grants the lock on each side of a partition. A node that
  was suspended stops its child only after it has resumed; the token protects against that.

  What the child and its descendants write to shared data is guarded, as in `Starling.Shards`.
  """

  use GenServer

  require Logger

  alias Starling.{Client, Request, Runner, Wire}

  @type child :: Supervisor.child_spec() | {module(), term()} | module()
  @type option ::
          {:nodes, Starling.nodes()}
          | {:name, String.t()}
          | {:child, child() | (Starling.Lock.token() -> child())}
          | {:lease, pos_integer()}

  @max_tick_ms 100
  @pause_ms 1_000

  # The attempt to hold the lock through one `route`. `request` is the unanswered request with the
  # time when it was sent, and `deadline` the earliest end of the lease.
  @idle %{client: nil, route: nil, request: nil, token: nil, deadline: nil, runner: nil}

  @doc "Returns the name of the child, for `GenServer.call/3` and the like. See `Starling.Name`."
  @spec via(String.t()) :: {:via, Starling.Name, Starling.Name.key()}
  def via(name) when is_binary(name), do: {:via, Starling.Name, {:singleton, name}}

  @doc "Returns the specification for a supervisor."
  @spec child_spec([option()]) :: Supervisor.child_spec()
  def child_spec(options) do
    %{
      id: {__MODULE__, Keyword.fetch!(options, :name)},
      start: {__MODULE__, :start_link, [options]},
      shutdown: :infinity
    }
  end

  @doc "Starts the singleton. Does not wait for the lock or for a JVM node."
  @spec start_link([option()]) :: GenServer.on_start()
  def start_link(options) do
    case Map.new(Keyword.validate!(options, [:nodes, :name, :child, lease: 15_000])) do
      %{nodes: nodes, name: name, child: child, lease: lease} = settings
      when nodes not in [nil, []] and is_binary(name) and is_integer(lease) and lease >= 1_000 ->
        # Refuses wrong nodes and a wrong child now, not when this node takes over.
        Client.find(nodes)
        if not is_function(child, 1), do: Supervisor.child_spec(child, [])
        GenServer.start_link(__MODULE__, settings)

      _ ->
        raise ArgumentError,
              "a singleton needs :nodes, a text as :name, a :child, and a :lease of 1000 ms or more"
    end
  end

  # The `goal` is to `:run` the child, only to `:hold` the lock, or to `:rest`. The next attempt
  # begins at `next`, and prefers other nodes than those to `avoid`.
  @doc false
  @impl true
  @spec init(map()) :: {:ok, map()}
  def init(settings) do
    Process.flag(:trap_exit, true)
    send(self(), :tick)
    state = %{goal: :run, next: Wire.now(), avoid: [], problems: []}
    {:ok, settings |> Map.merge(@idle) |> Map.merge(state)}
  end

  @doc false
  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()}
  def handle_info(:tick, state) do
    Process.send_after(self(), :tick, min(div(state.lease, 15), @max_tick_ms))
    {:noreply, advance(state)}
  end

  def handle_info({[:alias | id], answer}, %{request: {id, sent}} = state),
    do: {:noreply, answered(answer, sent, %{state | request: nil})}

  def handle_info({:EXIT, runner, reason}, %{runner: runner} = state),
    do: {:noreply, %{state | runner: nil} |> ended(reason) |> advance()}

  def handle_info({:EXIT, pid, reason}, %{route: %{node: node}} = state) when node(pid) == node,
    do: {:noreply, give_up(state, reason)}

  def handle_info(_other, state), do: {:noreply, state}

  # Renews the lease for as long as the child needs to stop.
  @doc false
  @impl true
  @spec terminate(term(), map()) :: term()
  def terminate(_reason, %{runner: nil, token: nil}), do: :ok

  # The VM may end next, and the JVM node would take that for a crash.
  def terminate(_reason, %{runner: nil} = state),
    do: Request.give_back(state.client, state.route, {:unlock, state.name})

  def terminate(reason, %{runner: runner} = state) do
    Runner.stop(runner)

    receive do
      {:EXIT, ^runner, _} -> terminate(reason, %{state | runner: nil})
      message -> terminate(reason, elem(handle_info(message, state), 1))
    end
  end

  @spec advance(map()) :: map()
  defp advance(%{route: nil} = state) do
    if state.goal == :rest or Wire.now() < state.next do
      state
    else
      case Client.pick(state.nodes, state.avoid) do
        {:ok, client, route} -> lock(%{state | client: client, route: route})
        {:error, reason} -> report(state, reason)
      end
    end
  end

  defp advance(%{token: nil, route: route, request: {_, sent}} = state) do
    cond do
      Wire.now() - sent > 2 * state.lease + 5_000 -> give_up(state, :timeout)
      not Process.alive?(route.watcher) or better?(state) -> state |> release() |> advance()
      true -> state
    end
  end

  defp advance(state) do
    left = Wire.left(state.deadline)

    cond do
      state.runner == nil and left < state.lease / 3 -> give_up(state, :not_renewed)
      leaving?(state) -> state |> release() |> renew_if_due(left)
      true -> renew_if_due(state, left)
    end
  end

  @spec better?(map()) :: boolean()
  defp better?(state) do
    case Client.pick(state.nodes, state.avoid) do
      {:ok, _client, route} -> route.watcher != state.route.watcher
      {:error, _} -> false
    end
  end

  @spec leaving?(map()) :: boolean()
  defp leaving?(%{route: %{node: node}} = state),
    do: {node, :leaving} in Client.nodes(state.nodes)

  # The grant may be old when it arrives. Only a renewal tells how long the lease lasts; until
  # then the deadline only bounds the wait for that.
  @spec answered(term(), integer(), map()) :: map()
  defp answered({:ok, token}, _sent, %{token: nil} = state),
    do: renew(%{state | token: token, deadline: Wire.now() + state.lease})

  defp answered({:ok, remaining}, sent, state) do
    state = %{state | deadline: sent + remaining, avoid: [], problems: []}

    cond do
      state.runner -> tap(state, &Runner.extend(&1.runner, times(&1)))
      state.goal != :run or Wire.left(state.deadline) < state.lease / 3 -> state
      true -> start_child(state)
    end
  end

  defp answered({:error, {:taken, _}}, _sent, %{token: nil} = state), do: lock(state)
  defp answered({:error, reason}, _sent, %{runner: nil} = state), do: give_up(state, reason)
  defp answered(_error, _sent, state), do: state

  @spec start_child(map()) :: map()
  defp start_child(%{child: child, token: token} = state) do
    child = fn -> if is_function(child), do: child.(token), else: child end
    job = %{key: {:singleton, state.name}, token: token, child: child}
    runner = Runner.start_link(job, state.client, state.route, times(state), false)
    %{state | runner: runner, next: Wire.now() + @pause_ms}
  end

  @spec times(map()) :: Runner.times()
  defp times(%{deadline: deadline, lease: lease}),
    do: {deadline - div(lease, 3), deadline - min(div(lease, 20), 500)}

  @spec ended(map(), term()) :: map()
  defp ended(state, {:shutdown, :done}), do: %{state | goal: :hold}
  defp ended(state, {:shutdown, :ignore}), do: release(%{state | goal: :rest})
  defp ended(state, {:shutdown, :failed}), do: release(%{state | next: Wire.now() + @pause_ms})

  defp ended(state, _stopped_or_to_be_restarted) do
    if Wire.left(state.deadline) <= state.lease / 3,
      do: give_up(state, :not_renewed),
      else: release(state)
  end

  @spec lock(map()) :: map()
  defp lock(state) do
    case ask(state, {:lock, state.name, %{wait: state.lease, at_most: state.lease}}) do
      %{request: nil} -> Map.merge(state, @idle)
      asked -> asked
    end
  end

  @spec renew_if_due(map(), integer()) :: map()
  defp renew_if_due(%{token: token, request: nil} = state, left)
       when token != nil and left < state.lease * 0.8,
       do: renew(state)

  defp renew_if_due(state, _left), do: state

  @spec renew(map()) :: map()
  defp renew(state), do: ask(state, {:extend, state.name, state.lease})

  @spec ask(map(), tuple()) :: map()
  defp ask(state, request) do
    sent = Wire.now()

    case Wire.post(state.route.node, request) do
      {:ok, id} -> %{state | request: {id, sent}}
      {:error, _} -> state
    end
  end

  # Once the child has ended, this is called again.
  @spec release(map()) :: map()
  defp release(%{runner: nil} = state) do
    with {id, _sent} <- state.request, do: Wire.cancel(id)
    Wire.tell(state.route.node, {:unlock, state.name})
    Map.merge(state, @idle)
  end

  defp release(state), do: tap(state, &Runner.stop(&1.runner))

  @spec give_up(map(), term()) :: map()
  defp give_up(%{route: %{node: node}} = state, reason) do
    # If this node was the last resort, all have failed: the round begins again after a pause.
    state =
      if node in state.avoid,
        do: %{state | avoid: [], next: Wire.now() + div(@pause_ms, 2)},
        else: %{state | avoid: Enum.take([node | state.avoid], 32)}

    state |> report(reason) |> release()
  end

  @spec report(map(), term()) :: map()
  defp report(state, reason) do
    if reason == nil or reason in state.problems do
      state
    else
      Logger.warning("the singleton #{inspect(state.name)} does not run here: #{inspect(reason)}")
      %{state | problems: Enum.take([reason | state.problems], 8)}
    end
  end
end
