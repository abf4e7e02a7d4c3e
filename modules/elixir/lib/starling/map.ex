defmodule Starling.Map do
  @moduledoc """
  A shared map with text keys. Values are any terms without pids, references and functions.
  """

  alias Starling.Request

  @typedoc "The name of a shared map, or a kind of the overlay."
  @type name :: String.t() | :entity | :waypoint | :annotation

  @typedoc "An option of the atomic calls; see `update/6`."
  @type atomic_option ::
          Starling.write_option() | {:wait, timeout()} | {:ttl, pos_integer() | :infinity}

  @doc "Writes an entry. It expires after `:ttl` milliseconds, if that option is given."
  @spec put(Starling.nodes(), name(), String.t(), term(), [
          Starling.write_option() | {:ttl, pos_integer() | :infinity}
        ]) :: :ok | {:error, Starling.reason()}
  def put(nodes, name, key, value, options \\ []),
    do: Request.insert(nodes, {:put, name, key, value}, options)

  @doc "Returns the value of a key, or `:error` if there is none."
  @spec fetch(Starling.nodes(), name(), String.t()) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def fetch(nodes, name, key), do: Request.query(nodes, {:get, name, key})

  @doc "Returns all entries."
  @spec all(Starling.nodes(), name()) ::
          {:ok, %{String.t() => term()}} | {:error, Starling.reason()}
  def all(nodes, name), do: Request.read(nodes, {:all, name})

  @doc """
  Changes a value atomically, like `Map.update/4`. An absent key gets `default`. Otherwise `fun`
  gets the present value and returns the new one. It runs at most once, in the calling process.

      {:ok, 1} = Starling.Map.update(MyApp.Swarm, "visits", "eve", 1, &(&1 + 1), ttl: 60_000)

  The updates of one key run one at a time, in Elixir and in Java. `put/5` does not wait for them.
  The swarm needs voters, or the explicit choice `--quorum-size 1`. A lease store refuses updates.

  **After `{:error, {:outcome_unknown, text}}`, the update may or may not count**, and can still
  appear. After each other error, and if `fun` raises, the call has written nothing. What `fun`
  raises, throws or exits with passes once the leader has confirmed the value that it got.
  Otherwise the call returns an error. Within `fun`, `delete/4` and atomic calls of this key fail.

  Beside the options of other writes, it takes:

    * `:wait`: how many milliseconds to wait for other updates of the key (default: 30,000). After
      that the error is `{:taken, text}`.
    * `:ttl`: gives the entry this time to live anew, or none if it is `:infinity`. Without the
      option, the entry gets the time to live that it had, anew.
  """
  @spec update(Starling.nodes(), String.t(), String.t(), term(), (term() -> term()), [
          atomic_option()
        ]) :: {:ok, term()} | {:error, Starling.reason()}
  def update(nodes, name, key, default, fun, options \\ []) when is_function(fun, 1) do
    change = fn
      {:ok, old} -> fun.(old)
      :error -> default
    end

    Starling.Map.Update.run(nodes, name, key, change, options)
  end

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
    do: Starling.Map.Update.call(nodes, {:put_new, name, key, value}, options)

  @doc """
  Removes a key atomically, so that at most one caller gets its value. The others get `:error`.
  It waits and fails as `put_new/5` does. After an unknown outcome, the key may be gone although no
  caller has got its value.
  """
  @spec take(Starling.nodes(), String.t(), String.t(), [atomic_option()]) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def take(nodes, name, key, options \\ []),
    do: Starling.Map.Update.call(nodes, {:take, name, key}, options)

  @doc """
  Writes `new` if the key has exactly the value `expected`, atomically, and returns whether it has
  written. It waits and fails as `put_new/5` does.
  """
  @spec replace(Starling.nodes(), String.t(), String.t(), term(), term(), [atomic_option()]) ::
          {:ok, boolean()} | {:error, Starling.reason()}
  def replace(nodes, name, key, expected, new, options \\ []),
    do: Starling.Map.Update.call(nodes, {:replace, name, key, expected, new}, options)

  @doc """
  Same as `fetch/3`, but sees each atomic call and each write with `ack: :majority` that has
  succeeded, on any node. It waits and fails as `put_new/5` does, but its outcome is never unknown.
  """
  @spec get_latest(Starling.nodes(), String.t(), String.t(), [atomic_option()]) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def get_latest(nodes, name, key, options \\ []),
    do: Starling.Map.Update.call(nodes, {:get_latest, name, key}, options)

  @doc "Removes an entry, if there is one."
  @spec delete(Starling.nodes(), name(), String.t(), [Starling.write_option()]) ::
          :ok | {:error, Starling.reason()}
  def delete(nodes, name, key, options \\ []),
    do: Request.write(nodes, {:delete, name, key}, options)
end
