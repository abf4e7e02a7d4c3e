if not Node.alive?() do
  System.cmd("epmd", ["-daemon"])
  {:ok, _} = Node.start(:"starling_test_#{System.pid()}@127.0.0.1")
end

Starling.Test.Fake.start_nodes()
ExUnit.start(capture_log: true, assert_receive_timeout: 30_000, max_cases: 8)
