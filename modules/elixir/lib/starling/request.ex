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

  @spec call(Starling.nodes(), term(), non_neg_integer()) :: term()
  def call(nodes, request, duration_ms \\ 0) do
    with {:ok, node} <- connect(nodes) do
      try do
        GenServer.call({:starling, node}, request, duration_ms + @margin_ms)
      catch
        :exit, {:noproc, _} -> {:error, :noproc}
        :exit, {why, _} -> {:error, {:outcome_unknown, "no answer from #{node}: #{inspect(why)}"}}
      end
    end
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
