defmodule Starling.Wire do
  @moduledoc false
  # Calls the registered process `starling` of a JVM node without ever blocking the sender.
  #
  # `GenServer.call/3` does not suffice: once the buffer of a silent connection is full, the VM
  # suspends each process that sends to that node or monitors it, until the connection ends.

  @doc "Sends a request. The answer arrives as `{[:alias | id], answer}`."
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
    case :erlang.send({:starling, node}, call(self(), id, request), [:nosuspend, :noconnect]) do
      :ok -> :ok
      :nosuspend -> {:error, :busy}
      :noconnect -> {:error, :noconnection}
    end
  end

  @doc "Drops the answer to a request, whether or not it has arrived."
  @spec cancel(reference()) :: :ok
  def cancel(id) do
    :erlang.unalias(id)
    receive do: ({[:alias | ^id], _} -> :ok), after: (0 -> :ok)
  end

  @doc "Sends a request whose answer does not matter. Drops it if the connection is full or gone."
  @spec tell(node(), term()) :: :ok | {:error, :noconnection | :busy}
  def tell(node, request), do: with({:ok, id} <- post(node, request), do: cancel(id))

  @doc "Sends a request in the name of `caller`, and waits for room in the connection."
  @spec insist(node(), pid(), term()) :: :ok | :noconnect
  def insist(node, caller, request) do
    id = :erlang.alias()
    :erlang.unalias(id)
    :erlang.send({:starling, node}, call(caller, id, request), [:noconnect])
  end

  @doc "Returns the monotonic time in milliseconds, in which all deadlines are given."
  @spec now() :: integer()
  def now, do: System.monotonic_time(:millisecond)

  @doc "Returns the milliseconds until a deadline, or 0."
  @spec left(integer()) :: non_neg_integer()
  def left(deadline), do: max(deadline - now(), 0)

  @spec call(pid(), reference(), term()) :: tuple()
  defp call(caller, id, request), do: {:"$gen_call", {caller, [:alias | id]}, request}
end
