defmodule Starling.Directory do
  @moduledoc false
  # Keeps a client for each list of nodes that a program passes in place of a client's name, and
  # the scope of `Starling.Name`.
  #
  # It starts with its first use, so the package also works in a script that starts no application.

  use GenServer

  alias Starling.Wire

  # Beyond that, the client that was unused for the longest time ends.
  @max_clients 256

  @max_lost 32
  @search_pause_ms 2_000

  @doc "Returns whether this call has started it."
  @spec ensure_started() :: boolean()
  def ensure_started do
    started? =
      Process.whereis(__MODULE__) == nil and
        match?({:ok, _}, GenServer.start(__MODULE__, nil, name: __MODULE__))

    # Another caller may still be starting it.
    if Process.whereis(Starling.Name) == nil, do: GenServer.call(__MODULE__, :sync, :infinity)
    started?
  end

  @doc "Returns the client for a list of nodes."
  @spec client([node()]) :: Starling.Client.t()
  def client(nodes) do
    with true <- :ets.whereis(__MODULE__) != :undefined,
         [{_, client, _}] <- :ets.lookup(__MODULE__, nodes),
         true <- Process.alive?(client.pid) do
      :ets.update_element(__MODULE__, nodes, {3, System.monotonic_time()})
      client
    else
      _ ->
        ensure_started()
        GenServer.call(__MODULE__, {:client, nodes}, :infinity)
    end
  end

  @doc "Dials the nodes that were connected, since one of them may have a name that is missing."
  @spec search() :: term()
  def search, do: send({__MODULE__, node()}, :search)

  @impl true
  @spec init(nil) :: {:ok, map()}
  def init(nil) do
    # Or it would end with the application of its first caller.
    Process.group_leader(self(), Process.whereis(:user) || Process.whereis(:init))
    Process.flag(:trap_exit, true)
    :net_kernel.monitor_nodes(true)
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    start_scope()
    {:ok, %{lost: [], next_search: Wire.now()}}
  end

  @impl true
  @spec handle_call(term(), GenServer.from(), map()) :: {:reply, term(), map()}
  def handle_call(:sync, _from, state), do: {:reply, start_scope(), state}

  def handle_call({:client, nodes}, _from, state) do
    known = for {_, client, _} <- :ets.lookup(__MODULE__, nodes), do: client
    {:reply, Enum.find(known, &Process.alive?(&1.pid)) || start_client(nodes), state}
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()}
  def handle_info({:nodedown, node}, state),
    do: {:noreply, %{state | lost: Enum.take([node | state.lost], @max_lost)}}

  def handle_info({:nodeup, node}, state),
    do: {:noreply, %{state | lost: List.delete(state.lost, node)}}

  def handle_info(:search, state) do
    if Wire.now() < state.next_search do
      {:noreply, state}
    else
      # A message connects in the background, unless automatic connections are turned off.
      for node <- state.lost, do: :erlang.send({__MODULE__, node}, :hello, [:nosuspend])
      {:noreply, %{state | next_search: Wire.now() + @search_pause_ms}}
    end
  end

  def handle_info(_other, state), do: {:noreply, state}

  @spec start_scope() :: term()
  defp start_scope, do: :pg.start(Starling.Name)

  @spec start_client([node()]) :: Starling.Client.t()
  defp start_client(nodes) do
    if :ets.info(__MODULE__, :size) >= @max_clients do
      {unused, client, _} = __MODULE__ |> :ets.tab2list() |> Enum.min_by(&elem(&1, 2))
      :ets.delete(__MODULE__, unused)
      Process.exit(client.pid, :shutdown)
    end

    {:ok, pid} = GenServer.start_link(Starling.Client, {nodes, nodes})
    client = GenServer.call(pid, :client, :infinity)
    :ets.insert(__MODULE__, {nodes, client, System.monotonic_time()})
    client
  end
end
