defmodule Starling.Directory do
  @moduledoc false
  # Keeps a client for each list of nodes that a program passes in place of a client's name, and
  # dials lost nodes for `Starling.Name`.

  use GenServer

  alias Starling.Wire

  # Beyond that, the client that was unused for the longest time ends.
  @max_clients 256

  # The directory may restart during a request.
  @attempts 3

  @max_lost 32
  @search_pause_ms 2_000

  @doc "Starts the directory; see `Starling.Application`."
  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Waits until it runs, and returns whether this is the first use of the package."
  @spec open() :: boolean()
  def open do
    Starling.Application.ensure_started()
    first? = :persistent_term.get(__MODULE__, :unused) == :unused
    if first?, do: :persistent_term.put(__MODULE__, :used)
    first?
  end

  @doc "Returns the client for a list of nodes."
  @spec client([node()]) :: Starling.Client.t()
  def client(nodes), do: known(nodes) || request(nodes, @attempts)

  @doc "Dials the nodes that were connected, since one of them may have a name that is missing."
  @spec search() :: term()
  def search, do: send({__MODULE__, node()}, :search)

  @impl true
  @spec init(nil) :: {:ok, map()}
  def init(nil) do
    Process.flag(:trap_exit, true)
    :net_kernel.monitor_nodes(true)
    :ets.new(__MODULE__, [:named_table, :public, write_concurrency: true])
    {:ok, %{lost: [], next_search: Wire.now()}}
  end

  @impl true
  @spec handle_call(term(), GenServer.from(), map()) :: {:reply, term(), map()}
  def handle_call({:client, nodes}, _from, state),
    do: {:reply, known(nodes) || start_client(nodes), state}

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

  @spec known([node()]) :: Starling.Client.t() | nil
  defp known(nodes) do
    client = :ets.lookup_element(__MODULE__, nodes, 2)
    :ets.update_element(__MODULE__, nodes, {3, System.monotonic_time()})
    if Process.alive?(client.pid), do: client
  rescue
    ArgumentError -> nil
  end

  @spec request([node()], pos_integer()) :: Starling.Client.t()
  defp request(nodes, attempts) do
    open()
    GenServer.call(__MODULE__, {:client, nodes}, :infinity)
  catch
    :exit, _ when attempts > 1 -> request(nodes, attempts - 1)
  end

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
