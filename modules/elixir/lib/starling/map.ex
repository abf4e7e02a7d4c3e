defmodule Starling.Map do
  @moduledoc """
  A shared map with text keys. Values are any terms without pids, references and functions.

  ## Owned entries

  With `owned_by: lock`, a write makes an entry that the leader removes when that lock is released
  or lost, or when its holder ends. Any process on the holder's node can use the lock for that.

      {:ok, lock} = Starling.Lock.acquire(MyApp.Swarm, "worker-7", data: :none)
      :ok = Starling.Map.put(MyApp.Swarm, "workers", "7", "10.0.0.7", owned_by: lock)

  Each write with that option is atomic, so `put/5` and `delete/4` then have the options and errors
  of `update/6`. It goes only to the JVM node that has granted the lock, and is refused once the
  lock has ended. An atomic write without the option keeps the owner of an entry. A plain `put/5` of
  an owned entry is refused.
  """

  alias Starling.Map.Update
  alias Starling.Request

  @typedoc "The name of a shared map, or a kind of the overlay."
  @type name :: String.t() | :entity | :waypoint | :annotation

  @typedoc "An option of the atomic calls; see `update/6`."
  @type atomic_option ::
          Starling.write_option()
          | {:wait, timeout()}
          | {:ttl, pos_integer() | :infinity}
          | {:owned_by, Starling.Lock.t()}

  @typedoc "The name of a shared map, and a key."
  @type place :: {String.t(), String.t()}

  @typedoc "A write of `transact/4`."
  @type change ::
          {:put, String.t(), String.t(), term()}
          | {:put, String.t(), String.t(), term(), [{:owned_by, Starling.Lock.t()}]}
          | {:delete, String.t(), String.t()}

  @doc """
  Writes an entry. It expires after `:ttl` milliseconds, if that option is given. Only a write with
  `:owned_by` takes `:wait`.
  """
  @spec put(Starling.nodes(), name(), String.t(), term(), [atomic_option()]) ::
          :ok | {:error, Starling.reason()}
  def put(nodes, name, key, value, options \\ []) do
    if Keyword.has_key?(options, :owned_by) do
      options = Keyword.put(options, :ttl, options[:ttl] || :infinity)
      with {:ok, _} <- Update.run(nodes, name, key, fn _ -> value end, options), do: :ok
    else
      Request.insert(nodes, {:put, name, key, value}, options)
    end
  end

  @doc "Returns the value of a key, or `:error` if there is none."
  @spec fetch(Starling.nodes(), name(), String.t()) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def fetch(nodes, name, key), do: Request.query(nodes, {:get, name, key})

  @doc """
  Returns all entries, or those whose keys start with `:prefix`. Call `Starling.sync/2` first if
  they must include what has succeeded on other nodes.
  """
  @spec all(Starling.nodes(), name(), prefix: String.t()) ::
          {:ok, %{String.t() => term()}} | {:error, Starling.reason()}
  def all(nodes, name, options \\ []) do
    case prefix(options) do
      "" -> Request.read(nodes, {:all, name})
      prefix -> Request.read(nodes, {:all, name, prefix})
    end
  end

  @doc """
  Same as `Starling.subscribe/2` with `:data`, but only for the keys of one map that start with
  `:prefix`, if that option is given. The events are `{:put, name, key, value}`,
  `{:delete, name, key}` and `{:missed, count}`. Subscribe first, and then read with `all/3`.
  """
  @spec subscribe(Starling.nodes(), name(), prefix: String.t()) ::
          {:ok, pid()} | {:error, Starling.reason()}
  def subscribe(nodes, name, options \\ []),
    do: Starling.Subscription.start(nodes, {:data, name, prefix(options)}, self())

  @spec prefix(keyword()) :: String.t()
  defp prefix(options) do
    with other when not is_binary(other) <- Keyword.validate!(options, prefix: "")[:prefix],
         do: raise(ArgumentError, ":prefix is text, got #{inspect(other)}")
  end

  @doc """
  Changes a value atomically, like `Map.update/4`. An absent key gets `default`. Otherwise `fun`
  gets the present value and returns the new one. It runs at most once, in the calling process.

      {:ok, 1} = Starling.Map.update(MyApp.Swarm, "visits", "eve", 1, &(&1 + 1), ttl: 60_000)

  The updates of one key run one at a time, in Elixir and in Java. `put/5` does not wait for them.
  The swarm needs voters, or the explicit choice `--quorum-size 1`. A lease store refuses updates.

  **After `{:error, {:outcome_unknown, text}}`, the update may or may not count**, and can still
  appear. After each other error, and if `fun` raises, the call has written nothing. What `fun`
  raises, throws or exits with passes once the leader has confirmed the value that it got.
  Otherwise the call returns an error.

  Within `fun`, writes of other keys, of sets and of the overlay return an error, because they would
  not count together with the update: use `transact/4`. So do `delete/4` and atomic calls of this
  key. `fun` may read, and change counters.

  Beside the options of other writes, it takes:

    * `:wait`: how many milliseconds to wait for other updates of the key (default: 30,000). After
      that the error is `{:taken, text}`.
    * `:ttl`: gives the entry this time to live anew, or none if it is `:infinity`. Without the
      option, the entry gets the time to live that it had, anew.
    * `:owned_by`: a lock with which the entry ends; see [owned entries](#module-owned-entries).
  """
  @spec update(Starling.nodes(), String.t(), String.t(), term(), (term() -> term()), [
          atomic_option()
        ]) :: {:ok, term()} | {:error, Starling.reason()}
  def update(nodes, name, key, default, fun, options \\ []) when is_function(fun, 1) do
    change = fn
      {:ok, old} -> fun.(old)
      :error -> default
    end

    Update.run(nodes, name, key, change, options)
  end

  @doc """
  Reads and writes up to 64 keys of any maps as one atomic call. `fun` gets a map from
  `{name, key}` to the value, without the absent keys. It returns a result and a list of changes.

      Starling.Map.transact(MyApp.Swarm, [{"open", id}, {"paid", id}], fn
        %{{"open", ^id} => order} -> {:paid, [{:delete, "open", id}, {:put, "paid", id, order}]}
        _values -> {:unknown_order, []}
      end)
      #=> {:ok, :paid}

  `fun` runs in the calling process, and **runs again** if one of the keys has changed. So act on
  the result, and not within `fun`. Each run sees a state that has existed, or what unfinished
  transactions of that node make of one. Its result, and what it
  raises, throws or exits with, passes only once the leader has confirmed what it got. Within `fun`,
  all other uses of shared maps, sets and counters return an error, as do writes to the overlay.

  It has the options and errors of `update/6`. `:wait` limits all runs and their confirmation
  together, and `:ttl` and `:owned_by` apply to each `:put`. One put can name its own owner:
  `{:put, name, key, value, owned_by: lock}`. All these locks must come from one JVM node.

  The changes apply in their order. So a `:delete` and then a `:put` make a new entry, without the
  owner and the time to live of the old one.

  A key that is named twice in `keys` counts once. Without keys, `fun` runs once and gets `%{}`. The
  call returns an error, and writes nothing, if `fun` changes a key that is not in `keys`, or if the
  present or the new values take more than 256 KiB.
  """
  @spec transact(Starling.nodes(), [place()], (%{place() => term()} -> {result, [change()]}), [
          atomic_option()
        ]) :: {:ok, result} | {:error, Starling.reason()}
        when result: term()
  def transact(nodes, keys, fun, options \\ []) when is_list(keys) and is_function(fun, 1),
    do: Update.transact(nodes, keys, fun, options)

  @doc """
  Writes a value if its key is absent, atomically. A present entry keeps its value and its deadline.

      :ok = Starling.Map.put_new(MyApp.Swarm, "claims", "order-7", "worker-1", ttl: 60_000)

  It has the options and errors of `update/6`, but `:wait` also limits the wait for the leader's
  confirmation. After an unknown outcome, repeat the call with the same value. If that value
  exists, the first call has won.
  """
  @spec put_new(Starling.nodes(), String.t(), String.t(), term(), [atomic_option()]) ::
          :ok | {:exists, term()} | {:error, Starling.reason()}
  def put_new(nodes, name, key, value, options \\ []),
    do: Update.call(nodes, {:put_new, name, key, value}, options)

  @doc """
  Removes a key atomically, so that at most one caller gets its value. The others get `:error`.
  It waits and fails as `put_new/5` does. After an unknown outcome, the key may be gone although no
  caller has got its value.
  """
  @spec take(Starling.nodes(), String.t(), String.t(), [atomic_option()]) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def take(nodes, name, key, options \\ []),
    do: Update.call(nodes, {:take, name, key}, options)

  @doc """
  Writes `new` if the key has exactly the value `expected`, atomically, and returns whether it has
  written. It waits and fails as `put_new/5` does.
  """
  @spec replace(Starling.nodes(), String.t(), String.t(), term(), term(), [atomic_option()]) ::
          {:ok, boolean()} | {:error, Starling.reason()}
  def replace(nodes, name, key, expected, new, options \\ []),
    do: Update.call(nodes, {:replace, name, key, expected, new}, options)

  @doc """
  Same as `fetch/3`, but sees each atomic call and each write with `ack: :majority` that has
  succeeded, on any node. It waits and fails as `put_new/5` does, but its outcome is never unknown.
  """
  @spec get_latest(Starling.nodes(), String.t(), String.t(), [atomic_option()]) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def get_latest(nodes, name, key, options \\ []),
    do: Update.call(nodes, {:get_latest, name, key}, options)

  @doc "Removes an entry, if there is one. With `:owned_by`, it does so as `take/4` does."
  @spec delete(Starling.nodes(), name(), String.t(), [atomic_option()]) ::
          :ok | {:error, Starling.reason()}
  def delete(nodes, name, key, options \\ []) do
    if Keyword.has_key?(options, :owned_by) do
      case take(nodes, name, key, options) do
        {:error, _} = error -> error
        _taken_or_absent -> :ok
      end
    else
      Request.write(nodes, {:delete, name, key}, options)
    end
  end
end
