defmodule Starling.Directory do
  @moduledoc false
  # Keeps a client for each list of nodes that a program passes in place of a client's name, and
  # the scope of `Starling.Name`.
  #
  # It starts with its first use, so the package also works in a script that starts no application.

  use GenServer

  # Beyond that, the client that was unused for the longest time ends.
  @max_clients 256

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

  @impl true
  @spec init(nil) :: {:ok, nil}
  def init(nil) do
    # Or it would end with the application of its first caller.
    Process.group_leader(self(), Process.whereis(:user) || Process.whereis(:init))
    Process.flag(:trap_exit, true)
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    start_scope()
    {:ok, nil}
  end

  @impl true
  @spec handle_call(term(), GenServer.from(), nil) :: {:reply, term(), nil}
  def handle_call(:sync, _from, nil), do: {:reply, start_scope(), nil}

  def handle_call({:client, nodes}, _from, nil) do
    known = for {_, client, _} <- :ets.lookup(__MODULE__, nodes), do: client
    {:reply, Enum.find(known, &Process.alive?(&1.pid)) || start_client(nodes), nil}
  end

  @impl true
  @spec handle_info(term(), nil) :: {:noreply, nil}
  def handle_info(_exit_of_a_client, nil), do: {:noreply, nil}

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
