defmodule Starling.Lock.Guard do
  @moduledoc false
  # Stops the holder of a lock at the end of the time that its JVM node has last confirmed. Each
  # time counts from when the question was sent, so no delay can make it too long.
  #
  # A holder that is to be killed then, and traps exits, gets its signal earlier, so that it can stop
  # by itself. If a confirmation still arrives, it lives on.

  alias Starling.Client.Peer
  alias Starling.{Lock, Request, Telemetry, Wire}

  @max_pause_ms 1_000
  @min_pause_ms 20
  @max_notice_ms 3_000

  # A stream fills a connection again and again, so one that was full counts as full for this long.
  @full_ms 3_000

  @typedoc """
  Whether to `:kill` a holder that traps exits, and whether the lock `:expires`. The guard sets
  `:signaled` to 1 when it has sent a signal.
  """
  @type options :: %{kill: boolean(), expires: boolean(), signaled: :atomics.atomics_ref()}

  @doc "Guards the calling process, which has just got the lock."
  @spec start(Peer.route(), Lock.t(), options()) :: {:ok, pid()} | {:error, Starling.reason()}
  def start(route, lock, options) do
    state = %{lock: lock, holder: self(), deadline: Wire.now(), phase: :holding, asked: %{}}
    state = Map.merge(state, %{notice_ms: 0, warnings: 0, full_until: Wire.now()})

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

  @doc """
  When this returns, the guard sends no further signal. Warnings that the caller has not read are
  dropped, since it has finished in time.
  """
  @spec stop(pid()) :: :ok
  def stop(guard) do
    monitor = Process.monitor(guard)
    send(guard, :stop)

    receive do
      {:DOWN, ^monitor, _, _, {:warnings, count}} when count > 0 -> flush(guard)
      {:DOWN, ^monitor, _, _, _} -> :ok
    end
  end

  @spec flush(pid()) :: :ok
  defp flush(guard), do: receive(do: ({:EXIT, ^guard, _} -> flush(guard)), after: (0 -> :ok))

  @spec confirm(Peer.route(), map(), term()) :: {:ok, map()} | {:error, Starling.reason()}
  defp confirm(route, state, question) do
    sent = Wire.now()

    case Request.ask(route, question) do
      {:error, _} = error -> error
      answer -> {:ok, state |> Map.put(:question, question) |> answered(answer, sent)}
    end
  end

  @spec answered(map(), term(), integer()) :: map()
  defp answered(state, {:ok, millis}, sent), do: confirmed(state, sent, millis)
  defp answered(state, _lost, _sent), do: %{state | phase: :told}

  @spec confirmed(map(), integer(), integer()) :: map()
  defp confirmed(state, sent, millis) do
    notice_ms = millis |> div(5) |> max(state.notice_ms) |> min(@max_notice_ms)
    state = %{state | deadline: sent + early(millis), notice_ms: notice_ms}
    renewed? = state.phase == :warned and Wire.left(state.deadline) > 2 * notice_ms
    if renewed?, do: %{state | phase: :holding}, else: state
  end

  # Leaves time for the timer to be late.
  @spec early(integer()) :: integer()
  defp early(millis), do: millis - min(div(millis, 50), 250)

  # A holder that is `:warned` has got a signal from this process; one that is `:told` has got it from
  # the node, or from the end of the connection.
  @spec watch(map(), integer()) :: term()
  defp watch(%{phase: :told, kill: false}, _ask_at), do: :ok

  defp watch(%{asked: asked} = state, ask_at) do
    receive do
      :stop ->
        exit({:warnings, state.warnings})

      {:DOWN, _, _, _, _} ->
        :ok

      {[:alias | id], answer} when is_map_key(asked, id) ->
        watch(answered(%{state | asked: Map.delete(asked, id)}, answer, asked[id]), ask_at)
    after
      Wire.left(min(ask_at, next_step(state))) ->
        if Wire.now() >= state.deadline,
          do: expire(state),
          else: state |> warn_if_due() |> ask() |> note_if_full() |> watch(next_question(state))
    end
  end

  @spec next_step(map()) :: integer()
  defp next_step(%{deadline: deadline} = state) do
    if state.kill and state.phase == :holding and traps?(state.holder),
      do: deadline - state.notice_ms,
      else: deadline
  end

  @spec traps?(pid()) :: boolean()
  defp traps?(pid), do: Process.info(pid, :trap_exit) == {:trap_exit, true}

  @spec warn_if_due(map()) :: map()
  defp warn_if_due(state), do: if(Wire.now() >= next_step(state), do: signal(state), else: state)

  @spec next_question(map()) :: integer()
  defp next_question(state),
    do:
      Wire.now() +
        (Wire.left(state.deadline) |> div(4) |> max(@min_pause_ms) |> min(@max_pause_ms))

  @spec ask(map()) :: map()
  defp ask(%{phase: :told} = state), do: state

  defp ask(state) do
    sent = Wire.now()

    case Wire.post(state.lock.node, state.question) do
      {:ok, id} -> put_in(state.asked[id], sent)
      {:error, :busy} -> state
      {:error, :noconnection} -> %{state | phase: :told}
    end
  end

  @spec note_if_full(map()) :: map()
  defp note_if_full(state),
    do:
      if(Wire.full?(state.lock.node),
        do: %{state | full_until: Wire.now() + @full_ms},
        else: state
      )

  # OTP 25 corrupts the heap of a process, and a scheduler then loops for ever, if a signal with a
  # compound reason ends it while it has two links or monitors over a full connection, as a
  # holder has. OTP 27 does not.
  @spec reason(map(), String.t()) :: term()
  defp reason(state, why) do
    affected? = String.to_integer(System.otp_release()) < 27

    if affected? and Wire.now() < state.full_until and not traps?(state.holder),
      do: :lock_lost,
      else: {:lock_lost, state.lock.name, why}
  end

  @spec signal(map()) :: map()
  defp signal(%{phase: :holding, lock: %{node: node}} = state) do
    why =
      cond do
        not state.expires -> "#{node} has not confirmed it in time"
        Wire.now() < state.deadline -> "it is about to reach its maximum holding time"
        true -> "it has reached its maximum holding time"
      end

    Process.exit(state.holder, reason(state, why))
    :atomics.put(state.signaled, 1, 1)
    %{state | phase: :warned, warnings: state.warnings + 1}
  end

  defp signal(state), do: state

  @spec expire(map()) :: term()
  defp expire(%{lock: lock, holder: holder} = state) do
    signal(state)
    if state.kill, do: Process.exit(holder, :kill)

    # The node may only be slow, and would renew the lock for a holder that traps exits.
    if state.phase != :told and not state.expires do
      # With this, the node still guards what the holder saves.
      Wire.tell(lock.node, {:expired, lock.name}, holder)
      Wire.tell(lock.node, {:unlock, lock.name}, holder)
      # A handler may block, and the holder may wait for the end of this process.
      spawn(fn -> Telemetry.emit([:lock, :expired], %{name: lock.name, node: lock.node}) end)
    end
  end
end
