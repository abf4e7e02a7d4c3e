defmodule Starling.Subscription do
  @moduledoc false
  # Passes the events of a feed on to its owner, and finds the next feed if the client restarts.

  use GenServer

  require Logger

  alias Starling.{Client, Feed}

  @retry_ms 500

  @doc "Subscribes `owner`, and waits until a node has confirmed that or none can."
  @spec start(Starling.nodes(), atom() | tuple(), pid()) ::
          {:ok, pid()} | {:error, Starling.reason()}
  def start(nodes, topic, owner) do
    # Raises in the caller if these are no nodes.
    Client.find(nodes)

    with {:error, {:shutdown, reason}} <- GenServer.start(__MODULE__, {nodes, topic, owner}),
         do: {:error, reason}
  end

  @impl true
  @spec init({Starling.nodes(), atom() | tuple(), pid()}) :: {:ok, map()} | {:stop, term()}
  def init({nodes, topic, owner}) do
    Process.monitor(owner)
    state = %{nodes: nodes, topic: topic, owner: owner, problem: nil}

    case attach(state, false) do
      :ok -> {:ok, state}
      {:error, :noconnection} -> {:ok, state}
      {:error, refusal} -> {:stop, {:shutdown, refusal}}
    end
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()} | {:stop, :normal, map()}
  def handle_info({:starling, _} = event, state) do
    send(state.owner, event)
    {:noreply, state}
  end

  def handle_info({:DOWN, _, _, owner, _}, %{owner: owner} = state), do: {:stop, :normal, state}
  def handle_info({:DOWN, _, _, _feed, _}, state), do: {:noreply, retry(state)}

  def handle_info(:retry, state) do
    case attach(state, true) do
      :ok -> {:noreply, %{state | problem: nil}}
      {:error, reason} -> {:noreply, state |> report(reason) |> retry()}
    end
  end

  def handle_info(_other, state), do: {:noreply, state}

  @spec attach(map(), boolean()) :: :ok | {:error, Starling.reason()}
  defp attach(state, gap?) do
    with {:ok, client} <- Client.find(state.nodes),
         {:ok, feed} <- Client.feed(client, state.topic),
         :ok <- Feed.attach(feed, gap?) do
      Process.monitor(feed)
      :ok
    else
      :ended -> attach(state, gap?)
      error -> error
    end
  end

  @spec report(map(), term()) :: map()
  defp report(%{problem: reason} = state, reason), do: state

  defp report(state, reason) do
    Logger.warning("the subscription to #{inspect(state.topic)} is down: #{inspect(reason)}")
    send(state.owner, Feed.missed(state.topic))
    %{state | problem: reason}
  end

  @spec retry(map()) :: map()
  defp retry(state) do
    Process.send_after(self(), :retry, @retry_ms)
    state
  end
end
