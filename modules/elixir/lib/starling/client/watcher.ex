defmodule Starling.Client.Watcher do
  @moduledoc false
  # Connects to one JVM node, and tells its client again and again what that node says of itself.
  #
  # It stands for one connection: it ends with it, and its client ends it when the node is silent.
  # So others monitor this local process instead of the node.

  @pause_ms 500

  @type status :: %{
          state: :ready | :unready | :leaving | :joining,
          swarm: String.t(),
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
    # A node that refuses the question counts as silent.
    with %{} = status <- ask(node, :status), do: send(client, {:status, self(), known(status)})

    receive do
      {:DOWN, _, _, _, reason} -> failure(reason)
      {:starling, :leaving} -> watch(client, node)
    after
      @pause_ms -> watch(client, node)
    end
  end

  @spec known(map()) :: status()
  defp known(%{state: state} = status) when state in [:ready, :unready, :leaving, :joining],
    do: status

  defp known(of_a_later_release), do: %{of_a_later_release | state: :unready}

  @spec ask(node(), term()) :: term()
  defp ask(node, request), do: GenServer.call({:starling, node}, request, :infinity)

  @spec failure(term()) :: :noconnection | :noproc
  defp failure({:nodedown, _}), do: :noconnection
  defp failure(:noconnection), do: :noconnection
  defp failure(_ended), do: :noproc
end
