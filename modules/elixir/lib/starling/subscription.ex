defmodule Starling.Subscription do
  @moduledoc false
  # Passes events on to its owner, and subscribes again when the JVM node is lost.

  use GenServer

  alias Starling.Request

  @retry_ms 1_000

  @spec start(Starling.nodes(), atom() | tuple(), pid()) ::
          {:ok, pid()} | {:error, Starling.reason()}
  def start(nodes, topic, owner) do
    with {:error, {:shutdown, reason}} <- GenServer.start(__MODULE__, {nodes, topic, owner}),
         do: {:error, reason}
  end

  @impl true
  @spec init({Starling.nodes(), atom() | tuple(), pid()}) :: {:ok, map()} | {:stop, term()}
  def init({nodes, topic, owner}) do
    Process.monitor(owner)
    state = %{nodes: nodes, topic: topic, owner: owner}

    case subscribe(state) do
      :ok -> {:ok, state}
      {:error, refusal} when is_binary(refusal) -> {:stop, {:shutdown, refusal}}
      {:error, _} -> {:ok, retry(state)}
    end
  end

  @impl true
  @spec handle_info(term(), map()) :: {:noreply, map()} | {:stop, :normal, map()}
  def handle_info({:starling, _} = event, state) do
    send(state.owner, event)
    {:noreply, state}
  end

  def handle_info({:DOWN, _, _, owner, _}, %{owner: owner} = state), do: {:stop, :normal, state}
  def handle_info({:DOWN, _, _, _, _}, state), do: handle_info(:retry, state)

  def handle_info(:retry, state) do
    case subscribe(state) do
      :ok -> handle_info({:starling, missed(state.topic)}, state)
      {:error, _} -> {:noreply, retry(state)}
    end
  end

  def handle_info(_other, state), do: {:noreply, state}

  @spec missed(atom() | tuple()) :: tuple()
  defp missed(topic) when is_atom(topic), do: {:missed, :unknown}
  defp missed(topic), do: {:missed, topic, :unknown}

  @spec subscribe(map()) :: :ok | {:error, Starling.reason()}
  defp subscribe(state) do
    Request.on_any(state.nodes, fn node ->
      # Monitors first: a connection that is replaced after the request must not go unnoticed.
      monitor = Process.monitor({:starling, node})

      with {:error, _} = error <- Request.call(node, {:subscribe, state.topic, self()}) do
        Process.demonitor(monitor, [:flush])
        error
      end
    end)
  end

  @spec retry(map()) :: map()
  defp retry(state) do
    Process.send_after(self(), :retry, @retry_ms)
    state
  end
end
