defmodule Starling.Topic do
  @moduledoc "A named channel that Elixir and Java programs share. Nothing is stored."

  alias Starling.Request

  @typedoc "What has become of a message, for each JVM node that has a subscriber."
  @type receipt :: %{node() => :sent | :delivered | {:error, atom()}}

  @doc """
  Sends a value to all subscribers, and waits for the outcome.

  The `:priority` is `:critical`, `:high` (default), `:normal` or `:low`. Only a critical message
  is confirmed, as `:delivered`. A node that has not taken the message after `:timeout`
  milliseconds has the outcome `{:error, :queued}`, and may still get it. The default is 3,000, and
  60,000 for a critical message, for which a JVM node retries it. Other messages do not wait for a
  node that has been silent for a second; it has the same outcome.
  """
  @spec publish(Starling.nodes(), String.t(), term(), keyword()) ::
          {:ok, receipt()} | {:error, Starling.reason()}
  def publish(nodes, name, value, options \\ []) do
    options = Keyword.validate!(options, [:timeout, priority: :high])
    priority = options[:priority]
    given = options[:timeout] && Request.millis(:timeout, options[:timeout])
    timeout = given || if(priority == :critical, do: 60_000, else: 3_000)

    attempt = fn _client, route ->
      Request.ask(route, {:publish, name, value, priority, timeout}, timeout)
    end

    Request.run(nodes, :publish, timeout, attempt, timeout)
  end

  @doc """
  Sends each value to the calling process as `{:starling, {:topic, name, from, value}}`, until that
  ends or calls `Starling.unsubscribe/1`. `from` is the JVM node of the publisher, or its own node
  if that has only the right `send-own`.

  In place of lost messages it receives `{:starling, {:missed, {:topic, name}, count}}`. The count
  is `:unknown` if nobody can tell, as after a change of the node or the crash of a member.
  """
  @spec subscribe(Starling.nodes(), String.t()) :: {:ok, pid()} | {:error, Starling.reason()}
  def subscribe(nodes, name), do: Starling.Subscription.start(nodes, {:topic, name}, self())
end
