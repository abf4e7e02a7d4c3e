defmodule Starling.Feed do
  @moduledoc false
  # The one subscription of a client to a topic, which it passes on to all local subscribers.
  #
  # Each attempt has a process of its own, the relay. Ending it unsubscribes, even from a silent
  # node, and keeps out what that node sends when it wakes up.
  #
  # Messages belong to the node that they were sent to. So their feed uses only the nodes that the
  # user has listed, and stays with a single one for as long as its connection lasts.

  use GenServer

  require Logger

  alias Starling.{Client, Request, Telemetry}

  @retry_ms 1_000

  # A node waits that long for a silent member to confirm the subscription to a topic.
  @announce_ms 5_000

  @doc "Starts the feed, which ends when its last subscriber has."
  @spec start_link(Client.t(), term()) :: pid()
  def start_link(client, topic) do
    {:ok, pid} = GenServer.start_link(__MODULE__, {client, topic})
    pid
  end

  @doc "Sends the events to the caller. With `gap?`, they begin with a notice of lost ones."
  @spec attach(pid(), boolean()) :: :ok | :ended | {:error, String.t()}
  def attach(feed, gap?) do
    GenServer.call(feed, {:attach, gap?}, :infinity)
  catch
    :exit, _ -> :ended
  end

  @doc "Returns the event that tells of an unknown number of lost ones."
  @spec missed(term()) :: {:starling, tuple()}
  def missed({:via, topic}), do: missed(topic)
  def missed({:data, _name, _prefix}), do: missed(:data)
  def missed(topic) when is_atom(topic), do: {:starling, {:missed, :unknown}}
  def missed(topic), do: {:starling, {:missed, topic, :unknown}}

  # `subscribers` says for each process whether it has a gap. `waiting` has the callers until the
  # first attempt is over, `node` is nil unless events flow, and `members` are those of a tag watch.
  @impl true
  @spec init({Client.t(), term()}) :: {:ok, map()}
  def init({client, topic}) do
    Process.flag(:trap_exit, true)
    state = %{client: client, topic: topic, subscribers: %{}, waiting: [], first: true}
    {:ok, Map.merge(state, %{relay: nil, node: nil, members: nil, problem: nil})}
  end

  @impl true
  @spec handle_call(term(), GenServer.from(), map()) ::
          {:reply, term(), map()} | {:noreply, map()}
  def handle_call({:attach, gap?}, {pid, _} = from, state) do
    cond do
      state.first ->
        {:noreply, %{state | waiting: [from | state.waiting]} |> add(pid, gap?) |> connect()}

      state.node ->
        if gap?, do: send(pid, missed(state.topic))
        if state.members, do: send(pid, first_update(state))
        {:reply, :ok, add(state, pid, false)}

      is_binary(state.problem) ->
        {:reply, {:error, state.problem}, state}

      true ->
        {:reply, :ok, add(state, pid, true)}
    end
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()} | {:stop, :normal, map()}
  def handle_info({:event, relay, event}, %{relay: relay} = state) do
    Enum.each(state.subscribers, fn {pid, _} -> send(pid, event) end)

    case event do
      {:starling, {:tags, _, %{members: members}}} -> {:noreply, %{state | members: members}}
      _ -> {:noreply, state}
    end
  end

  def handle_info({:subscribed, relay, node}, %{relay: relay} = state) do
    for {pid, true} <- state.subscribers, do: send(pid, missed(state.topic))
    {:noreply, %{state | node: node, problem: nil} |> set_gaps(false) |> answer(:ok)}
  end

  def handle_info({:EXIT, relay, {:shutdown, {:error, reason}}}, %{relay: relay} = state) do
    state = report(%{state | relay: nil}, reason)

    if state.first and is_binary(reason) do
      {:stop, :normal, answer(state, {:error, reason})}
    else
      Process.send_after(self(), :retry, @retry_ms)
      {:noreply, state |> set_gaps(true) |> answer(:ok)}
    end
  end

  def handle_info({:EXIT, relay, _lost}, %{relay: relay} = state), do: {:noreply, move(state)}

  def handle_info({:switched, to}, %{node: node} = state) when node not in [nil, to] do
    stay? = bound?(state.client, state.topic) and to not in state.client.listed
    {:noreply, if(stay?, do: state, else: move(state))}
  end

  def handle_info({:switched, _to}, state), do: {:noreply, connect(state)}
  def handle_info(:retry, state), do: {:noreply, connect(state)}

  def handle_info({:DOWN, _, _, pid, _}, state) do
    state = %{state | subscribers: Map.delete(state.subscribers, pid)}
    if state.subscribers == %{}, do: {:stop, :normal, state}, else: {:noreply, state}
  end

  def handle_info(_of_an_earlier_relay, state), do: {:noreply, state}

  @impl true
  @spec terminate(term(), map()) :: term()
  def terminate(_reason, state), do: state.relay && Process.exit(state.relay, :kill)

  @spec add(map(), pid(), boolean()) :: map()
  defp add(state, pid, gap?) do
    Process.monitor(pid)
    put_in(state.subscribers[pid], gap?)
  end

  @spec set_gaps(map(), boolean()) :: map()
  defp set_gaps(state, gap?),
    do: %{state | subscribers: Map.new(state.subscribers, fn {pid, _} -> {pid, gap?} end)}

  @spec answer(map(), term()) :: map()
  defp answer(state, answer) do
    Enum.each(state.waiting, &GenServer.reply(&1, answer))
    %{state | waiting: [], first: false}
  end

  @spec first_update(map()) :: tuple()
  defp first_update(%{topic: {:tags, filter}, members: members}),
    do:
      {:starling, {:tags, filter, %{members: members, added: members, removed: [], changed: []}}}

  @spec move(map()) :: map()
  defp move(state) do
    Process.exit(state.relay, :kill)
    Telemetry.emit([:subscription, :lost], %{client: state.client.name, topic: state.topic})
    %{state | relay: nil, node: nil, members: nil} |> set_gaps(true) |> connect()
  end

  # The client itself reports that there is no node.
  @spec report(map(), term()) :: map()
  defp report(state, reason) do
    refused? = is_binary(reason) or match?({:unknown_request, _}, reason)
    reason = if match?({:unknown_request, _}, reason), do: :unknown_request, else: reason

    if refused? and reason != state.problem do
      metadata = %{client: state.client.name, topic: state.topic, reason: reason}
      Telemetry.emit([:subscription, :refused], metadata)
      Logger.warning("the subscription to #{inspect(state.topic)} is refused: #{reason}")

      if not state.first,
        do: for({pid, _} <- state.subscribers, do: send(pid, missed(state.topic)))
    end

    if not refused? and state.problem == nil and bound?(state.client, state.topic) do
      Logger.warning(
        "the subscription to :messages waits for one of #{inspect(state.client.listed)}; " <>
          "for those of any node, use a client with nodes: :auto"
      )
    end

    %{state | problem: reason}
  end

  @spec connect(map()) :: map()
  defp connect(%{relay: nil, client: client, topic: topic} = state) do
    feed = self()
    %{state | relay: spawn_link(fn -> subscribe(feed, client, topic) end)}
  end

  defp connect(state), do: state

  @spec subscribe(pid(), Client.t(), term()) :: no_return()
  defp subscribe(feed, client, topic) do
    first = Enum.take(Client.routes(client), 1)

    # A subscription can begin without a node, so it does not wait for the client's first one.
    answer =
      if bound?(client, topic),
        do: on_listed(client, topic, []),
        else: Request.on_any(client, @announce_ms, fn _, route -> ask(route, topic) end, 0)

    case answer do
      {:ok, route} ->
        monitor(route, bound?(client, topic) and client.listed == [route.node])
        send(feed, {:subscribed, self(), route.node})
        # The feed has ignored a switch that came before the answer.
        now = Enum.take(Client.routes(client), 1)
        for %{node: to} <- now, now != first, do: send(feed, {:switched, to})
        relay(feed)

      error ->
        exit({:shutdown, error})
    end
  end

  @spec bound?(Client.t(), term()) :: boolean()
  defp bound?(client, {:via, topic}), do: bound?(client, topic)
  defp bound?(client, topic), do: topic == :messages and client.listed != []

  @spec on_listed(Client.t(), term(), [pid()]) :: term()
  defp on_listed(client, topic, tried) do
    with {:ok, route} <- Client.await(client, tried, :listed),
         {:error, :noconnection} <- ask(route, topic),
         do: on_listed(client, topic, [route.watcher | tried])
  end

  @spec ask(Client.Peer.route(), term()) :: term()
  defp ask(route, topic) do
    with :ok <- Request.ask(route, {:subscribe, topic, self()}, @announce_ms), do: {:ok, route}
  end

  # A watcher also ends when its node is only silent.
  @spec monitor(Client.Peer.route(), boolean()) :: term()
  defp monitor(route, false = _only_node?), do: Process.monitor(route.watcher)

  defp monitor(route, true) do
    Process.monitor({:starling, route.node})
    # Or that monitor may belong to a later connection than the subscription.
    if not Process.alive?(route.watcher), do: exit(:shutdown)
  end

  @spec relay(pid()) :: no_return()
  defp relay(feed) do
    receive do
      {:starling, _} = event -> send(feed, {:event, self(), event})
      {:DOWN, _, _, _, _} -> exit(:shutdown)
    end

    relay(feed)
  end
end
