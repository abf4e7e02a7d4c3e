defmodule Starling.BootTest do
  # These tests need a time in which no connected node has a fake.
  use Starling.Test.Case, async: false

  import ExUnit.CaptureLog

  alias Starling.Client

  setup do
    nodes = [node() | Fake.nodes()]
    Enum.each(nodes, &Fake.stop/1)
    on_exit(fn -> Enum.each(nodes, &Fake.restart/1) end)
    start_supervised!({Client, name: Booting})
    %{a: hd(Fake.nodes())}
  end

  defp await_tick(tick), do: eventually(fn -> :sys.get_state(Booting).tick >= tick end)

  test "requests wait for the first node, and children do not warn", %{a: a, name: name} do
    log =
      capture_log(fn ->
        start_supervised!({Starling.Singleton, nodes: Booting, name: name, child: Job.spec([])})
        child = fn _, _ -> {Agent, fn -> nil end} end
        start_supervised!({Starling.Shards, nodes: Booting, name: name, count: 1, child: child})

        requests = [
          Task.async(fn -> Starling.Map.put(Booting, "m", "k", 1, timeout: 30_000) end),
          Task.async(fn -> Starling.Lock.run(Booting, "l", [wait: 30_000], fn _ -> :ran end) end)
        ]

        await_tick(5)
        # A read has no option for its time, and waits four seconds.
        read = Task.async(fn -> Starling.Map.fetch(Booting, "m", "k") end)
        Fake.restart(a)
        assert Task.await_many([read | requests], 30_000) == [{:ok, a}, :ok, {:ok, :ran}]
        assert_receive {:started, _}
      end)

    refute log =~ "[warning]"
  end

  test "a request ends with its own timeout, and all end with the start", %{name: name} do
    log =
      capture_log(fn ->
        start_supervised!({Starling.Singleton, nodes: Booting, name: name, child: Job.spec([])})
        read = Task.async(fn -> Starling.Map.fetch(Booting, "m", "k") end)
        assert Starling.Map.put(Booting, "m", "k", 1, timeout: 50) == {:error, :noconnection}
        assert Starling.Topic.publish(Booting, "t", 1, timeout: 50) == {:error, :noconnection}
        assert Starling.Lock.acquire(Booting, "l", wait: 50) == {:error, :noconnection}
        assert {:ok, _} = Starling.subscribe(Booting, :data)
        assert Task.yield(read, 0) == nil
        assert Task.await(read, 30_000) == {:error, :noconnection}
        await_tick(16)
        :sys.get_state(Booting)
      end)

    assert log =~ "does not run here: :noconnection"
  end

  test "calls with default options end before an enclosing GenServer.call does" do
    calls = [
      fn -> Starling.Map.put(Booting, "m", "k", 1) end,
      fn -> Starling.Set.add(Booting, "s", "e") end,
      fn -> Starling.Counter.add(Booting, "c", 1) end,
      fn -> Starling.Map.fetch(Booting, "m", "k") end,
      fn -> Starling.Map.update(Booting, "m", "k", 1, & &1) end,
      fn -> Starling.Topic.publish(Booting, "t", 1) end,
      fn -> Starling.Lock.acquire(Booting, "l") end
    ]

    patient = Task.async(fn -> Starling.Map.put(Booting, "m", "k", 1, timeout: :infinity) end)
    answers = calls |> Enum.map(&Task.async/1) |> Task.await_many(5_000)
    assert Enum.uniq(answers) == [{:error, :noconnection}]
    assert Task.shutdown(patient) == nil
  end

  test "the timeout also ends the wait for a connection that does not come about" do
    :sys.suspend(Booting)
    put = Task.async(fn -> Starling.Map.put(Booting, "m", "k", 1, timeout: 50) end)
    assert Task.await(put, 5_000) == {:error, :noconnection}
    :sys.resume(Booting)
  end

  test "without distribution, a request fails at once" do
    code = """
    {:ok, _} = Starling.Client.start_link(name: Swarm)
    answer = Starling.Map.fetch(Swarm, "m", "k")
    IO.inspect({answer, :sys.get_state(Swarm).tick < 10})
    """

    arguments = ["-pa", Path.dirname(:code.which(Starling)), "-e", code]
    assert System.cmd("elixir", arguments) == {"{{:error, :noconnection}, true}\n", 0}
  end
end
