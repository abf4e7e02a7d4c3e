defmodule Starling.Tags do
  @moduledoc """
  Finds and watches JVM nodes by their tags. Nodes that are down have none.

  A filter is a map or keyword list of the tags that a node must have, as atoms or text. An empty
  one matches all nodes with tags. In results, keys and values are text.
  """

  alias Starling.Request

  @type tags :: %{String.t() => String.t()}
  @type member :: %{node: node(), tags: tags()}
  @type filter :: map() | keyword()

  @doc "Returns the tags of a node."
  @spec of(Starling.nodes(), node()) :: {:ok, tags()} | {:error, Starling.reason()}
  def of(nodes, node), do: Request.read(nodes, {:tags, node})

  @doc "Returns the nodes that match, sorted by name."
  @spec find(Starling.nodes(), filter()) :: {:ok, [member()]} | {:error, Starling.reason()}
  def find(nodes, filter), do: Request.read(nodes, {:with_tags, Map.new(filter)})

  @doc """
  Sends `{:starling, {:tags, filter, update}}` to the calling process, at once and after each
  change, until `Starling.unsubscribe/1`. The filter is a map there. The update has the lists
  `:members`, `:removed`, `:added` and `:changed`.

  After a change of the node, `{:starling, {:missed, {:tags, filter}, :unknown}}` precedes an
  update in which all members count as added.
  """
  @spec watch(Starling.nodes(), filter()) :: {:ok, pid()} | {:error, Starling.reason()}
  def watch(nodes, filter),
    do: Starling.Subscription.start(nodes, {:tags, Map.new(filter)}, self())
end
