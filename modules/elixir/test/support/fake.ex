defmodule Starling.Test.Fake do
  @moduledoc """
  Stands in for the process `starling` of a JVM node, and answers as a test tells it to.

  One runs on each of two other nodes, for the tests of the client. One runs on this node, and is
  shared by the tests of locks and children, which use different names.
  """

  use GenServer

  @type key :: String.t() | atom()

  @doc "Starts the other nodes, and the fake of this one."
  @spec start_nodes() :: :ok
  def start_nodes do
    paths = for module <- [Kernel, Logger, Starling], do: :filename.dirname(:code.which(module))
    args = [~c"-setcookie", ~c"#{Node.get_cookie()}", ~c"+S", ~c"1", ~c"-pa" | paths]
    options = %{host: ~c"127.0.0.1", longnames: true, args: args, wait_boot: 60_000}

    nodes =
      for name <- [:a, :b] do
        {:ok, _, node} = :peer.start(Map.put(options, :name, :"#{name}_#{System.pid()}"))
        node
      end

    :persistent_term.put(__MODULE__, nodes)
    restart(node())
  end

  @doc "Returns the other nodes."
  @spec nodes() :: [node()]
  def nodes, do: :persistent_term.get(__MODULE__)

  @doc "Replaces the fake of a node by one with these rules."
  @spec restart(node(), keyword()) :: :ok
  def restart(node, rules \\ []) do
    stop(node)
    {:ok, _} = :erpc.call(node, GenServer, :start, [__MODULE__, rules, [name: :starling]])
    :ok
  end

  @doc "Ends the fake of a node."
  @spec stop(node()) :: :ok
  def stop(node) do
    GenServer.stop({:starling, node})
  catch
    :exit, _ -> :ok
  end

  @doc """
  Sets the answer to the requests with a tag, to those for a name, or to `:any`. With `:silence`
  there is none, and `nil` restores the usual one.
  """
  @spec answer(node(), key(), term()) :: :ok
  def answer(node, key, answer), do: GenServer.call({:starling, node}, {Fake, :rule, key, answer})

  @doc "Sends `{:asked, node, request}` to the caller for each request with a tag or for a name."
  @spec observe(node(), key()) :: :ok
  def observe(node, key), do: GenServer.call({:starling, node}, {Fake, :observe, key, self()})

  @doc "Returns an answer to `status`."
  @spec status(atom(), [node()], String.t()) :: map()
  def status(state, members \\ [], swarm \\ "test"),
    do: %{state: state, members: members, swarm: swarm}

  @impl true
  @spec init(keyword()) :: {:ok, map()}
  def init(rules), do: {:ok, %{rules: Map.new(rules), observers: %{}}}

  @impl true
  @spec handle_call(term(), GenServer.from(), map()) :: tuple()
  def handle_call({Fake, :rule, key, answer}, _, state),
    do: {:reply, :ok, put_in(state.rules[key], answer)}

  def handle_call({Fake, :observe, key, pid}, _, state),
    do: {:reply, :ok, put_in(state.observers[key], pid)}

  def handle_call(request, _from, state) do
    keys = keys(request)
    for key <- keys, pid = state.observers[key], do: send(pid, {:asked, node(), request})

    case Enum.find_value([:any | keys], &state.rules[&1]) || usual(request) do
      :silence -> {:noreply, state}
      :unknown -> {:reply, {:error, {:unknown_request, request}}, state}
      {:exactly, answer} -> {:reply, answer, state}
      answer -> {:reply, answer, state}
    end
  end

  @spec keys(term()) :: [term()]
  defp keys({:guarded, _lease, write}), do: [:guarded | keys(write)]
  defp keys({:ack, _level, _millis, write}), do: keys(write)
  defp keys(request) when is_atom(request), do: [request]

  defp keys(request),
    do: [{elem(request, 0), elem(request, 1)}, elem(request, 0), elem(request, 1)]

  @spec usual(term()) :: term()
  defp usual(:status), do: status(:ready)
  defp usual(:data_version), do: %{}
  defp usual({:has_version, _}), do: true
  defp usual({:get, _, _}), do: {:ok, node()}
  defp usual({:lock, _, _}), do: {:ok, {1, System.unique_integer([:monotonic]), node()}}
  defp usual({:extend, _, millis}), do: {:ok, millis}
  defp usual({:remaining, _, _}), do: {:ok, 60_000}
  defp usual({:own, _, _, _}), do: {:ok, %{0 => {1, 1, node()}}, 60_000}
  defp usual(_other), do: :ok
end
