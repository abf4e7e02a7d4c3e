defmodule Starling.Singleton do
  @moduledoc """
  Runs a child on one node only. Put it into the supervision tree of every node:

      {Starling.Singleton, nodes: jvms, name: "billing", child: {MyApp.Billing, []}}

  The node that gets the lock `:name` starts the child. `:child` is a child specification, or a
  function that returns one for a fencing token. If the child ends, so does the singleton, and its
  supervisor restarts it.

  The lock is a lease of `:lease` milliseconds (default: 15,000) that the singleton renews. It stops
  the child when the lock is lost, or when renewals fail and a third of the lease is left. A child
  that is still starting or stopping when the lease runs out is killed. After a crash of a node,
  the next one starts the child within that time.

  A swarm without voters or a lease store grants the lock on each side of a partition. A node that
  was suspended stops its child only after it has resumed; the token protects against that.
  """

  use GenServer

  require Logger

  alias Starling.{Child, Request}

  @type child :: Supervisor.child_spec() | {module(), term()} | module()
  @type option ::
          {:nodes, Starling.nodes()}
          | {:name, String.t()}
          | {:child, child() | (Starling.Lock.token() -> child())}
          | {:lease, pos_integer()}

  # The attempt to hold the lock through one `node`. `request` is the unanswered request with the
  # time when it was sent, `deadline` the earliest end of the lease, `running` the child.
  @idle %{node: nil, request: nil, token: nil, deadline: nil, running: nil}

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
        # Refuses a wrong child now, not when this node takes over.
        if not is_function(child, 1), do: Supervisor.child_spec(child, [])
        GenServer.start_link(__MODULE__, %{settings | nodes: List.wrap(nodes)})

      _ ->
        raise ArgumentError,
              "a singleton needs :nodes, a text as :name, a :child, and a :lease of 1000 ms or more"
    end
  end

  @impl true
  @spec init(map()) :: {:ok, map()}
  def init(settings) do
    Process.flag(:trap_exit, true)
    send(self(), :tick)
    {:ok, settings |> Map.merge(@idle) |> Map.put(:problem, nil)}
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()} | {:stop, term(), map()}
  def handle_info(:tick, state) do
    Process.send_after(self(), :tick, div(state.lease, 15))
    {:noreply, tick(state)}
  end

  def handle_info({:EXIT, pid, reason}, %{running: {pid, _}} = state),
    do: {:stop, reason, %{state | running: nil}}

  def handle_info({:EXIT, pid, reason}, %{node: node} = state) when node(pid) == node,
    do: {:noreply, give_up(state, reason)}

  def handle_info(message, %{request: {id, sent}} = state) do
    case :gen_server.check_response(message, id) do
      {:reply, answer} -> answered(answer, sent, %{state | request: nil})
      {:error, {reason, _}} -> {:noreply, give_up(state, reason)}
      :no_reply -> {:noreply, state}
    end
  end

  def handle_info(_late_answer, state), do: {:noreply, state}

  # The JVM node frees the lock when this process has ended.
  @impl true
  @spec terminate(term(), map()) :: :ok
  def terminate(_reason, state), do: stop_child(state)

  @spec tick(map()) :: map()
  defp tick(%{node: nil} = state) do
    case Request.connect(state.nodes) do
      {:ok, node} -> lock(%{state | node: node})
      {:error, reason} -> report(state, reason)
    end
  end

  defp tick(%{running: nil, request: {_, sent}} = state),
    do: if(now() - sent > 2 * state.lease + 5_000, do: give_up(state, :timeout), else: state)

  defp tick(state) do
    cond do
      left(state) < state.lease / 3 -> give_up(state, :not_renewed)
      left(state) < state.lease * 0.8 and state.request == nil -> renew(state)
      true -> state
    end
  end

  @spec answered(term(), integer(), map()) :: {:noreply, map()} | {:stop, term(), map()}
  # The grant may be old when it arrives. Only a renewal tells how long the lease lasts.
  defp answered({:ok, token}, _sent, %{token: nil} = state),
    do: {:noreply, renew(%{state | token: token})}

  defp answered({:ok, remaining}, sent, state) do
    state = %{state | deadline: sent + remaining, problem: nil}

    cond do
      state.running -> {:noreply, state}
      left(state) < state.lease / 3 -> {:noreply, renew(state)}
      true -> start_child(state)
    end
  end

  defp answered({:error, {:taken, _}}, _sent, %{token: nil} = state), do: {:noreply, lock(state)}
  defp answered(error, _sent, %{running: nil} = state), do: {:noreply, give_up(state, error)}
  defp answered(_error, _sent, state), do: {:noreply, state}

  @spec lock(map()) :: map()
  defp lock(state),
    do: ask(state, {:lock, state.name, %{wait: state.lease, at_most: state.lease}})

  @spec renew(map()) :: map()
  defp renew(state), do: ask(state, {:extend, state.name, state.lease})

  @spec ask(map(), tuple()) :: map()
  defp ask(state, request) do
    sent = now()
    %{state | request: {:gen_server.send_request({:starling, state.node}, request), sent}}
  end

  # The next attempt prefers another node.
  @spec give_up(map(), term()) :: map()
  defp give_up(%{node: node} = state, reason) do
    stop_child(state)
    state = state |> ask({:unlock, state.name}) |> report(reason) |> Map.merge(@idle)
    %{state | nodes: List.delete(state.nodes, node) ++ [node]}
  end

  @spec report(map(), term()) :: map()
  defp report(%{problem: reason} = state, reason), do: state

  defp report(state, reason) do
    Logger.warning("the singleton #{inspect(state.name)} does not run here: #{inspect(reason)}")
    %{state | problem: reason}
  end

  @spec start_child(map()) :: {:noreply, map()} | {:stop, term(), map()}
  defp start_child(state) do
    watchdog = kill_new_links_after(left(state))
    child = if is_function(state.child), do: state.child.(state.token), else: state.child
    started = Child.start(child)
    send(watchdog, :started)

    case started do
      {:ok, running} -> {:noreply, %{state | running: running}}
      {:error, failure} -> {:stop, {:failed_to_start_child, failure}, state}
    end
  end

  # This process cannot renew the lease while it waits for the start of its child.
  @spec kill_new_links_after(non_neg_integer()) :: pid()
  defp kill_new_links_after(millis) do
    singleton = self()
    {:links, before} = Process.info(singleton, :links)

    spawn(fn ->
      receive do
        :started -> :ok
      after
        millis ->
          with {:links, links} <- Process.info(singleton, :links),
               do: Enum.each(links -- before, &Process.exit(&1, :kill))
      end
    end)
  end

  @spec stop_child(map()) :: :ok
  defp stop_child(%{running: nil}), do: :ok
  defp stop_child(state), do: Child.stop(state.running, left(state))

  @spec left(map()) :: non_neg_integer()
  defp left(state), do: max(state.deadline - now(), 0)

  @spec now() :: integer()
  defp now, do: System.monotonic_time(:millisecond)
end
