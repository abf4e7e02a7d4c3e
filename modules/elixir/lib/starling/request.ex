defmodule Starling.Request do
  @moduledoc false
  # Sends requests to the registered process `starling` of a JVM node.

  # Time for the answer to arrive, beyond what the request itself may take.
  @margin_ms 5_000

  @spec connect(Starling.nodes()) :: {:ok, node()} | {:error, :noconnection}
  def connect(nodes) do
    nodes = List.wrap(nodes)
    connected = Node.list([:this, :connected])

    case Enum.find(nodes, &(&1 in connected)) || Enum.find(nodes, &(Node.connect(&1) == true)) do
      nil -> {:error, :noconnection}
      node -> {:ok, node}
    end
  end

  # Uses one node, and the next if its release is too old for the request.
  @spec on_any(Starling.nodes(), (node() -> term())) :: term()
  def on_any(nodes, fun) do
    with {:ok, node} <- connect(nodes),
         {:error, {:unknown_request, _}} = too_old <- fun.(node) do
      case on_any(List.delete(List.wrap(nodes), node), fun) do
        {:error, :noconnection} -> too_old
        answer -> answer
      end
    end
  end

  @spec call(Starling.nodes(), term(), non_neg_integer()) :: term()
  def call(nodes, request, duration_ms \\ 0),
    do: on_any(nodes, &ask(&1, request, duration_ms + @margin_ms))

  @spec ask(node(), term(), non_neg_integer()) :: term()
  defp ask(node, request, timeout) do
    case {request, GenServer.call({:starling, node}, request, timeout)} do
      # The first release knows only atoms there.
      {{:subscribe, topic, _}, {:error, "argument 1 is one of data" <> _}} when is_tuple(topic) ->
        {:error, {:unknown_request, request}}

      {_, answer} ->
        answer
    end
  catch
    :exit, {:noproc, _} -> {:error, :noproc}
    :exit, {why, _} -> {:error, {:outcome_unknown, "no answer from #{node}: #{inspect(why)}"}}
  end

  @spec read(Starling.nodes(), term()) :: {:ok, term()} | {:error, Starling.reason()}
  def read(nodes, request) do
    case call(nodes, request) do
      {:error, _} = error -> error
      answer -> {:ok, answer}
    end
  end

  @spec write(Starling.nodes(), tuple(), keyword()) :: :ok | {:error, Starling.reason()}
  def write(nodes, request, options) do
    options = Keyword.validate!(options, ack: :local, timeout: 4_000)
    call(nodes, {:ack, options[:ack], options[:timeout], request}, options[:timeout])
  end

  # Same as `write/3`, for requests whose last element can be the option `:ttl`.
  @spec insert(Starling.nodes(), tuple(), keyword()) :: :ok | {:error, Starling.reason()}
  def insert(nodes, request, options) do
    case Keyword.pop(options, :ttl) do
      {nil, rest} -> write(nodes, request, rest)
      {ttl, rest} -> write(nodes, Tuple.insert_at(request, tuple_size(request), ttl), rest)
    end
  end
end
