defmodule Starling.Lock do
  @moduledoc """
  A named lock that one process of the swarm holds at a time, in Elixir or in Java.

      Starling.Lock.run(MyApp.Swarm, "invoice-42", [wait: 5_000], fn token -> bill(token) end)

  The holder is linked to the lock. If it loses the lock or the JVM node, it gets an exit signal with
  `{:lock_lost, name, text}` or `:noconnection`. If that node goes silent, the signal comes before
  the lock can pass to another holder. If it leaves, the holder has about three seconds to finish.
  Before OTP 27, a holder behind a full connection may end with the plain reason `:lock_lost`.
  OTP 25 can freeze there if the reason is no atom, since the holder has two links or monitors over
  that connection. The package cannot change the signals of the JVM node or of other processes.

  A process that traps exits must stop by itself when it gets the signal. Inside `run/4` it is
  killed if it has not returned by the end of its lease. It gets the signal a fifth of the lease
  before that, or three seconds if that is less. After `acquire/3`, its writes stay guarded by the
  lock until it releases it. Once it has taken the signal from its mailbox, that applies only to
  the keys that it has read or written under the lock, until a minute after the signal was sent.

  The lock is freed when its holder ends. If the holder's VM ends, that takes up to a lease, 15 s
  by default. If it goes silent, a lock without `:at_most` stays taken until the JVM node closes the
  connection, after 30 s by default. A suspended VM learns of its loss only when it resumes, so let
  the protected resource refuse tokens that are lower than one it has seen.
  """

  alias Starling.Lock.{Guard, Losses}
  alias Starling.{Client, Request, Wire}

  # The node itself may wait for an election first.
  @election_ms 10_000

  # How long a release waits for a majority to have what the holder wrote.
  @secure_ms 60_000

  @enforce_keys [:node, :name, :token]
  defstruct [:node, :name, :token]

  @typedoc "A fencing token. A later holder has a higher one; compare them with `>`."
  @type token :: {integer(), integer(), atom()}

  @type t :: %__MODULE__{node: node(), name: String.t(), token: token()}

  @typedoc """
  Times in milliseconds: how long to `:wait` (default: 0), and for how long the lock stays taken
  `:at_least` and `:at_most`. The `:owner` appears in lists of locks. With `data: :none` the lock does
  not wait for the shared data that earlier holders have written.
  """
  @type option ::
          {:wait | :at_most, timeout()}
          | {:at_least, non_neg_integer()}
          | {:owner, String.t()}
          | {:data, :shared | :none}

  @doc "Takes a lock for the calling process. Returns `{:error, {:taken, text}}` if another has it."
  @spec acquire(Starling.nodes(), String.t(), [option()]) ::
          {:ok, t()} | {:error, Starling.reason()}
  def acquire(nodes, name, options \\ []), do: take(nodes, name, options, false)

  @doc "Frees a lock. Only the process that has taken it can do that."
  @spec release(t()) :: :ok | {:error, Starling.reason()}
  def release(%__MODULE__{node: node, name: name}) do
    case Process.delete({__MODULE__, node, name}) do
      nil ->
        {:error, "this process does not hold that lock"}

      hold ->
        Guard.stop(hold.guard)
        Losses.forget(node, name)
        wait = if wrote?(hold), do: @secure_ms, else: 0

        with {:error, reason} = error when not is_binary(reason) <-
               Request.give_back(hold.client, hold.route, {:unlock, name}, wait) do
          withdraw(node, name, hold.links)
          error
        end
    end
  end

  @doc """
  Returns a token as Java, HTTP and the command line write it: `"<term>.<birth>.<node>"`. Java reads
  it with `Token.parse`. Compare the tokens themselves, since their texts have another order.
  """
  @spec token_to_string(token()) :: String.t()
  def token_to_string({term, birth, node}), do: "#{term}.#{birth}.#{node}"

  @doc """
  Calls `fun` with the token while the calling process holds a lock, and returns its result.

  If `fun` has written to a map or set, this waits up to a minute until the next holder is sure to
  see that. If the node does not confirm it, the result is `{:error, {:outcome_unknown, text}}`.
  `config :starling, confirm_writes: false` turns that off.
  """
  @spec run(Starling.nodes(), String.t(), [option()], (token() -> result)) ::
          {:ok, result} | {:error, Starling.reason()}
        when result: term()
  def run(nodes, name, options \\ [], fun) when is_function(fun, 1) do
    with {:ok, lock} <- take(nodes, name, options, true) do
      try do
        fun.(lock.token)
      catch
        kind, reason ->
          release(lock)
          :erlang.raise(kind, reason, __STACKTRACE__)
      else
        result -> with :ok <- finish(lock), do: {:ok, result}
      end
    end
  end

  # Not `:unavailable`, which would invite the caller to do the work again.
  @spec finish(t()) :: :ok | {:error, Starling.reason()}
  defp finish(lock) do
    wrote? = wrote?(Process.get({__MODULE__, lock.node, lock.name}))

    case release(lock) do
      {:error, reason} when wrote? ->
        text = "the function has run, but the next holder may lack its writes: #{inspect(reason)}"
        {:error, {:outcome_unknown, text}}

      _released_or_to_lapse ->
        :ok
    end
  end

  @spec wrote?(map() | nil) :: boolean()
  defp wrote?(hold),
    do: hold[:writes] != nil and hold.writes != Request.unsecured_writes(hold.client.name)

  @spec take(Starling.nodes(), String.t(), [option()], boolean()) ::
          {:ok, t()} | {:error, Starling.reason()}
  defp take(nodes, name, options, kill?) do
    limit = options[:wait]
    options = Map.new(Keyword.validate!(options, [:at_least, :at_most, :owner, :data, wait: 0]))
    options = Map.reject(options, &(&1 == {:at_most, :infinity}))
    take_in_turns(nodes, name, options, kill?, limit)
  end

  # A node limits how long one request may wait.
  @spec take_in_turns(Starling.nodes(), String.t(), map(), boolean(), timeout() | nil) :: term()
  defp take_in_turns(nodes, name, options, kill?, limit) do
    turn = Request.millis(:wait, options.wait)
    until = Wire.now() + turn

    attempt = fn client, route ->
      take_on(client, route, name, %{options | wait: min(turn, max(Wire.left(until), 1))}, kill?)
    end

    with {:error, {:taken, _}} when turn != options.wait <-
           Request.run(nodes, :lock, turn, attempt, limit) do
      rest = with millis when is_integer(millis) <- options.wait, do: millis - turn
      take_in_turns(nodes, name, %{options | wait: rest}, kill?, rest)
    end
  end

  # The process dictionary of the holder has what `release/1` needs.
  @spec take_on(Client.t(), Client.Peer.route(), String.t(), map(), boolean()) :: term()
  defp take_on(client, %{node: node} = route, name, options, kill?) do
    before = links_to(node)
    earlier = Process.get({__MODULE__, node, name})
    watch = %{kill: kill?, expires: options[:at_most] != nil, signaled: :atomics.new(1, [])}

    with {:ok, token} <- Request.ask(route, {:lock, name, options}, options.wait + @election_ms),
         lock = %__MODULE__{node: node, name: name, token: token},
         {:ok, guard} <- guard(route, lock, earlier, watch) do
      hold = %{client: client, route: route, guard: guard, links: links_to(node) -- before}
      confirm? = options[:data] != :none and Application.get_env(:starling, :confirm_writes, true)
      writes = if confirm?, do: Request.unsecured_writes(client.name)
      Process.put({__MODULE__, node, name}, Map.put(hold, :writes, writes))
      senders = %{links: hold.links, guard: guard, signaled: watch.signaled}
      if kill?, do: Losses.forget(node, name), else: Losses.follow(lock, senders)
      {:ok, lock}
    else
      {:unconfirmed, error} ->
        withdraw(node, name, links_to(node) -- before)
        {:next, error}

      # It could be granted without the caller's knowledge. A lock that is held already stays.
      {:error, {:outcome_unknown, _}} = error ->
        if !(earlier && Process.alive?(earlier.guard)),
          do: withdraw(node, name, links_to(node) -- before)

        {:next, error}

      {:error, {:unavailable, _}} = error ->
        {:next, error}

      error ->
        error
    end
  end

  @spec guard(Client.Peer.route(), t(), map() | nil, Guard.options()) ::
          {:ok, pid()} | {:unconfirmed, {:error, Starling.reason()}}
  defp guard(route, lock, lost, options) do
    if lost, do: Guard.stop(lost.guard)
    with {:error, _} = error <- Guard.start(route, lock, options), do: {:unconfirmed, error}
  end

  # For a node that does not answer. The end of its connection must no longer end the caller.
  @spec withdraw(node(), String.t(), [pid()]) :: :ok
  defp withdraw(node, name, links) do
    Wire.tell(node, {:unlock, name})
    Enum.each(links, &Process.unlink/1)
  end

  @spec links_to(node()) :: [pid()]
  defp links_to(node) do
    {:links, links} = Process.info(self(), :links)
    Enum.filter(links, &(is_pid(&1) and node(&1) == node))
  end
end
