defmodule Starling.Wire do
  @moduledoc false
  # Calls the registered process `starling` of a JVM node without ever blocking the sender.
  #
  # `GenServer.call/3` does not suffice: once the buffer of a silent connection is full, the VM
  # suspends each process that sends to that node or monitors it, until the connection ends.
  #
  # Nor does it suffice to try again later: a process that streams refills the buffer as soon as it
  # has room. So a request that does not fit goes to a courier, a process that is suspended in the
  # sender's place. The sender's dictionary has its last courier, which no later request overtakes.
  #
  # What couriers carry is ahead of all later requests, also of the question whether the node lives.
  # So the callers of a client share a limit, beyond which only small requests get a courier.

  @backlog_bytes 1_000_000
  @small_bytes 1_000

  @doc """
  Sends a request. The answer arrives as `{[:alias | id], answer}`. The connection is `:busy` while
  an earlier request of the caller waits for room.
  """
  @spec post(node(), term()) :: {:ok, reference()} | {:error, :noconnection | :busy}
  def post(node, request) do
    id = :erlang.alias([:reply])

    case if(full?(node), do: {:error, :busy}, else: deliver(node, call(self(), id, request))) do
      :ok ->
        {:ok, id}

      error ->
        :erlang.unalias(id)
        error
    end
  end

  @doc """
  Same as `post/2`, with an alias that the caller has made. The connection is also `:busy` for a
  large request while `backlog`, which counts the bytes that couriers carry, is at its limit.
  """
  @spec post(node(), reference(), term(), :atomics.atomics_ref()) ::
          :ok | {:error, :noconnection | :busy}
  def post(node, id, request, backlog) do
    message = call(self(), id, request)

    with {:error, :busy} = busy <- send_now(node, message) do
      bytes = :erlang.external_size(request)

      if full?(node) or (bytes > @small_bytes and :atomics.get(backlog, 1) >= @backlog_bytes) do
        busy
      else
        hand_over(node, message, fn -> :atomics.sub(backlog, 1, bytes) end)
        # Last, so that a caller that is killed here cannot use up the limit for good.
        :atomics.add(backlog, 1, bytes)
      end
    end
  end

  @doc "Same as `post/4`, but only if the connection has room now."
  @spec offer(node(), reference(), term()) :: :ok | {:error, :noconnection | :busy}
  def offer(node, id, request), do: send_now(node, call(self(), id, request))

  @doc "Drops the answer to a request, whether or not it has arrived."
  @spec cancel(reference()) :: :ok
  def cancel(id) do
    :erlang.unalias(id)
    receive do: ({[:alias | ^id], _} -> :ok), after: (0 -> :ok)
  end

  @doc "Sends a request whose answer does not matter, in the name of `caller`."
  @spec tell(node(), term(), pid()) :: :ok | {:error, :noconnection}
  def tell(node, request, caller \\ self()) do
    id = :erlang.alias()
    :erlang.unalias(id)
    deliver(node, call(caller, id, request))
  end

  @doc "Returns whether a request of the caller waits for room."
  @spec full?(node()) :: boolean()
  def full?(node), do: courier(node) != nil

  @doc "Returns the time in milliseconds in which all deadlines are given. It counts a standby."
  @spec now() :: integer()
  def now, do: Starling.Clock.now()

  @doc "Returns the milliseconds until a deadline, or 0."
  @spec left(integer()) :: non_neg_integer()
  def left(deadline), do: max(deadline - now(), 0)

  @spec deliver(node(), tuple()) :: :ok | {:error, :noconnection}
  defp deliver(node, message) do
    with {:error, :busy} <- send_now(node, message), do: hand_over(node, message, fn -> :ok end)
  end

  @spec hand_over(node(), tuple(), (() -> term())) :: :ok
  defp hand_over(node, message, sent) do
    earlier = courier(node)

    courier =
      spawn(fn ->
        carry(earlier, node, message)
        sent.()
      end)

    Process.put({__MODULE__, node}, courier)
    :ok
  end

  @spec send_now(node(), tuple()) :: :ok | {:error, :noconnection | :busy}
  defp send_now(node, message) do
    case courier(node) || :erlang.send({:starling, node}, message, [:nosuspend, :noconnect]) do
      :ok -> :ok
      :noconnect -> {:error, :noconnection}
      _full -> {:error, :busy}
    end
  end

  @spec carry(pid() | nil, node(), tuple()) :: term()
  defp carry(nil, node, message), do: :erlang.send({:starling, node}, message, [:noconnect])

  defp carry(earlier, node, message) do
    monitor = Process.monitor(earlier)
    receive do: ({:DOWN, ^monitor, _, _, _} -> carry(nil, node, message))
  end

  @spec courier(node()) :: pid() | nil
  defp courier(node) do
    with pid when is_pid(pid) <- Process.get({__MODULE__, node}) do
      if not Process.alive?(pid), do: Process.delete({__MODULE__, node})
      Process.get({__MODULE__, node})
    end
  end

  @spec call(pid(), reference(), term()) :: tuple()
  defp call(caller, id, request), do: {:"$gen_call", {caller, [:alias | id]}, request}
end
