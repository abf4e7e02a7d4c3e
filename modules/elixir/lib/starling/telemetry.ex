defmodule Starling.Telemetry do
  @moduledoc """
  The events that this package emits if your application uses `:telemetry`.

  | event | when | metadata |
  | --- | --- | --- |
  | `[:starling, :request, :stop]` | a function has its result | `:client`, `:request` (such as `:get`), `:result` (`:ok` or `:error`) |
  | `[:starling, :client, :switch]` | a client uses another JVM node | `:client`, `:from`, `:to`; `nil` stands for no node |
  | `[:starling, :child, :start]` | the child of a singleton or shard has started | `:name`, `:shard` (`nil` for a singleton), `:token`, `:pid` |
  | `[:starling, :child, :stop]` | it has ended, or has failed to start | `:name`, `:shard`, `:token`, `:reason` |
  | `[:starling, :lock, :expired]` | a holder is stopped because its JVM node has not confirmed the lock | `:name`, `:node` |
  | `[:starling, :subscription, :lost]` | a subscription has lost its node | `:client`, `:topic` |
  | `[:starling, :subscription, :refused]` | a node has refused it | `:client`, `:topic`, `:reason` |

  The first event measures the `:duration` in native time units, the others `count: 1`. The
  `:client` is the name of a `Starling.Client`, or the list of nodes that was given in its place.
  """

  @doc false
  @spec emit([atom()], map(), map()) :: :ok
  def emit(event, measurements \\ %{count: 1}, metadata) do
    # Whoever attaches a handler loads the module.
    if function_exported?(:telemetry, :execute, 3),
      do: apply(:telemetry, :execute, [[:starling | event], measurements, metadata])

    :ok
  end
end
