defmodule Starling do
  @moduledoc """
  Uses the shared data, locks, tags, topics and shards of a Starling swarm, through one of its JVM nodes.

  The first argument of each function is a JVM node, or a list of them. A request goes to the first
  one that is connected, or else to the first one that can be connected. Each node reads its own
  writes at once; another one may see them a moment later.

  A failure is `{:error, reason}`, see `t:reason/0`. No request is repeated.
  """

  @typedoc "A JVM node, or several in the order of preference."
  @type nodes :: node() | [node()]

  @typedoc """
  Why a request has failed:

    * `:noconnection`: no node can be connected. Nothing was sent.
    * `:noproc`: the node is still starting, or is not a Starling node.
    * `{:outcome_unknown, text}`: there was no answer in time. A write may still take effect.
    * text: the node has refused the request.
  """
  @type reason :: :noconnection | :noproc | {:outcome_unknown, String.t()} | String.t() | term()

  @typedoc """
  `:ack` says how many JVM nodes must have a write (default: `:local`), and `:timeout` how many
  milliseconds to wait for them (default: 4,000).
  """
  @type write_option :: {:ack, :local | :one | :majority | :all} | {:timeout, pos_integer()}

  @doc """
  Sends the events of a topic to the calling process as `{:starling, event}`, until that process
  ends or calls `unsubscribe/1`.

  The subscription outlasts the loss of its node, and can start before any node runs. If events
  were lost, the process receives `{:starling, {:missed, count}}` and should read the data again.
  The count is `:unknown` after a time without a node. See also `Starling.Topic.subscribe/2` and
  `Starling.Tags.watch/2`.
  """
  @spec subscribe(nodes(), :data | :commander | :nodes | :messages) ::
          {:ok, pid()} | {:error, reason()}
  def subscribe(nodes, topic) when topic in [:data, :commander, :nodes, :messages],
    do: Starling.Subscription.start(nodes, topic, self())

  @doc "Ends a subscription. Events that have already arrived stay in the mailbox."
  @spec unsubscribe(pid()) :: :ok
  def unsubscribe(subscription) do
    GenServer.stop(subscription)
  catch
    :exit, {:noproc, _} -> :ok
  end
end
