defmodule Starling.ShardsTest do
  use Starling.Test.Case, async: true

  alias Starling.Shards

  @token {1, 1, :jvm}

  setup %{name: name} do
    start_supervised!({Starling.Client, name: Groups, nodes: node()})
    Fake.observe(node(), name)
  end

  defp start(name, child) do
    options = [nodes: Groups, name: name, count: 2, child: child]
    start_supervised!({Shards, options}, id: :shards, restart: :temporary)
  end

  defp grant(name, shards, millis),
    do: Fake.answer(node(), {:own, name}, {:ok, Map.new(shards, &{&1, @token}), millis})

  test "each shard has a name, also after a failed start and a crash", %{name: name} do
    {test, attempts} = {self(), :atomics.new(1, [])}
    grant(name, [1], 60_000)

    start(name, fn 1, @token ->
      if :atomics.add_get(attempts, 1, 1) == 1, do: exit(:not_yet), else: {Job, {test, []}}
    end)

    for _ <- 1..2 do
      assert_receive {:started, job}
      eventually(fn -> GenServer.whereis(Shards.via(name, 1)) == job end)
      Process.exit(job, :kill)
    end

    assert GenServer.whereis(Shards.via(name, 0)) == nil
  end

  test "a shard is given back only when its whole tree has ended", %{name: name} do
    tree = Map.put(Job.under(Job.spec(shutdown: :infinity)), :shutdown, 100)
    start(name, fn _, _ -> tree end)
    assert_receive {:started, job}
    Job.occupy(job)
    assert_receive {:asked, _, {:own, _, _, running}} when running == %{}
    grant(name, [], 60_000)
    assert_receive {:asked, _, {:own, _, _, running}} when running == %{}
    refute Process.alive?(job)
  end

  test "shards are declined only when the children of all keep failing", %{name: name} do
    {test, job} = {self(), Job.spec()}

    crash = fn ->
      send(test, :crash)
      exit(:no_database)
    end

    grant(name, [0, 1], 60_000)

    start(name, fn
      0, _ -> Supervisor.child_spec({Task, crash}, restart: :permanent)
      1, _ -> job
    end)

    for _ <- 1..6, do: assert_receive(:crash)
    refute_received {:asked, _, {:decline, _}}
    grant(name, [0], 60_000)
    assert_receive {:asked, _, {:decline, ^name}}
  end

  test "failures count only while they follow each other within a minute" do
    alias Shards.Failures
    five = Enum.reduce(1..5, Failures.none(), &Failures.add(&2, &1))
    assert Failures.many?(five, 60_004)
    refute Failures.many?(five, 60_005)
    refute five |> Failures.add(70_000) |> Failures.many?(70_000)
  end

  test "a busy worker is killed when the lease ends", %{name: name} do
    tree = Job.under(Job.spec(shutdown: :infinity))
    start(name, fn _, _ -> tree end)
    assert_receive {:started, job}
    Job.occupy(job)
    Fake.answer(node(), {:own, name}, {:ok, %{0 => {1, 1, node()}}, 2_000})
    for _ <- 1..3, do: assert_receive({:asked, _, {:own, _, _, %{0 => _}}})
    Fake.answer(node(), {:own, name}, :silence)
    assert await_end(job) in [:killed, :noproc]
  end

  test "it leaves the group after its children have stopped", %{name: name} do
    job = Job.spec()
    start(name, fn _, _ -> job end)
    assert_receive {:started, job}
    stop_supervised!(:shards)
    assert_received {:terminating, ^job}
    assert_received {:asked, _, {:disown, _}}
  end
end
