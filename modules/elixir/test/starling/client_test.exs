defmodule Starling.ClientTest do
  use Starling.Test.Case, async: true

  import ExUnit.CaptureLog

  alias Starling.Client

  @not_ready {:error, {:not_ready, "no data"}}

  setup do
    [a, b] = Fake.nodes()
    Enum.each([a, b], &Fake.restart/1)
    %{a: a, b: b}
  end

  # Waits until the client has heard from a number of nodes.
  defp start_client(nodes, count) do
    start_supervised!({Client, name: Swarm, nodes: nodes})
    eventually(fn -> length(Client.nodes(Swarm)) == count end)
  end

  defp used, do: with({:ok, node} <- Starling.Map.fetch(Swarm, "m", "k"), do: node)

  describe "the choice of a node" do
    test "prefers the first, also when it returns", %{a: a, b: b} do
      start_client([a, b], 2)
      assert used() == a
      Fake.stop(a)
      assert used() == b
      Fake.restart(a, status: Fake.status(:ready, [b]))
      eventually(fn -> used() == a end)
    end

    test "follows members that were never listed", %{a: a, b: b} do
      Fake.answer(a, :status, Fake.status(:ready, [b]))
      start_client(a, 2)
      assert used() == a
      Fake.stop(a)
      assert used() == b
    end

    test "returns to a listed node only when that has met the others", %{a: a, b: b} do
      Fake.answer(a, :status, Fake.status(:ready, [b]))
      start_client(a, 2)
      Fake.stop(a)
      assert used() == b
      Fake.restart(a)
      eventually(fn -> Client.nodes(Swarm) == [{b, :ready}, {a, :ready}] end)
      Fake.answer(a, :status, Fake.status(:ready, [b]))
      eventually(fn -> used() == a end)
    end

    test "finds a connected node of the same swarm, but none of another", %{a: a, b: b} do
      Fake.answer(b, :status, Fake.status(:ready, [], "other"))
      start_client(a, 1)
      Fake.stop(a)
      eventually(fn -> used() == {:error, :noproc} end)
      Fake.restart(b)
      eventually(fn -> used() == b end)
    end

    test "takes any connected node with :auto", %{a: a, b: b} do
      Fake.stop(a)
      start_client(:auto, 1)
      assert used() == b
    end

    test "ranks a ready node above one that has no majority, leaves or joins", %{a: a, b: b} do
      for state <- [:unready, :leaving, :joining] do
        Fake.answer(a, :status, Fake.status(state))
        start_client([a, b], 2)
        assert Client.nodes(Swarm) == [{b, :ready}, {a, state}]
        stop_supervised!(Swarm)
      end
    end
  end

  describe "a request" do
    test "goes on if the node lacks the data or does not know it", %{a: a, b: b} do
      start_client([a, b], 2)

      for refusal <- [@not_ready, :unknown] do
        Fake.answer(a, :get, refusal)
        assert used() == b
      end
    end

    test "waits for a node that is about to have the data", %{a: a} do
      start_client(a, 1)
      Fake.answer(a, :get, @not_ready)
      Fake.observe(a, :get)
      read = Task.async(&used/0)
      assert_receive {:asked, ^a, {:get, _, _}}
      Fake.answer(a, :get, nil)
      assert Task.await(read, 30_000) == a
    end

    test "sees what the client has written through the last node", %{a: a, b: b} do
      start_client([a, b], 2)
      Fake.answer(a, :data_version, %{written: 1})
      Fake.answer(b, :has_version, {:exactly, false})
      Enum.each([:has_version, :get], &Fake.observe(b, &1))
      :ok = Starling.Map.put(Swarm, "m", "k", 1)
      Fake.answer(a, :status, Fake.status(:leaving))
      eventually(fn -> hd(Client.nodes(Swarm)) == {b, :ready} end)
      read = Task.async(&used/0)

      for _ <- 1..2 do
        assert_receive {:asked, ^b, request}
        assert request == {:has_version, %{written: 1}}
      end

      Fake.answer(b, :has_version, nil)
      assert Task.await(read, 30_000) == b
    end

    test "does not read through the caller's mailbox", %{a: a} do
      start_client(a, 1)
      assert used() == a
      for n <- 1..100_000, do: send(self(), n)
      {:reductions, before} = Process.info(self(), :reductions)
      for _ <- 1..20, do: used()
      {:reductions, later} = Process.info(self(), :reductions)
      assert later - before < 1_000_000
    end

    test "names the cause of a failure" do
      assert Starling.Map.all([], "m") == {:error, :noconnection}
      assert Starling.Map.all(:"gone@127.0.0.1", "m") == {:error, :noconnection}
      assert Starling.Map.all(Typo, "m") == {:error, {:no_client, Typo}}
      assert Starling.subscribe(Typo, :data) == {:error, {:no_client, Typo}}
      assert_raise ArgumentError, fn -> Starling.Map.all("jvm@host", "m") end
      assert_raise ArgumentError, fn -> Client.start_link(nodes: :auto) end
      assert_raise ArgumentError, ~r/:wait/, fn -> Starling.Lock.acquire([], "l", wait: :long) end
      assert_raise ArgumentError, fn -> Client.start_link(name: Swarm, nodes: ["jvm@host"]) end
    end

    test "publishes with a time limit", %{a: a} do
      Fake.restart(a, publish: :unknown)
      Fake.observe(a, :publish)
      start_client(a, 1)
      assert {:error, {:unknown_request, _}} = Starling.Topic.publish(Swarm, "t", 1)
      assert_received {:asked, _, {:publish, "t", 1, :high, 3_000}}
    end
  end

  test "all work leaves a silent node, and no write is repeated", %{a: a, b: b, name: name} do
    start_client([a, b], 2)
    Enum.each([:count, :subscribe], &Fake.observe(b, &1))
    Fake.observe(a, :subscribe)
    {:ok, _} = Starling.subscribe(Swarm, :data)
    assert_receive {:asked, ^a, {:subscribe, :data, stale}}
    Fake.answer(a, :any, :silence)

    write = Task.async(fn -> Starling.Counter.add(Swarm, "c", 1, timeout: 600_000) end)
    lock = Task.async(fn -> Starling.Lock.run(Swarm, name, [wait: 600_000], &elem(&1, 2)) end)
    assert used() == b
    assert {:error, {:outcome_unknown, _}} = Task.await(write, 30_000)
    assert Task.await(lock, 30_000) == {:ok, b}
    refute_received {:asked, ^b, {:ack, _, _, _}}

    assert_receive {:asked, ^b, {:subscribe, :data, relay}}
    send(stale, {:starling, :late})
    send(relay, {:starling, :fresh})
    for event <- [{:missed, :unknown}, :fresh], do: assert(next_event() == event)
  end

  test "a node that answers requests is not silent, however late its status is", %{a: a, b: b} do
    start_client([a, b], 2)
    Fake.answer(a, :status, :silence)

    for _ <- 1..45 do
      assert Starling.Map.fetch(Swarm, "m", "k") == {:ok, a}
      Process.sleep(100)
    end
  end

  defp next_event, do: with({_, event} <- assert_receive({:starling, _}), do: event)

  test "messages come only from the node that was named", %{a: a, b: b} do
    Fake.answer(a, :status, Fake.status(:ready, [b]))
    start_client(a, 2)
    Enum.each([a, b], &Fake.observe(&1, :subscribe))
    for topic <- [:messages, :data], do: {:ok, _} = Starling.subscribe(Swarm, topic)
    assert_receive {:asked, ^a, {:subscribe, :messages, relay}}

    Fake.answer(a, :any, :silence)
    assert_receive {:asked, ^b, {:subscribe, :data, _}}
    send(relay, {:starling, :after_a_fade})
    assert_receive {:starling, :after_a_fade}

    Fake.stop(a)
    await_end(relay)
    Fake.restart(a, subscribe: {:error, :not_yet})
    Fake.observe(a, :subscribe)
    assert_receive {:asked, ^a, {:subscribe, :messages, _}}
    refute_received {:asked, ^b, {:subscribe, :messages, _}}
  end

  test "messages move between nodes that were both named", %{a: a, b: b} do
    start_client([a, b], 2)
    Fake.observe(b, :subscribe)
    {:ok, _} = Starling.subscribe(Swarm, :messages)
    Fake.stop(a)
    assert_receive {:asked, ^b, {:subscribe, :messages, _}}
  end

  describe "subscribers" do
    setup %{a: a, b: b} do
      start_client([a, b], 2)
      Enum.each([a, b], &Fake.observe(&1, :subscribe))
    end

    test "share one place, which the last one frees", %{a: a} do
      all = for _ <- 1..1_500, do: elem(Starling.Topic.subscribe(Swarm, "t"), 1)
      assert_receive {:asked, ^a, {:subscribe, {:topic, "t"}, relay}}
      refute_received {:asked, _, _}
      send(relay, {:starling, :one})
      for _ <- all, do: assert(next_event() == :one)
      Enum.each(all, &Starling.unsubscribe/1)
      await_end(relay)
    end

    test "each begin with all members of a tag" do
      {:ok, _} = Starling.Tags.watch(Swarm, zone: "1")
      assert_receive {:asked, _, {:subscribe, {:tags, filter}, relay}}
      update = %{members: [:x, :y], added: [:y], removed: [], changed: []}
      send(relay, {:starling, {:tags, filter, update}})
      assert next_event() == {:tags, filter, update}
      {:ok, _} = Starling.Tags.watch(Swarm, zone: "1")
      assert next_event() == {:tags, filter, %{update | added: [:x, :y]}}
    end

    test "learn of a refusal, also by a later node", %{a: a, b: b} do
      Fake.answer(a, {:subscribe, :nodes}, {:error, "no room"})
      assert Starling.subscribe(Swarm, :nodes) == {:error, "no room"}
      {:ok, _} = Starling.subscribe(Swarm, :data)
      Fake.answer(b, :subscribe, {:error, "full"})

      assert capture_log(fn ->
               Fake.stop(a)
               assert next_event() == {:missed, :unknown}
             end) =~ "the subscription to :data is refused: full"

      Fake.answer(b, :subscribe, nil)
      assert next_event() == {:missed, :unknown}
    end

    test "outlast a restart of the client" do
      {:ok, _} = Starling.subscribe(Swarm, :data)
      assert_receive {:asked, _, {:subscribe, :data, _}}
      Process.exit(Process.whereis(Swarm), :kill)
      assert_receive {:asked, _, {:subscribe, :data, relay}}
      assert next_event() == {:missed, :unknown}
      send(relay, {:starling, :again})
      assert_receive {:starling, :again}
    end
  end

  test "a singleton gives its lock back to a node that leaves", %{a: a, b: b, name: name} do
    start_client([a, b], 2)
    Enum.each([a, b], &Fake.observe(&1, name))
    options = [nodes: Swarm, name: name, child: Job.spec(), lease: 600_000]
    start_supervised!({Starling.Singleton, options})
    assert_receive {:started, first}
    Fake.answer(a, :status, Fake.status(:leaving))
    assert_receive {:asked, ^a, {:unlock, _}}
    refute Process.alive?(first)
    assert_receive {:asked, ^b, {:lock, _, _}}
    assert_receive {:started, _second}
  end

  test "shards return to a node that has failed, if no other is ready", %{a: a, b: b} = context do
    Fake.answer(a, :own, {:error, "no room"})
    Fake.answer(b, :own, {:ok, %{}, 0})
    Fake.answer(b, :status, Fake.status(:unready))
    Fake.observe(a, :own)
    start_client([a, b], 2)
    job = Job.spec()
    options = [nodes: Swarm, name: context.name, count: 1, child: fn _, _ -> job end]
    start_supervised!({Starling.Shards, options})
    assert_receive {:asked, ^a, _}
    Fake.answer(a, :own, nil)
    assert_receive {:started, _}
  end

  test "a name belongs to the highest token on any node", %{a: a, b: b, name: name} do
    start = fn node, token ->
      Fake.answer(node, :lock, {:ok, token})
      options = [nodes: node, name: name, child: Job.spec(), lease: 600_000]
      spec = Starling.Singleton.child_spec(options)
      {:ok, _} = :erpc.call(node, :supervisor, :start_child, [:kernel_safe_sup, spec])

      on_exit(fn ->
        :erpc.call(node, :supervisor, :terminate_child, [:kernel_safe_sup, spec.id])
      end)

      assert_receive {:started, job}
      job
    end

    for {node, token} <- [{b, {1, 1, b}}, {a, {1, 2, a}}] do
      job = start.(node, token)
      eventually(fn -> GenServer.whereis(Starling.Singleton.via(name)) == job end)
    end
  end

  test "the clients for lists of nodes are limited" do
    for n <- 1..300, do: {:ok, _} = Client.find([:"n#{n}"])
    assert :ets.info(Starling.Directory, :size) == 256
  end
end
