defmodule Starling.Lock.Losses do
  @moduledoc false
  # A JVM node guards the writes of a process also after it has lost a lock, since it may have been
  # suspended. Once the process has taken the exit signal from its mailbox, the guard narrows to the
  # keys that it has used. The node learns that when the holder asks for the time of its lost lock.

  alias Starling.Lock

  @typedoc "The two senders of a signal: the node's `:links`, and the `:guard` if `:signaled` is 1."
  @type senders :: %{links: [pid()], guard: pid(), signaled: :atomics.atomics_ref()}

  @doc "Follows a lock of the calling process."
  @spec follow(Lock.t(), senders()) :: term()
  def follow(lock, senders),
    do: Process.put(__MODULE__, Map.put(all(), {lock.node, lock.name}, senders))

  @doc "Ends that."
  @spec forget(node(), String.t()) :: term()
  def forget(node, name), do: Process.put(__MODULE__, Map.delete(all(), {node, name}))

  @doc "Tells a node of the losses that the caller has read. `ask` sends a request to that node."
  @spec report(node(), (term() -> term())) :: :ok
  def report(node, ask) do
    held = all()
    {:links, links} = if held == %{}, do: {:links, []}, else: Process.info(self(), :links)
    linked = Map.new(links, &{&1, true})

    for {{^node, name}, senders} <- held, read?(senders, linked) do
      with {:error, text} when is_binary(text) <- ask.({:remaining, name, self()}),
           do: forget(node, name)
    end

    :ok
  end

  @spec all() :: %{{node(), String.t()} => senders()}
  defp all, do: Process.get(__MODULE__, %{})

  @spec read?(senders(), map()) :: boolean()
  defp read?(senders, linked) do
    guard = if :atomics.get(senders.signaled, 1) == 1, do: [senders.guard], else: []
    Enum.any?(guard ++ Enum.reject(senders.links, &linked[&1]), &(not unread?(&1)))
  end

  @spec unread?(pid()) :: boolean()
  defp unread?(sender) do
    # Turns the signals that have arrived into messages.
    mark = make_ref()
    send(self(), mark)
    receive do: (^mark -> :ok)
    {:messages, messages} = Process.info(self(), :messages)
    Enum.any?(messages, &match?({:EXIT, ^sender, _}, &1))
  end
end
