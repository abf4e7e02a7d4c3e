defmodule Starling.Request do
  @moduledoc false
  # Sends requests to the nodes of a client, in the caller's process.
  #
  # A request goes on to the next node only if it has had no effect or has none by nature. Before
  # it goes to another node than earlier ones did, that node catches up with theirs.
  #
  # The descendants of a singleton or shard prefer the node of their lease. Their writes name that
  # lease, and go to no other node, since none could guard them.

  alias Starling.Client.Peer
  alias Starling.Lock.Losses
  alias Starling.{Client, Lease, Telemetry, Wire}

  # Time for the answer to arrive, beyond what the request itself may take.
  @margin_ms 5_000

  # How long a caller waits for a node that has the data. A lone node searches for 6 s, and for
  # 10 s more if a discovered one does not answer.
  @not_ready_ms 20_000

  # Nodes and timers limit their times; this one suits all.
  @week_ms 7 * 24 * 3_600_000

  # After this time beyond its own duration, a request goes to no further node.
  @patience_ms 12_000

  # The default timeout of a write. A call without a time of its own waits as long for a first node,
  # so that an enclosing `GenServer.call` gets its answer.
  @timeout_ms 4_000

  @catch_up_ms 2_000
  @busy_pause_ms 5
  @longest_pause_ms 100
  @boot_pause_ms 20

  # The functions and requests that can replace a value. An addition to a counter cannot.
  @guarded [:put, :delete, :add, :remove, :update, :begin_update, :put_new, :take, :replace] ++
             [:transact, :begin_transaction]

  @typedoc "With `:next`, the request may go to another node. With `:final`, it never does."
  @type attempt ::
          (Client.t(), Peer.route() -> {:next, {:error, term()}} | {:final, term()} | term())

  @doc "Sends a request that changes nothing, and returns the answer as it is."
  @spec query(Starling.nodes(), term(), non_neg_integer()) :: term()
  def query(nodes, request, duration_ms \\ 0) do
    run(nodes, name(request), duration_ms, fn _client, route ->
      with {:error, {:outcome_unknown, _}} = lost <- ask(route, request, duration_ms),
           do: {:next, lost}
    end)
  end

  @doc "Same as `query/3`, for answers that are not tagged with `:ok`."
  @spec read(Starling.nodes(), term()) :: {:ok, term()} | {:error, Starling.reason()}
  def read(nodes, request) do
    case query(nodes, request) do
      {:error, _} = error -> error
      answer -> {:ok, answer}
    end
  end

  @doc "Writes shared data."
  @spec write(Starling.nodes(), tuple(), keyword()) :: :ok | {:error, Starling.reason()}
  def write(nodes, request, options) do
    options = Keyword.validate!(options, ack: :local, timeout: @timeout_ms)
    timeout = millis(:timeout, options[:timeout])

    attempt = fn _client, route ->
      Losses.report(route.node, &ask(route, &1))
      ask(route, {:ack, options[:ack], timeout, request}, timeout)
    end

    with :ok <- run(nodes, name(request), timeout, attempt, timeout) do
      if options[:ack] not in [:majority, :all] and
           name(request) not in [:count, :delete_counter],
         do: Process.put({__MODULE__, List.wrap(nodes)}, unsecured_writes(nodes) + 1)

      :ok
    end
  end

  @doc "Counts the caller's writes to a client's maps and sets that have not waited for a majority."
  @spec unsecured_writes(Starling.nodes()) :: non_neg_integer()
  def unsecured_writes(nodes), do: Process.get({__MODULE__, List.wrap(nodes)}, 0)

  @doc "Returns the value of an option as a time to wait that nodes and timers accept."
  @spec millis(atom(), term()) :: integer()
  def millis(_option, :infinity), do: @week_ms
  def millis(_option, millis) when is_integer(millis), do: min(millis, @week_ms)

  def millis(option, other),
    do: raise(ArgumentError, ":#{option} is milliseconds or :infinity, got #{inspect(other)}")

  @doc "Same as `write/3`, for requests whose last element can be the option `:ttl`."
  @spec insert(Starling.nodes(), tuple(), keyword()) :: :ok | {:error, Starling.reason()}
  def insert(nodes, request, options) do
    case Keyword.pop(options, :ttl) do
      {none, rest} when none in [nil, :infinity] -> write(nodes, request, rest)
      {ttl, rest} -> write(nodes, Tuple.insert_at(request, tuple_size(request), ttl), rest)
    end
  end

  @doc """
  Runs the function of an update or a transaction. Only its node can refuse what that function must
  not do, so the caller's `:writes`, or `:all` its requests, go to no other node meanwhile.
  """
  @spec within(Client.t(), node(), :writes | :all, (() -> result)) :: result when result: term()
  def within(client, node, which, fun) do
    key = {__MODULE__, :within, client.name}
    outer = Process.put(key, {node, which})

    try do
      fun.()
    after
      if outer, do: Process.put(key, outer), else: Process.delete(key)
    end
  end

  @doc "Same as `on_any/6` for a function of the package, which it reports to telemetry."
  @spec run(Starling.nodes(), atom(), non_neg_integer(), attempt(), timeout() | nil, [node()]) ::
          term()
  def run(nodes, name, duration_ms, attempt, limit \\ nil, only \\ []) do
    began = System.monotonic_time()

    {client, answer} =
      case Client.find(nodes) do
        {:ok, client} -> {client.name, on_any(client, duration_ms, attempt, limit, name, only)}
        error -> {nodes, error}
      end

    Telemetry.emit([:request, :stop], %{duration: System.monotonic_time() - began}, %{
      client: client,
      request: name,
      result: if(match?({:error, _}, answer), do: :error, else: :ok)
    })

    answer
  end

  @doc """
  Makes an attempt on one node after the other, until one has a final answer. `limit` is the time
  of the request, or four seconds if it has none. It bounds the wait for a client's first node.
  A node in `only` rules out all others.
  """
  @spec on_any(Client.t(), non_neg_integer(), attempt(), timeout() | nil, atom(), [node()]) ::
          term()
  def on_any(client, duration_ms, attempt, limit, name \\ nil, only \\ []) do
    now = Wire.now()
    lease = Lease.of_caller()

    call = %{
      client: client,
      lease: lease,
      only: only ++ pins(client, lease, name),
      attempt: attempt,
      began: now,
      limit: millis(:timeout, limit || @timeout_ms),
      until: now + duration_ms + @patience_ms
    }

    next(call, [], nil)
  end

  # Another client may be that of another swarm.
  @spec pins(Client.t(), Lease.t() | nil, atom()) :: [node()]
  defp pins(client, lease, name) do
    of_lease = if lease && lease.client == client.name, do: {lease.node, :writes}

    for {node, which} <- [of_lease, Process.get({__MODULE__, :within, client.name})],
        which == :all or name in @guarded,
        do: node
  end

  @spec next(map(), [pid()], {:error, term()} | nil) :: term()
  defp next(call, tried, failure) do
    case {Enum.find(routes(call), &(&1.watcher not in tried)), failure} do
      {nil, {:error, {:not_ready, _}}} ->
        Process.sleep(50)
        if Wire.now() - call.began < @not_ready_ms, do: next(call, [], failure), else: failure

      {nil, {:error, {reason, _}}} when reason != :outcome_unknown ->
        failure

      {nil, _} ->
        await_node(call, tried, failure)

      {route, _} ->
        try_on(call, route, tried, failure)
    end
  end

  @spec routes(map()) :: [Peer.route()]
  defp routes(%{lease: nil} = call), do: Client.routes(call.client)

  defp routes(%{lease: lease} = call) do
    routes = Client.routes(call.client)
    Enum.sort_by(routes, &(&1.node != lease.node or &1.state != hd(routes).state))
  end

  @spec await_node(map(), [pid()], {:error, term()} | nil) :: term()
  defp await_node(call, tried, failure) do
    in_time? = Wire.now() < call.began + call.limit

    if in_time? and Client.booting?(call.client) and Client.routes(call.client) == [] do
      Process.sleep(@boot_pause_ms)
      next(call, tried, failure)
    else
      # A short limit still leaves the time to connect.
      left = Wire.left(call.began + max(call.limit, @timeout_ms))

      case Client.await(call.client, tried, :any, if(tried == [], do: left, else: :infinity)) do
        {:ok, route} -> try_on(call, route, tried, failure)
        error -> failure || error
      end
    end
  end

  @spec try_on(map(), Peer.route(), [pid()], {:error, term()} | nil) :: term()
  defp try_on(call, route, tried, earlier) do
    if Enum.all?(call.only, &(&1 == route.node)),
      do: attempt_on(call, route, tried, earlier),
      else: next(call, [route.watcher | tried], earlier)
  end

  @spec attempt_on(map(), Peer.route(), [pid()], {:error, term()} | nil) :: term()
  defp attempt_on(call, route, tried, earlier) do
    if route.state != :joining, do: catch_up(call.client, route)

    case call.attempt.(call.client, route) |> classify() do
      {:next, failure} ->
        # A node that will have the data is worth waiting for, whatever the others have said.
        failure = if match?({:error, {:not_ready, _}}, earlier), do: earlier, else: failure

        if Wire.now() < give_up_at(call, failure),
          do: next(call, [route.watcher | tried], failure),
          else: failure

      answer ->
        used(call.client, route.node)
        answer
    end
  end

  @spec give_up_at(map(), {:error, term()}) :: integer()
  defp give_up_at(call, {:error, {:not_ready, _}}),
    do: max(call.until, call.began + @not_ready_ms)

  defp give_up_at(call, _failure), do: call.until

  @spec classify(term()) :: term()
  defp classify({:final, answer}), do: answer
  defp classify({:error, :noconnection} = unsent), do: {:next, unsent}

  defp classify({:error, {why, _}} = no) when why in [:not_ready, :unknown_request],
    do: {:next, no}

  defp classify(answer), do: answer

  @doc "Sends a request to one node. Gives up as soon as the client does."
  @spec ask(Peer.route(), term(), integer()) :: term()
  def ask(%{node: node} = route, request, duration_ms \\ 0) do
    deadline = Wire.now() + duration_ms + @margin_ms

    case name(request) in @guarded and Lease.of_caller() do
      %{node: ^node, id: lease} -> exchange(route, {:guarded, lease, request}, deadline)
      _ -> exchange(route, request, deadline)
    end
  end

  @doc """
  Gives something back to the node of a lease, whose connection may have another watcher by now.
  That node first gets what the client has written elsewhere, since the next holder gets what it has.
  """
  @spec give_back(Client.t(), Peer.route(), term(), non_neg_integer()) :: term()
  def give_back(client, route, request, duration_ms \\ 0) do
    route = refresh(client, route)
    catch_up(client, route)

    with {:error, :noconnection} = unsent <- ask(route, request, duration_ms) do
      # The client may have stopped, or have given up a node that is only slow.
      Wire.tell(route.node, request)
      unsent
    end
  end

  @doc "Returns the client's present route to the same node, if it has one."
  @spec refresh(Client.t(), Peer.route()) :: Peer.route()
  def refresh(client, route),
    do: Enum.find(Client.routes(client), route, &(&1.node == route.node))

  # One reference is both monitor and alias, so that `receive` skips all older messages.
  # A request that has waited for room still gets its whole time for the answer.
  @spec exchange(Peer.route(), term(), integer(), non_neg_integer()) :: term()
  defp exchange(route, request, deadline, waited_ms \\ 0) do
    id = :erlang.monitor(:process, route.watcher, alias: :reply_demonitor)

    case Process.alive?(route.watcher) && post(route, id, request) do
      :ok ->
        receive do
          {[:alias | ^id], answer} ->
            Peer.replied(route)
            answer

          {:DOWN, ^id, _, _, _} ->
            unanswered(route, id, "it is gone or silent")
        after
          Wire.left(deadline + waited_ms) -> unanswered(route, id, "timeout")
        end

      unsent ->
        Process.demonitor(id, [:flush])

        if unsent == {:error, :busy} and Wire.now() < deadline do
          began = Wire.now()
          Process.sleep(min(@busy_pause_ms + div(waited_ms, 4), @longest_pause_ms))
          exchange(route, request, deadline, waited_ms + Wire.now() - began)
        else
          {:error, :noconnection}
        end
    end
  end

  # Couriers would pile up behind a silent node, one for each caller.
  @spec post(Peer.route(), reference(), term()) :: :ok | {:error, :noconnection | :busy}
  defp post(%{state: :silent} = route, id, request), do: Wire.offer(route.node, id, request)
  defp post(route, id, request), do: Wire.post(route.node, id, request, route.backlog)

  @spec unanswered(Peer.route(), reference(), String.t()) :: term()
  defp unanswered(route, id, why) do
    Process.demonitor(id, [:flush])

    receive do
      {[:alias | ^id], answer} -> answer
    after
      0 -> {:error, {:outcome_unknown, "no answer from #{route.node}: #{why}"}}
    end
  end

  @doc "Notes that later requests must see what this node has now."
  @spec used(Client.t(), node()) :: term()
  def used(client, node),
    do: on_table(fn -> :ets.insert(client.table, {{:used, node}, make_ref()}) end)

  @doc """
  Waits until a node has the data of those that the client has used before. That takes a moment
  unless they cannot reach each other; then, and for nodes that are gone, it gives up.
  """
  @spec catch_up(Client.t(), Peer.route()) :: :ok
  def catch_up(client, to) do
    for {{:used, node}, _} = row when node != to.node <-
          on_table(fn -> :ets.match_object(client.table, {{:used, :_}, :_}) end) do
      deadline = Wire.now() + @catch_up_ms

      with %{} = from <- Enum.find(Client.routes(client), &(&1.node == node)),
           %{} = version <- exchange(from, :data_version, deadline),
           do: await_version(to, version, deadline)

      used(client, to.node)
      # Keeps the note of a request that was answered meanwhile.
      on_table(fn -> :ets.delete_object(client.table, row) end)
    end

    :ok
  end

  @spec await_version(Peer.route(), map(), integer()) :: term()
  defp await_version(route, version, deadline) do
    if exchange(route, {:has_version, version}, deadline) == false and Wire.now() < deadline do
      Process.sleep(10)
      await_version(route, version, deadline)
    end
  end

  # The table ends with its client.
  @spec on_table(function()) :: term()
  defp on_table(fun) do
    fun.()
  rescue
    ArgumentError -> []
  end

  @spec name(term()) :: atom()
  defp name({:ack, _level, _millis, write}), do: name(write)
  defp name(request) when is_tuple(request), do: elem(request, 0)
  defp name(request), do: request
end
