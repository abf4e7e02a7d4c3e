defmodule Starling.Lock do
  @moduledoc """
  A named lock that one process of the swarm holds at a time, in Elixir or in Java.

  The lock is freed when its holder ends. The holder is linked to the lock: if it loses the lock or
  the JVM node, it gets an exit signal with `{:lock_lost, name, text}` or `:noconnection`.

  A holder that is cut off silently learns that late. Let the protected resource refuse tokens that
  are lower than one it has seen, or pass `:at_most` and finish within that time.
  """

  alias Starling.Request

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
          {:wait | :at_least | :at_most, non_neg_integer()}
          | {:owner, String.t()}
          | {:data, :shared | :none}

  @doc "Takes a lock for the calling process. Returns `{:error, {:taken, text}}` if another has it."
  @spec acquire(Starling.nodes(), String.t(), [option()]) ::
          {:ok, t()} | {:error, Starling.reason()}
  def acquire(nodes, name, options \\ []) do
    options = Map.new(Keyword.validate!(options, [:at_least, :at_most, :owner, :data, wait: 0]))

    with {:ok, node} <- Request.connect(nodes) do
      # The node itself may wait for an election first.
      case Request.call(node, {:lock, name, options}, options.wait + 15_000) do
        {:ok, token} ->
          {:ok, %__MODULE__{node: node, name: name, token: token}}

        {:error, {:outcome_unknown, _}} = error ->
          # Withdraws the request, or it could be granted without the caller's knowledge.
          Request.call(node, {:unlock, name})
          error

        error ->
          error
      end
    end
  end

  @doc "Frees a lock. Only the process that has taken it can do that."
  @spec release(t()) :: :ok | {:error, Starling.reason()}
  def release(%__MODULE__{node: node, name: name}), do: Request.call(node, {:unlock, name})

  @doc """
  Returns a token as Java, HTTP and the command line write it: `"<term>.<birth>.<node>"`. Java reads
  it with `Token.parse`. Compare the tokens themselves, since their texts have another order.
  """
  @spec token_to_string(token()) :: String.t()
  def token_to_string({term, birth, node}), do: "#{term}.#{birth}.#{node}"

  @doc "Calls `fun` with the token while the calling process holds a lock, and returns its result."
  @spec run(Starling.nodes(), String.t(), [option()], (token() -> result)) ::
          {:ok, result} | {:error, Starling.reason()}
        when result: term()
  def run(nodes, name, options \\ [], fun) when is_function(fun, 1) do
    with {:ok, lock} <- acquire(nodes, name, options) do
      try do
        {:ok, fun.(lock.token)}
      after
        release(lock)
      end
    end
  end
end
