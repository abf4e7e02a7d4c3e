defmodule Starling.LockTest do
  use Starling.Test.Case, async: true

  alias Starling.Lock

  setup %{name: name} do
    start_supervised!({Starling.Client, name: Locks, nodes: node()})
    Fake.observe(node(), name)
  end

  # Holds the lock in another process, and makes its node silent.
  defp silence_holder(name, trap?, hold) do
    test = self()

    {holder, monitor} =
      spawn_monitor(fn ->
        Process.flag(:trap_exit, trap?)
        hold.(fn -> send(test, :inside) end)
      end)

    assert_receive :inside
    Fake.answer(node(), {:remaining, name}, {:ok, 300})
    for _ <- 1..2, do: assert_receive({:asked, _, {:remaining, _, ^holder}})
    Fake.answer(node(), {:remaining, name}, :silence)
    assert_receive {:DOWN, ^monitor, _, _, reason}
    reason
  end

  defp run_for_ever(name),
    do: &Lock.run(Locks, name, fn _ -> &1.() && Process.sleep(:infinity) end)

  test "the holder ends when its node no longer confirms the lock", %{name: name} do
    assert {:lock_lost, ^name, _} = silence_holder(name, false, run_for_ever(name))
  end

  test "one that traps exits is killed inside run", %{name: name} do
    assert silence_holder(name, true, run_for_ever(name)) == :killed
  end

  test "one that traps exits is told after acquire, and the lock is freed", %{name: name} do
    hold = fn inside ->
      {:ok, _} = Lock.acquire(Locks, name)
      inside.()
      receive do: ({:EXIT, _, {:lock_lost, ^name, _}} -> exit(:told))
    end

    assert silence_holder(name, true, hold) == :told
    assert_receive {:asked, _, {:unlock, _}}
  end

  test "an earlier release confirms it with its list of locks", %{name: name} do
    token = {1, 1, :old}
    Fake.answer(node(), {:lock, name}, {:ok, token})
    Fake.answer(node(), {:remaining, name}, :unknown)
    Fake.answer(node(), :locks, [%{name: name, token: token, remaining_ms: 1_500}])
    Fake.observe(node(), :locks)
    Process.flag(:trap_exit, true)
    {:ok, _} = Lock.acquire(Locks, name)
    for _ <- 1..2, do: assert_receive({:asked, _, :locks})
    Fake.answer(node(), :locks, :silence)
    assert_receive {:EXIT, _, {:lock_lost, ^name, _}}
  end

  test "one that is gone before it is confirmed does not count as taken", %{name: name} do
    Fake.answer(node(), {:remaining, name}, {:error, "that process does not hold that lock"})
    assert {:error, _} = Lock.acquire(Locks, name)
  end

  test "only the holder can release it, and nothing guards it afterwards", %{name: name} do
    {:ok, lock} = Lock.acquire(Locks, name)
    %{guard: guard} = Process.get({Lock, node(), name})
    assert {:error, _} = Task.await(Task.async(fn -> Lock.release(lock) end))
    assert Lock.release(lock) == :ok
    refute Process.alive?(guard)
  end
end
