defmodule Starling.Lock.Guard do
  @moduledoc false
  # Stops the holder of a lock at the end of the time that its JVM node has last confirmed. Each
  # time counts from when the question was sent, so no delay can make it too long.

  alias Starling.Client.Peer
  alias Starling.{Lock, Request, Telemetry, Wire}

  @max_pause_ms 1_000
  @min_pause_ms 20

  @typedoc "Whether to `:kill` a holder that traps exits, and whether the lock `:expires`."
  @type options :: %{kill: boolean(), expires: boolean()}

  @doc "Guards the calling process, which has just got the lock."
  @spec start(Peer.route(), Lock.t(), options()) :: {:ok, pid()} | {:error, Starling.reason()}
  def start(route, lock, options) do
    state = %{lock: lock, holder: self(), deadline: Wire.now(), told: false, asked: %{}}

    with {:ok, state} <-
           confirm(route, Map.merge(state, options), {:remaining, lock.name, self()}) do
      {:ok,
       spawn(fn ->
         Process.flag(:priority, :high)
         Process.monitor(state.holder)
         watch(state, next_question(state))
       end)}
    end
  end

  @doc "When this returns, the guard sends no further signal."
  @spec stop(pid()) :: :ok
  def stop(guard) do
    monitor = Process.monitor(guard)
    Process.exit(guard, :kill)
    receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
  end

  @spec confirm(Peer.route(), map(), term()) :: {:ok, map()} | {:error, Starling.reason()}
  defp confirm(route, state, question) do
    sent = Wire.now()

    case Request.ask(route, question) do
      # An earlier release can only list all locks.
      {:error, {:unknown_request, _}} when question != :locks -> confirm(route, state, :locks)
      {:error, _} = error -> error
      answer -> {:ok, state |> Map.put(:question, question) |> answered(answer, sent)}
    end
  end

  @spec answered(map(), term(), integer()) :: map()
  defp answered(state, {:ok, millis}, sent), do: %{state | deadline: sent + early(millis)}

  defp answered(%{lock: %{name: name, token: token}} = state, locks, sent) when is_list(locks) do
    name = to_string(name)

    for %{name: ^name, token: ^token, remaining_ms: millis} <- locks, reduce: state do
      # The margin for clocks of different speed, which a node subtracts from its own leases, too.
      state -> %{state | deadline: sent + early(div(millis * 10, 11))}
    end
  end

  defp answered(%{question: :locks} = state, _no_commander, _sent), do: state
  defp answered(state, _lost, _sent), do: %{state | told: true}

  # Leaves time for the timer to be late.
  @spec early(integer()) :: integer()
  defp early(millis), do: millis - min(div(millis, 50), 250)

  # If the holder is `told`, it has got a signal from the node, or from the end of the connection.
  @spec watch(map(), integer()) :: term()
  defp watch(%{told: true, kill: false}, _ask_at), do: :ok

  defp watch(%{asked: asked} = state, ask_at) do
    receive do
      {:DOWN, _, _, _, _} ->
        :ok

      {[:alias | id], answer} when is_map_key(asked, id) ->
        watch(answered(%{state | asked: Map.delete(asked, id)}, answer, asked[id]), ask_at)
    after
      Wire.left(min(ask_at, state.deadline)) ->
        if Wire.now() >= state.deadline,
          do: expire(state),
          else: watch(ask(state), next_question(state))
    end
  end

  @spec next_question(map()) :: integer()
  defp next_question(state),
    do:
      Wire.now() +
        (Wire.left(state.deadline) |> div(4) |> max(@min_pause_ms) |> min(@max_pause_ms))

  @spec ask(map()) :: map()
  defp ask(%{told: true} = state), do: state

  defp ask(state) do
    sent = Wire.now()

    case Wire.post(state.lock.node, state.question) do
      {:ok, id} -> put_in(state.asked[id], sent)
      {:error, :busy} -> state
      {:error, :noconnection} -> %{state | told: true}
    end
  end

  @spec expire(map()) :: term()
  defp expire(%{lock: %{name: name, node: node}, holder: holder} = state) do
    why =
      if state.expires,
        do: "it has reached its maximum holding time",
        else: "#{node} has not confirmed it in time"

    if not state.told, do: Process.exit(holder, {:lock_lost, name, why})
    if state.kill, do: Process.exit(holder, :kill)

    if not (state.told or state.expires) do
      Telemetry.emit([:lock, :expired], %{name: name, node: node})
      # The node may only be slow, and would renew the lock for a holder that traps exits.
      Wire.insist(node, holder, {:unlock, name})
    end
  end
end
