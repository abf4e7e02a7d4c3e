defmodule Starling.Client.Watcher do
  @moduledoc false
  # Connects to one JVM node, and tells its client again and again what that node says of itself.
  #
  # It stands for one connection: it ends with it, and its client ends it when the node is silent.
  # So others monitor this local process instead of the node.

  @pause_ms 500

  @typedoc "The `:swarm` is `nil` for a node of a release that has no request `status`."
  @type status :: %{
          state: :ready | :unready | :leaving | :joining,
          swarm: String.t() | nil,
          members: [node()]
        }

  @doc "The caller receives `{:status, watcher, status}`, and the exit `{:shutdown, reason}`."
  @spec start_link(node()) :: pid()
  def start_link(node) do
    client = self()
    spawn_link(fn -> exit({:shutdown, run(client, node)}) end)
  end

  @spec run(pid(), node()) :: :noconnection | :noproc
  defp run(client, node) do
    if node in Node.list([:this, :connected]) or connect(node) do
      Process.monitor({:starling, node})
      ask(node, {:watch_leaving, self()})
      watch(client, node)
    else
      :noconnection
    end
  catch
    :exit, {reason, _call} -> failure(reason)
  end

  # Erlang logs an error for each attempt with a name that has no host.
  @spec connect(node()) :: boolean()
  defp connect(node), do: Atom.to_string(node) =~ "@" and Node.connect(node) == true

  @spec watch(pid(), node()) :: :noconnection | :noproc
  defp watch(client, node) do
    send(client, {:status, self(), status(node)})

    receive do
      {:DOWN, _, _, _, reason} -> failure(reason)
      {:starling, :leaving} -> watch(client, node)
    after
      @pause_ms -> watch(client, node)
    end
  end

  @spec status(node()) :: status()
  defp status(node) do
    case ask(node, :status) do
      %{state: state} = status when state in [:ready, :unready, :leaving, :joining] -> status
      %{state: _of_a_later_release} = status -> %{status | state: :unready}
      _unknown_request -> estimate(ask(node, :commander), ask(node, :nodes))
    end
  end

  @spec estimate(term(), term()) :: status()
  defp estimate(commander, nodes) do
    %{
      state: if(is_map(commander), do: :ready, else: :unready),
      swarm: nil,
      members: for(%{kind: :starling, status: s, node: n} <- List.wrap(nodes), s != :down, do: n)
    }
  end

  @spec ask(node(), term()) :: term()
  defp ask(node, request), do: GenServer.call({:starling, node}, request, :infinity)

  @spec failure(term()) :: :noconnection | :noproc
  defp failure({:nodedown, _}), do: :noconnection
  defp failure(:noconnection), do: :noconnection
  defp failure(_ended), do: :noproc
end
