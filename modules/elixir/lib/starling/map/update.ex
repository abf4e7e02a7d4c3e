defmodule Starling.Map.Update do
  @moduledoc false
  # The atomic calls of `Starling.Map`. An update takes two requests, a transaction one more than
  # it has runs, and each other call one.
  #
  # Only the leader writes, so the caller need not watch a lease. A call may move to another node
  # until its function runs, or until it may have written. From then on only a transaction does,
  # whose function has named the lock of another node as an owner.

  alias Starling.Client.Peer
  alias Starling.Lock.Losses
  alias Starling.{Client, Lock, Request, Wire}

  @default_wait_ms 30_000

  # The node itself may wait for an election first, and overrun the wait by a second.
  @election_ms 11_000

  # How long a commit waits for a majority.
  @secure_ms 60_000

  # The pauses before a full node is asked again double, or the questions would keep it busy.
  @first_pause_ms 50
  @max_pause_ms 2_000

  @typedoc "Gets `{:ok, old}` or `:error`, and returns the new value."
  @type change :: ({:ok, term()} | :error -> term())

  @spec run(Starling.nodes(), String.t(), String.t(), change(), keyword()) ::
          {:ok, term()} | {:error, Starling.reason()}
  def run(nodes, name, key, change, given),
    do: perform(nodes, :update, %{name: name, key: key, change: change}, given, &attempt/3)

  @spec transact(Starling.nodes(), [Starling.Map.place()], function(), keyword()) ::
          {:ok, term()} | {:error, Starling.reason()}
  def transact(nodes, keys, fun, given),
    do: perform(nodes, :transact, %{keys: keys, fun: fun}, given, &attempt_transaction/3)

  @doc "Makes a call without a function. The options become the last element of its request."
  @spec call(Starling.nodes(), tuple(), keyword()) :: term()
  def call(nodes, request, given),
    do: perform(nodes, elem(request, 0), %{request: request}, given, &attempt_call/3)

  @spec perform(Starling.nodes(), atom(), map(), keyword(), function()) :: term()
  defp perform(nodes, kind, call, given, attempt) do
    defaults = [:ttl, :owned_by, ack: :local, timeout: 4_000, wait: @default_wait_ms]
    options = Map.new(Keyword.validate!(given, defaults))
    wait = Request.millis(:wait, options.wait)
    options = %{options | timeout: Request.millis(:timeout, options.timeout)}
    {options, only} = with_owner(options)

    call =
      Map.merge(call, %{
        options: Map.reject(options, &(&1 == {:ttl, nil})),
        until: if(options.wait == :infinity, do: :infinity, else: Wire.now() + options.wait)
      })

    limit = given[:wait] || given[:timeout]
    Request.run(nodes, kind, wait, &attempt.(&1, &2, call), limit, only)
  end

  # Only the node that has granted a lease knows it.
  @spec with_owner(map()) :: {map(), [node()]}
  defp with_owner(%{owned_by: %Lock{} = lock} = options),
    do: {%{options | owned_by: {:lock, to_string(lock.name), lock.token}}, [lock.node]}

  defp with_owner(%{owned_by: other}),
    do:
      raise(
        ArgumentError,
        ":owned_by is a lock of Starling.Lock.acquire/3, got #{inspect(other)}"
      )

  defp with_owner(options), do: {options, []}

  @spec attempt_call(Client.t(), Peer.route(), map()) :: term()
  defp attempt_call(_client, route, call) do
    Losses.report(route.node, &Request.ask(route, &1))
    reads? = elem(call.request, 0) in [:get_latest, :sync]
    confirm_ms = if reads?, do: 0, else: call.options.timeout + @secure_ms

    case ask(route, call, call.request, confirm_ms, @first_pause_ms) do
      {:error, {:outcome_unknown, _}} when reads? -> {:next, {:error, :noconnection}}
      {:error, {:unavailable, _}} = error -> {:next, error}
      answer -> answer
    end
  end

  @spec attempt(Client.t(), Peer.route(), map()) :: term()
  defp attempt(client, route, update) do
    update = Map.put(update, :cancel, {:cancel_update, update.name, update.key})
    begin(client, route, update, {:begin_update, update.name, update.key}, &finish/4)
  end

  @spec attempt_transaction(Client.t(), Peer.route(), map()) :: term()
  defp attempt_transaction(client, route, transaction) do
    transaction = Map.put(transaction, :cancel, :cancel_transaction)
    begin(client, route, transaction, {:begin_transaction, transaction.keys}, &decide/4)
  end

  @spec begin(Client.t(), Peer.route(), map(), tuple(), function()) :: term()
  defp begin(client, route, call, request, finish) do
    Losses.report(route.node, &Request.ask(route, &1))

    case ask(route, call, request, 0, @first_pause_ms) do
      {:ok, read} ->
        case finish.(client, route, call, read) do
          {:next, _} = elsewhere -> elsewhere
          answer -> {:final, answer}
        end

      # The turn could still come, but nothing can have been written.
      {:error, {:outcome_unknown, _}} ->
        cancel(route, call)
        {:next, {:error, :noconnection}}

      {:error, {:unavailable, _}} = error ->
        {:next, error}

      error ->
        error
    end
  end

  # A node limits how long one request may wait, and how many do.
  @spec ask(Peer.route(), map(), tuple(), non_neg_integer(), pos_integer()) :: term()
  defp ask(route, call, request, more_ms, pause) do
    wait = left(call)
    whole = Tuple.insert_at(request, tuple_size(request), %{call.options | wait: wait})

    with {:error, {why, _}} = error when why in [:taken, :full] <-
           Request.ask(route, whole, wait + @election_ms + more_ms) do
      reserve = if why == :full and more_ms > 0, do: reserve_ms(call), else: 0
      Process.sleep(min(max(left(call) - reserve, 0), pause + :erlang.phash2(make_ref(), pause)))

      if left(call) > reserve,
        do: ask(route, call, request, more_ms, min(2 * pause, @max_pause_ms)),
        else: error
    end
  end

  # A full node is slow. A write that it accepted at the very end would have an unknown outcome.
  @spec reserve_ms(map()) :: integer()
  defp reserve_ms(call), do: min(div(Request.millis(:wait, call.options.wait), 4), 5_000)

  @spec left(map()) :: non_neg_integer()
  defp left(%{until: :infinity}), do: Request.millis(:wait, :infinity)
  defp left(%{until: until}), do: Request.millis(:wait, Wire.left(until))

  @spec finish(Client.t(), Peer.route(), map(), {:ok, term()} | :error) :: term()
  defp finish(client, route, update, old) do
    # So that the function reads what earlier holders wrote, also through another node.
    Request.used(client, route.node)

    try do
      Request.within(client, route.node, :writes, fn -> update.change.(old) end)
    catch
      kind, reason ->
        with :ok <- confirm(Request.refresh(client, route), update),
             do: :erlang.raise(kind, reason, __STACKTRACE__)
    else
      new -> commit(client, Request.refresh(client, route), update, new)
    end
  end

  @spec commit(Client.t(), Peer.route(), map(), term()) :: term()
  defp commit(client, route, update, new) do
    # The next holder gets what this node has, and the function may have written elsewhere.
    Request.catch_up(client, route)
    commit = {:commit_update, update.name, update.key, new}

    case Request.ask(route, commit, update.options.timeout + @secure_ms) do
      :ok ->
        {:ok, new}

      error ->
        cancel(route, update)
        error
    end
  end

  # An exception must not tell of a value that never counts.
  @spec confirm(Peer.route(), map()) :: :ok | {:error, Starling.reason()}
  defp confirm(route, update) do
    with {:error, reason} <-
           Request.ask(route, {:confirm_update, update.name, update.key}, @secure_ms) do
      cancel(route, update)
      unwritten(reason)
    end
  end

  @spec unwritten(Starling.reason()) :: {:error, Starling.reason()}
  defp unwritten({:outcome_unknown, _}), do: {:error, :noconnection}
  defp unwritten(reason), do: {:error, reason}

  # One run of a transaction. Its result or exception waits until its reads are confirmed.
  @spec decide(Client.t(), Peer.route(), map(), map()) :: term()
  defp decide(client, route, transaction, values) do
    {deliver, changes, lock_nodes} = call_function(client, route, transaction.fun, values)
    route = Request.refresh(client, route)

    if Enum.all?(lock_nodes, &(&1 == route.node)) do
      commit_run(client, route, transaction, deliver, changes)
    else
      cancel(route, transaction)
      why = "a transaction runs on one node, which must have granted all locks of its :owned_by"
      {:next, {:error, {:unavailable, "#{why}; they are of #{inspect(Enum.uniq(lock_nodes))}"}}}
    end
  end

  @spec commit_run(Client.t(), Peer.route(), map(), (() -> term()), list()) :: term()
  defp commit_run(client, route, transaction, deliver, changes) do
    duration_ms = left(transaction) + @election_ms + transaction.options.timeout + @secure_ms

    case Request.ask(route, {:commit_transaction, changes}, duration_ms) do
      :ok ->
        # So that later reads are no older, also after an exception and through another node.
        Request.used(client, route.node)
        deliver.()

      {:again, values} ->
        decide(client, route, transaction, values)

      {:error, reason} = error ->
        cancel(route, transaction)
        if changes == [], do: unwritten(reason), else: error
    end
  end

  @spec call_function(Client.t(), Peer.route(), function(), map()) ::
          {(() -> term()), list(), [node()]}
  defp call_function(client, route, fun, values) do
    case Request.within(client, route.node, :all, fn -> fun.(values) end) do
      {result, changes} when is_list(changes) ->
        {changes, lock_nodes} = Enum.map_reduce(changes, [], &with_owner_of_put/2)
        {fn -> {:ok, result} end, changes, lock_nodes}

      other ->
        raise ArgumentError, "expected {result, list_of_changes}, got #{inspect(other)}"
    end
  catch
    kind, reason -> {fn -> :erlang.raise(kind, reason, __STACKTRACE__) end, [], []}
  end

  @spec with_owner_of_put(term(), [node()]) :: {term(), [node()]}
  defp with_owner_of_put({:put, name, key, value, given}, lock_nodes) when is_list(given) do
    {options, only} = with_owner(Map.new(Keyword.validate!(given, [:owned_by])))
    {{:put, name, key, value, options}, only ++ lock_nodes}
  end

  defp with_owner_of_put(change, lock_nodes), do: {change, lock_nodes}

  @spec cancel(Peer.route(), map()) :: term()
  defp cancel(route, call), do: Wire.tell(route.node, call.cancel)
end
