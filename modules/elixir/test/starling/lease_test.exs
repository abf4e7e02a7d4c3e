defmodule Starling.LeaseTest do
  use Starling.Test.Case, async: false

  alias Starling.{Client, Shards, Singleton}

  @token {1, 1, :jvm}

  setup %{name: name} do
    [a, b] = nodes = Fake.nodes()

    for node <- nodes do
      Fake.restart(node)
      Fake.observe(node, name)
      Fake.answer(node, {:own, name}, {:ok, %{0 => @token}, 60_000})
      Fake.answer(node, {:lock, name}, {:ok, @token})
    end

    start_supervised!({Client, name: Leased, nodes: nodes})
    eventually(fn -> Client.nodes(Leased) == [{a, :ready}, {b, :ready}] end)
    %{a: a, b: b, lease: {:shard, name, 0, @token}}
  end

  defp start_shard(name) do
    job = Job.spec()
    start_supervised!({Shards, nodes: Leased, name: name, count: 1, child: fn _, _ -> job end})
    assert_receive {:started, job}
    job
  end

  defp run(job, fun), do: GenServer.call(job, {:run, fun}, 30_000)
  defp put(name, key), do: Starling.Map.put(Leased, name, key, 1)

  # Returns a process of the job that is not linked to it, and writes when it is told to.
  defp survivor(job, name) do
    {:ok, pid} = run(job, fn -> Task.start(fn -> receive(do: (key -> put(name, key))) end) end)
    pid
  end

  test "all kinds of descendants name the lease, and no other process", %{name: name} = context do
    %{a: a, lease: lease} = context
    tasks = start_supervised!(Task.Supervisor)
    job = start_shard(name)

    starts = [
      child: & &1.(),
      spawned: &spawn(fn -> Task.await(Task.async(&1)) end),
      elsewhere: &Task.Supervisor.start_child(tasks, &1)
    ]

    for {kind, start} <- starts, key = "#{kind}" do
      run(job, fn -> start.(fn -> put(name, key) end) end)
      assert_receive {:asked, ^a, {:guarded, ^lease, {:ack, _, _, {:put, _, ^key, 1}}}}
    end

    put(name, "other")
    assert_receive {:asked, ^a, {:ack, _, _, {:put, _, "other", 1}}}
  end

  test "the child of a singleton names its lock, also in atomic calls", %{name: name} do
    start_supervised!({Singleton, nodes: Leased, name: name, child: Job.spec()})
    assert_receive {:started, job}
    run(job, fn -> Starling.Map.put_new(Leased, name, "k", 1) end)
    assert_receive {:asked, _, {:guarded, {:lock, ^name, @token}, {:put_new, _, "k", 1, _}}}
  end

  test "a guarded write goes to no other node, but a read does", %{name: name, a: a, b: b} do
    job = start_shard(name)
    refusal = {:error, {:not_ready, "leaving"}}
    Fake.answer(a, {:get, name}, refusal)
    assert run(job, fn -> Starling.Map.fetch(Leased, name, "k") end) == {:ok, b}
    Fake.answer(a, {:put, name}, {:error, :noconnection})
    assert run(job, fn -> put(name, "k") end) == {:error, :noconnection}
    refute_received {:asked, ^b, {:ack, _, _, _}}
  end

  test "a descendant that outlives a lost lease stays guarded", %{name: name, a: a} = context do
    %{lease: lease} = context
    job = start_shard(name)
    survivor = survivor(job, name)
    Fake.answer(a, {:own, name}, {:ok, %{0 => @token}, 0})
    await_end(job)
    assert_receive {:asked, ^a, {:own, _, _, running}} when running != %{}
    assert_receive {:asked, ^a, {:own, _, _, running}} when running == %{}
    send(survivor, "late")
    assert_receive {:asked, ^a, {:guarded, ^lease, _}}
  end

  test "a descendant that outlives a handover is free", %{name: name, a: a} do
    survivor = survivor(start_shard(name), name)
    stop_supervised!({Shards, name})
    send(survivor, "free")
    assert_receive {:asked, ^a, {:ack, _, _, {:put, _, "free", 1}}}
  end
end
