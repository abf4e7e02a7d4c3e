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

  @doc """
  Sends a request. The answer arrives as `{[:alias | id], answer}`. The connection is `:busy` while
  an earlier request of the caller waits for room.
  """
  @spec post(node(), term()) :: {:ok, reference()} | {:error, :noconnection | :busy}
  def post(node, request) do
    id = :erlang.alias([:reply])

    case post(node, id, request) do
      :ok ->
        {:ok, id}

      error ->
        :erlang.unalias(id)
        error
    end
  end

  @doc "Same as `post/2`, with an alias that the caller has made."
  @spec post(node(), reference(), term()) :: :ok | {:error, :noconnection | :busy}
  def post(node, id, request) do
    if courier(node), do: {:error, :busy}, else: deliver(node, call(self(), id, request))
  end

  @doc "Same as `post/3`, but only if the connection has room now."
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
    with {:error, :busy} <- send_now(node, message) do
      earlier = courier(node)
      Process.put({__MODULE__, node}, spawn(fn -> carry(earlier, node, message) end))
      :ok
    end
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
