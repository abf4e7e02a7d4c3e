defmodule Starling.TelemetryTest do
  use Starling.Test.Case

  setup do
    Process.register(self(), __MODULE__)

    # The package does not depend on the library.
    Code.compile_string("""
    defmodule :telemetry do
      def execute(event, measurements, metadata),
        do: send({Starling.TelemetryTest, node()}, {event, measurements, metadata})
    end
    """)

    on_exit(fn -> :code.delete(:telemetry) end)
  end

  test "clients, requests and children emit events", %{name: name} do
    here = node()
    start_supervised!({Starling.Client, name: Observed, nodes: here})
    assert_receive {[:starling, :client, :switch], %{count: 1}, %{client: Observed, to: ^here}}

    Starling.Set.add(Observed, "s", "x")
    assert_receive {[:starling, :request, :stop], %{duration: _}, %{request: :add, result: :ok}}

    start_supervised!({Starling.Singleton, nodes: Observed, name: name, child: Job.spec()}, id: 1)
    assert_receive {[:starling, :child, :start], _, %{name: ^name, shard: nil, pid: _}}
    stop_supervised!(1)
    assert_receive {[:starling, :child, :stop], _, %{name: ^name, reason: :shutdown}}
  end
end
