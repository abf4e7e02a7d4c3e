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

  # The first answer sets the notice to three seconds, and all later ones are within that.
  defp run_until_warned(name, then) do
    Process.flag(:trap_exit, true)

    Lock.run(Locks, name, fn _ ->
      Fake.answer(node(), {:remaining, name}, {:ok, 3_000})
      then.()
    end)
  end

  test "one that traps exits is told inside run while it has time to stop", %{name: name} do
    stop = fn ->
      assert_receive {:EXIT, _, {:lock_lost, ^name, _}}
      :stopped
    end

    assert run_until_warned(name, stop) == {:ok, :stopped}
    assert_received {:asked, _, {:unlock, _}}
  end

  test "one that returns in time is left with no signal", %{name: name} do
    warned? = fn -> self() |> Process.info(:messages) |> elem(1) |> List.keymember?(:EXIT, 0) end
    assert run_until_warned(name, fn -> eventually(warned?) end) == {:ok, true}
    refute warned?.()
  end

  test "a failed release is an error of run only if a write may be lost", %{name: name} do
    Fake.answer(node(), {:unlock, name}, {:error, {:unavailable, "no majority"}})
    put = fn ack -> fn _ -> Starling.Map.put(Locks, "m", "k", 1, ack: ack) end end
    assert {:error, {:outcome_unknown, _}} = Lock.run(Locks, name, put.(:local))
    assert Lock.run(Locks, name, put.(:majority)) == {:ok, :ok}
    assert Lock.run(Locks, name, [data: :none], put.(:local)) == {:ok, :ok}
    assert Lock.run(Locks, name, fn _ -> Starling.Counter.add(Locks, "c", 1) end) == {:ok, :ok}
  end

  test "an infinite wait outlasts the longest one that a node accepts", %{name: name} do
    Fake.answer(node(), {:lock, name}, {:error, {:taken, "by another"}})
    waiter = Task.async(fn -> Lock.run(Locks, name, [wait: :infinity], fn _ -> :mine end) end)
    for _ <- 1..2, do: assert_receive({:asked, _, {:lock, _, _}})
    Fake.answer(node(), {:lock, name}, nil)
    assert Task.await(waiter, 30_000) == {:ok, :mine}
  end

  test "one that traps exits is told after acquire, and the lock is freed", %{name: name} do
    hold = fn inside ->
      {:ok, _} = Lock.acquire(Locks, name)
      inside.()
      receive do: ({:EXIT, _, {:lock_lost, ^name, _}} -> exit(:told))
    end

    assert silence_holder(name, true, hold) == :told
    assert_receive {:asked, _, {:expired, _}}
    assert_receive {:asked, _, {:unlock, _}}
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
