defmodule Starling.Client do
  @moduledoc """
  Knows which JVM nodes exist, answer and are ready. Start one in your supervision tree, before
  the children that use it, and pass its name to all functions of this package:

      children = [
        {Starling.Client, name: MyApp.Swarm, nodes: :auto},
        {Starling.Singleton, nodes: MyApp.Swarm, name: "billing", child: MyApp.Billing}
      ]

      Starling.Map.fetch(MyApp.Swarm, "sessions", "s1")

  With `nodes: :auto`, the default, it uses the JVM nodes that this node is connected to, for
  example by `libcluster`. With a list of nodes it connects to them, and prefers them. Either way it
  then learns the other members of their swarm, so it outlasts a deployment that replaces all names.
  With `config :starling, follow: false`, a client with a list uses only the nodes in it. Choose
  that if a program must act through its own node, as when subscribers read the sender of its
  publications.

  With `nodes: :auto`, a request in the client's first seven seconds waits for the first node, but
  no longer than its `:timeout` or `:wait`, or four seconds without one. Without distribution it
  fails at once.

  The client stays with one node until that leaves, becomes unready, or is silent for three seconds.
  It asks all nodes for their state twice a second, and before it switches, it waits up to two
  seconds for the next node to get the data of the previous one. It also returns to a node that
  comes earlier in the list. Requests do not pass through its process.
  """

  use GenServer

  require Logger

  alias Starling.Client.{Peer, Watcher}
  alias Starling.{Directory, Feed, Telemetry, Wire}

  @type option :: {:name, atom()} | {:nodes, :auto | node() | [node()]}

  @typedoc false
  @type t :: %{
          pid: pid(),
          table: :ets.table(),
          name: atom() | [node()],
          listed: [node()],
          started: integer()
        }

  @tick_ms 500

  # How long the first choice waits for a node that the user prefers.
  @settle_ticks 3

  # How long a caller waits for a node: as long as Erlang tries to connect.
  @wait_ticks 14

  # How long discovery may need to connect the first node. Its strategies poll every five seconds.
  @boot_ms 7_000

  # Further members are not watched until one of these is gone.
  @max_peers 16

  @doc "Returns the specification for a supervisor."
  @spec child_spec([option()]) :: Supervisor.child_spec()
  def child_spec(options),
    do: %{
      id: Keyword.get(options, :name, __MODULE__),
      start: {__MODULE__, :start_link, [options]}
    }

  @doc "Starts a client. Does not wait for a JVM node."
  @spec start_link([option()]) :: GenServer.on_start()
  def start_link(options) do
    %{name: name, nodes: nodes} = Map.new(Keyword.validate!(options, name: nil, nodes: :auto))
    listed = if nodes == :auto, do: [], else: List.wrap(nodes)

    if name == nil or not is_atom(name) or node?(name),
      do: raise(ArgumentError, "a client needs a :name such as MyApp.Swarm, got #{inspect(name)}")

    if nodes != :auto and (listed == [] or not Enum.all?(listed, &node?/1)) do
      raise ArgumentError,
            ":nodes is :auto or a list of atoms such as :\"jvm@host\", got #{inspect(nodes)}"
    end

    # So that the names of singletons and shards are known by the time they are called.
    Directory.open()
    GenServer.start_link(__MODULE__, {name, listed}, name: name)
  end

  @doc """
  Returns the JVM nodes that the client can use, the one in use first. The state is `:ready`,
  `:unready` (it has the data, but perhaps no majority), `:leaving`, `:joining` or `:silent`.
  """
  @spec nodes(Starling.nodes()) :: [{node(), :ready | :unready | :leaving | :joining | :silent}]
  def nodes(client) do
    case find(client) do
      {:ok, found} -> for route <- routes(found), do: {route.node, route.state}
      {:error, _} -> []
    end
  end

  @doc false
  @spec find(Starling.nodes()) :: {:ok, t()} | {:error, Starling.reason()}
  def find(none) when none in [nil, []], do: {:error, :noconnection}

  def find(nodes) when is_list(nodes) do
    if not Enum.all?(nodes, &is_atom/1),
      do: raise(ArgumentError, "nodes are atoms such as :\"jvm@host\", got #{inspect(nodes)}")

    {:ok, Directory.client(nodes)}
  end

  def find(name) when is_atom(name) do
    case lookup(name, :client) do
      [{:client, client}] -> {:ok, client}
      _ -> if node?(name), do: find([name]), else: {:error, {:no_client, name}}
    end
  end

  def find(other),
    do: raise(ArgumentError, "expected a client's name or nodes, got #{inspect(other)}")

  @doc false
  @spec routes(t()) :: [Peer.route()]
  def routes(client), do: for({_, routes, _} <- lookup(client.table, :routes), r <- routes, do: r)

  @doc false
  # Returns the node through which to take a lease, without waiting. It is one to `avoid` only if
  # no other is as ready. The reason is nil while the client is starting.
  @spec pick(Starling.nodes(), [node()]) :: {:ok, t(), Peer.route()} | {:error, term()}
  def pick(nodes, avoid) do
    with {:ok, client} <- find(nodes),
         [{_, routes, problem}] <- lookup(client.table, :routes) do
      staying = Enum.reject(routes, &(&1.state in [:leaving, :silent]))
      best = List.first(staying)

      case Enum.find(staying, best, &(&1.state == best.state and &1.node not in avoid)) do
        nil -> {:error, problem}
        route -> {:ok, client, route}
      end
    else
      [] -> {:error, nil}
      error -> error
    end
  end

  @doc false
  # Returns whether it is too early to say that discovery finds no node.
  @spec booting?(t()) :: boolean()
  def booting?(client),
    do: client.listed == [] and Node.alive?() and Wire.now() < client.started + @boot_ms

  @doc false
  # Dials all nodes now, and waits for one whose watcher is not among those `tried`.
  @spec await(t(), [pid()], :any | :listed, timeout()) ::
          {:ok, Peer.route()} | {:error, Starling.reason()}
  def await(client, tried, among \\ :any, timeout \\ :infinity),
    do: call(client, {:await, tried, among}, timeout)

  @doc false
  @spec feed(t(), term()) :: {:ok, pid()} | {:error, Starling.reason()}
  def feed(client, topic), do: call(client, {:feed, topic}, :infinity)

  @spec call(t(), term(), timeout()) :: term()
  defp call(client, request, timeout) do
    GenServer.call(client.pid, request, timeout)
  catch
    :exit, {:timeout, _} -> {:error, :noconnection}
    :exit, _ -> {:error, {:no_client, client.name}}
  end

  @spec lookup(:ets.table(), atom()) :: [tuple()]
  defp lookup(table, key) do
    :ets.lookup(table, key)
  rescue
    ArgumentError -> []
  end

  @spec node?(term()) :: boolean()
  defp node?(name), do: is_atom(name) and String.contains?(Atom.to_string(name), "@")

  # `swarm` is the name of the swarm in use, `:any` if each will do, and `:none` if only the listed
  # nodes can tell. `waiting` has the callers of `await/2`, `feeds` the feed of each topic.
  @doc false
  @impl true
  @spec init({atom() | [node()], [node()]}) :: {:ok, map()}
  def init({name, listed}) do
    Process.flag(:trap_exit, true)
    :net_kernel.monitor_nodes(true, node_type: :all)
    Process.send_after(self(), :tick, @tick_ms)

    table =
      if is_atom(name),
        do: :ets.new(name, [:named_table, :public, :ordered_set]),
        else: :ets.new(__MODULE__, [:public, :ordered_set])

    client = %{pid: self(), table: table, name: name, listed: listed, started: Wire.now()}
    :ets.insert(table, client: client)
    peers = for {node, i} <- Enum.with_index(Enum.uniq(listed)), do: {node, %Peer{place: i}}

    state = %{
      client: client,
      peers: Map.new(peers),
      swarm: if(listed == [], do: :any, else: :none),
      follow: listed == [] or Application.get_env(:starling, :follow) != false,
      current: nil,
      settled: false,
      tick: 0,
      waiting: [],
      feeds: %{}
    }

    {:ok, state |> meet_strangers() |> dial(&due?/2)}
  end

  @doc false
  @impl true
  @spec handle_call(term(), GenServer.from(), map()) ::
          {:reply, term(), map()} | {:noreply, map()}
  def handle_call(:client, _from, state), do: {:reply, state.client, state}

  def handle_call({:await, tried, among}, from, state) do
    state = %{state | waiting: [{from, tried, among, state.tick + @wait_ticks} | state.waiting]}
    {:noreply, state |> meet_strangers() |> dial(fn _, _ -> true end) |> publish()}
  end

  def handle_call({:feed, topic}, _from, state) do
    known = state.feeds[topic]

    feed =
      if known && Process.alive?(known), do: known, else: Feed.start_link(state.client, topic)

    {:reply, {:ok, feed}, put_in(state.feeds[topic], feed)}
  end

  @doc false
  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()}
  def handle_info(:tick, state) do
    Process.send_after(self(), :tick, @tick_ms)
    peers = Map.new(state.peers, fn {node, p} -> {node, Peer.count_replies(p, state.tick)} end)
    state = %{state | tick: state.tick + 1, peers: peers}
    {:noreply, state |> drop_silent() |> meet_strangers() |> dial(&due?/2) |> publish()}
  end

  def handle_info({:nodeup, node, _info}, state) do
    state = meet_strangers(state)
    {:noreply, dial(state, fn {name, _}, _ -> name == node end)}
  end

  def handle_info({:status, watcher, status}, state) do
    case watched_by(state, watcher) do
      nil -> {:noreply, state}
      {node, peer} -> {:noreply, state |> answered(node, peer, status) |> publish()}
    end
  end

  def handle_info({:EXIT, pid, reason}, state) do
    case watched_by(state, pid) do
      nil -> {:noreply, %{state | feeds: Map.reject(state.feeds, &(elem(&1, 1) == pid))}}
      {node, _} -> {:noreply, state |> failed(node, reason) |> publish()}
    end
  end

  def handle_info(_other, state), do: {:noreply, state}

  @doc false
  @impl true
  @spec terminate(term(), map()) :: :ok
  def terminate(_reason, state),
    do:
      Enum.each(state.peers, fn {_, peer} -> peer.watcher && Process.exit(peer.watcher, :kill) end)

  @spec watched_by(map(), pid()) :: {node(), Peer.t()} | nil
  defp watched_by(state, pid), do: Enum.find(state.peers, fn {_, peer} -> peer.watcher == pid end)

  @spec due?({node(), Peer.t()}, map()) :: boolean()
  defp due?({_node, peer}, state), do: peer.retry <= state.tick

  @spec dial(map(), ({node(), Peer.t()}, map() -> boolean())) :: map()
  defp dial(state, chosen?) do
    for {node, %{watcher: nil}} = entry <- state.peers, chosen?.(entry, state), reduce: state do
      state -> put_in(state.peers[node].watcher, Watcher.start_link(node))
    end
  end

  # Without a ready node, any connected one may be a member that the client has not heard of.
  @spec meet_strangers(map()) :: map()
  defp meet_strangers(state) do
    connected = Node.list(:connected)
    search? = state.follow and state.swarm != :none and not any?(state, [:ready])

    peers =
      Map.reject(state.peers, fn {node, peer} ->
        peer.stranger and peer.watcher == nil and not (search? and node in connected)
      end)

    strangers = for node <- connected, search?, into: %{}, do: {node, %Peer{stranger: true}}
    %{state | peers: Map.merge(strangers, peers)}
  end

  @spec answered(map(), node(), Peer.t(), Watcher.status()) :: map()
  defp answered(state, node, peer, status) do
    if peer.stranger and state.swarm not in [:any, status.swarm] do
      failed(state, node, :other_swarm)
    else
      peer = Peer.answered(peer, status, state.tick)
      state = put_in(state.peers[node], %{peer | stranger: false})
      decides? = state.current in [nil, node]
      state = if decides?, do: %{state | swarm: status.swarm}, else: state
      status.members |> Enum.reduce(state, &add_member/2) |> dial(&due?/2)
    end
  end

  @spec add_member(node(), map()) :: map()
  defp add_member(_node, %{follow: false} = state), do: state

  defp add_member(node, state) do
    cond do
      Map.has_key?(state.peers, node) ->
        put_in(state.peers[node].stranger, false)

      Enum.count(state.peers, fn {_, peer} -> !peer.stranger and !peer.place end) < @max_peers ->
        put_in(state.peers[node], %Peer{})

      true ->
        state
    end
  end

  @spec failed(map(), node(), term()) :: map()
  defp failed(state, node, reason) do
    peer = state.peers[node]
    Process.exit(peer.watcher, :kill)
    pause = if peer.stranger or peer.error != nil, do: 4, else: 1
    error = if reason == {:shutdown, :noproc}, do: :noproc, else: :noconnection
    peer = %{peer | watcher: nil, status: nil, error: error, retry: state.tick + pause}
    state = put_in(state.peers[node], peer)

    # A client that is cut off keeps all names, since it cannot tell which are gone.
    named? = Enum.any?(state.peers, fn {_, p} -> p.status && node in p.status.members end)
    gone? = peer.place == nil and not named? and any?(state, [:ready])
    if gone?, do: %{state | peers: Map.delete(state.peers, node)}, else: state
  end

  # Ends the requests that wait for a silent node, unless there is nothing better to do than wait.
  @spec drop_silent(map()) :: map()
  defp drop_silent(state) do
    for {node, peer} <- state.peers,
        Peer.state(peer, state.tick) == :silent,
        Enum.any?(state.peers, fn {_, p} -> p.status && state.tick - p.heard <= 3 end),
        reduce: state do
      state -> failed(state, node, :silent)
    end
  end

  @spec any?(map(), [Peer.state()]) :: boolean()
  defp any?(state, states),
    do: Enum.any?(state.peers, fn {_, peer} -> Peer.state(peer, state.tick) in states end)

  @spec publish(map()) :: map()
  defp publish(state) do
    if state.settled or state.tick >= @settle_ticks or not awaits_preferred?(state) do
      routes = Peer.routes(state.peers, state.current, state.tick)
      :ets.insert(state.client.table, {:routes, routes, problem(state, routes)})
      %{state | settled: true} |> switch(routes) |> answer_waiting(routes)
    else
      state
    end
  end

  @spec awaits_preferred?(map()) :: boolean()
  defp awaits_preferred?(state) do
    for({_, %{place: place} = peer} when place != nil <- state.peers, do: peer)
    |> Enum.sort_by(& &1.place)
    |> Enum.take_while(&(Peer.state(&1, state.tick) != :ready))
    |> Enum.any?(&Peer.pending?/1)
  end

  # Why no lease can be taken; nil if it is too early to say.
  @spec problem(map(), [Peer.route()]) :: atom()
  defp problem(_state, [best | _]), do: best.state

  defp problem(state, []) do
    errors = for {_, %{stranger: false, error: error}} <- state.peers, error, do: error

    cond do
      :noproc in errors -> :noproc
      errors != [] -> :noconnection
      state.tick >= @settle_ticks and not booting?(state.client) -> :noconnection
      true -> nil
    end
  end

  @spec switch(map(), [Peer.route()]) :: map()
  defp switch(%{current: from, client: %{name: name}} = state, routes) do
    to = with %{node: node} <- List.first(routes), do: node

    if to != from do
      Telemetry.emit([:client, :switch], %{client: name, from: from, to: to})
      Enum.each(state.feeds, fn {_, feed} -> send(feed, {:switched, to}) end)

      cond do
        to == nil -> Logger.warning("the client #{inspect(name)} has lost its last node, #{from}")
        state.tick <= @settle_ticks and from == nil -> :ok
        true -> Logger.info("the client #{inspect(name)} now uses #{to}")
      end
    end

    %{state | current: to}
  end

  @spec answer_waiting(map(), [Peer.route()]) :: map()
  defp answer_waiting(state, routes) do
    waiting =
      Enum.reject(state.waiting, fn {from, tried, among, until} ->
        peers =
          if among == :any, do: state.peers, else: Map.take(state.peers, state.client.listed)

        hope? = Enum.any?(peers, fn {_, peer} -> Peer.pending?(peer) end)

        cond do
          route = Enum.find(routes, &(is_map_key(peers, &1.node) and &1.watcher not in tried)) ->
            GenServer.reply(from, {:ok, route})

          hope? and state.tick < until ->
            false

          true ->
            GenServer.reply(from, {:error, problem(state, []) || :noconnection})
        end
      end)

    %{state | waiting: waiting}
  end
end
