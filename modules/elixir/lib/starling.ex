defmodule Starling do
  @moduledoc """
  Uses the shared data, locks, tags, topics and shards of a Starling swarm, through its JVM nodes.

      {:ok, _} = Starling.Client.start_link(name: MyApp.Swarm, nodes: [:"jvm@127.0.0.1"])
      :ok = Starling.Map.put(MyApp.Swarm, "sessions", "s1", %{user: "eve"})

  The first argument of each function is the name of a `Starling.Client`. A JVM node or a list of
  them works too: the package then keeps a client for that list, for up to 256 different lists.

  A failure is `{:error, reason}`, see `t:reason/0`. If a node fails, a read goes to the next one.
  A write does so only if it is certain to have had no effect.
  """

  @typedoc "The name of a `Starling.Client`, a JVM node, or several in the order of preference."
  @type nodes :: atom() | node() | [node()]

  @typedoc """
  Why a request has failed:

    * `:noconnection`: no node answers, or its connection stays full. Nothing was sent.
    * `:noproc`: the node is still starting, or is not a Starling node.
    * `{:no_client, name}`: no client of that name runs.
    * `{:not_ready, text}`: for 20 seconds, all nodes lacked the data or were leaving. The request
      has had no effect.
    * `{:outcome_unknown, text}`: there was no answer in time. A write may still take effect.
    * `{:unknown_request, request}`: the nodes are older than this package. Nothing was done.
    * text: the node has refused the request.
  """
  @type reason ::
          :noconnection
          | :noproc
          | {:no_client, atom()}
          | {:not_ready | :outcome_unknown, String.t()}
          | {:unknown_request, term()}
          | String.t()
          | term()

  @typedoc """
  `:ack` says how many JVM nodes must have a write (default: `:local`), and `:timeout` how many
  milliseconds to wait for them (default: 4,000).
  """
  @type write_option :: {:ack, :local | :one | :majority | :all} | {:timeout, timeout()}

  @doc """
  Returns the JVM node that leads the swarm, with its fencing token, or `nil` if none does.
  `subscribe/2` with `:commander` reports changes.
  """
  @spec commander(nodes()) ::
          {:ok, %{node: node(), token: Starling.Lock.token()} | nil} | {:error, reason()}
  def commander(nodes), do: Starling.Request.read(nodes, :commander)

  @doc """
  Waits until the JVM node in use has each atomic call and each write with `ack: :majority` that
  has succeeded, on any node. Later reads and listings then see them. It fails as
  `Starling.Map.get_latest/4` does, after `:wait` milliseconds (default: 30,000).
  """
  @spec sync(nodes(), wait: timeout()) :: :ok | {:error, reason()}
  def sync(nodes, options \\ []),
    do: Starling.Map.Update.call(nodes, {:sync}, Keyword.validate!(options, [:wait]))

  @doc """
  Sends the events of a topic to the calling process as `{:starling, event}`, until that process
  ends or calls `unsubscribe/1`.

  The subscription outlasts the loss of its node, and can start before any node runs. If events
  were lost, the process receives `{:starling, {:missed, count}}` and should read the data again.
  The count is `:unknown` after a change of the node.

  `:messages` belong to one node, so they come only from a node that you have named, or from the one
  in use if the client has `nodes: :auto`. While none of the named nodes runs, the subscription
  waits.

  With `{:via, :messages}` or `{:via, {:topic, name}}`, each message arrives as
  `{:starling, {:via, relay, event}}`. `relay` is the node that has relayed it, or `nil`.

  All subscribers of a client to one topic share one place on the JVM node. If a node refuses the
  subscription, the result is an error; if a later one does, that is logged, and the process
  receives `:missed`. The client then tries again each second. See also `Starling.Topic.subscribe/2`
  and `Starling.Tags.watch/2`.
  """
  @spec subscribe(
          nodes(),
          :data | :commander | :nodes | :messages | {:via, :messages | {:topic, String.t()}}
        ) ::
          {:ok, pid()} | {:error, reason()}
  def subscribe(nodes, topic) when topic in [:data, :commander, :nodes, :messages],
    do: Starling.Subscription.start(nodes, topic, self())

  def subscribe(nodes, {:via, _} = topic), do: Starling.Subscription.start(nodes, topic, self())

  @doc "Ends a subscription. Events that have already arrived stay in the mailbox."
  @spec unsubscribe(pid()) :: :ok
  def unsubscribe(subscription) do
    GenServer.stop(subscription)
  catch
    :exit, {:noproc, _} -> :ok
  end
end
