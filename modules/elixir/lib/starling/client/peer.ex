defmodule Starling.Client.Peer do
  @moduledoc false
  # What a client knows of one node, and the order in which it uses nodes.
  #
  # Times are ticks of the client. So a VM that was suspended does not take all others for silent.

  @silent_ticks 6

  @ranks %{ready: 0, unready: 1, leaving: 2, joining: 3, silent: 4}

  # `place` is the position in the user's list. A `stranger` is connected, but no member names it.
  # `status` is nil until the watcher has an answer, `heard` the tick of the last one.
  # `replies` is a flag that callers set when the node answers their requests.
  # `backlog` counts the bytes of their requests that couriers carry.
  defstruct [
    :place,
    :watcher,
    :status,
    :error,
    :replies,
    :backlog,
    stranger: false,
    heard: 0,
    retry: 0
  ]

  @type t :: %__MODULE__{}
  @type state :: :ready | :unready | :leaving | :joining | :silent
  @type route :: %{
          node: node(),
          watcher: pid(),
          state: state(),
          replies: :atomics.atomics_ref(),
          backlog: :atomics.atomics_ref()
        }

  @doc "Takes note of an answer."
  @spec answered(t(), Starling.Client.Watcher.status(), integer()) :: t()
  def answered(peer, status, tick) do
    replies = peer.replies || :atomics.new(1, [])
    backlog = peer.backlog || :atomics.new(1, [])
    %{peer | status: status, error: nil, heard: tick, replies: replies, backlog: backlog}
  end

  @doc "Takes note, in a caller's process, that the node has answered a request."
  @spec replied(route()) :: :ok
  def replied(route), do: :atomics.put(route.replies, 1, 1)

  @doc """
  Counts those answers as a sign of life. The watcher's question can wait for seconds behind a
  flood of requests, whose outcome would all be unknown if the client gave the node up.
  """
  @spec count_replies(t(), integer()) :: t()
  def count_replies(%{status: nil} = peer, _tick), do: peer

  def count_replies(peer, tick),
    do: if(:atomics.exchange(peer.replies, 1, 0) == 1, do: %{peer | heard: tick}, else: peer)

  @doc "Returns whether its watcher runs and has no answer yet."
  @spec pending?(t()) :: boolean()
  def pending?(peer), do: peer.watcher != nil and peer.status == nil

  @doc "Returns how the node can be used; `nil` if not at all."
  @spec state(t(), integer()) :: state() | nil
  def state(%{status: nil}, _tick), do: nil
  def state(%{heard: heard}, tick) when tick - heard > @silent_ticks, do: :silent
  def state(%{status: status}, _tick), do: status.state

  @doc "Returns the usable nodes, best first. Among unlisted equals, the `current` one stays first."
  @spec routes(%{node() => t()}, node() | nil, integer()) :: [route()]
  def routes(peers, current, tick) do
    for({node, peer} <- peers, state = state(peer, tick), do: {node, peer, state})
    |> Enum.sort_by(fn {node, peer, state} ->
      # A node that has restarted is ready and empty if it does not look for the others.
      apart? = current not in [nil, node | peer.status.members]
      # Spreads the clients over the nodes that nobody has listed.
      lot = :erlang.phash2({node(), node})
      # Each number is less than `nil`.
      {@ranks[state], apart?, peer.place, node != current, lot}
    end)
    |> Enum.map(fn {node, peer, state} ->
      %{
        node: node,
        watcher: peer.watcher,
        state: state,
        replies: peer.replies,
        backlog: peer.backlog
      }
    end)
  end
end
