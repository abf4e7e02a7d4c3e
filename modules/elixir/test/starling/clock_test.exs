defmodule Starling.ClockTest do
  # Moves the clock that other tests use.
  use Starling.Test.Case, async: false

  alias Starling.{Clock, Lock, Singleton}

  setup %{name: name} do
    start_supervised!({Starling.Client, name: Sleepers, nodes: node()})
    Fake.observe(node(), name)
  end

  # After an hour of standby, the leads of the last reading are that much too low.
  defp stand_by, do: for(slot <- [2, 1], do: :atomics.sub(Clock.shared(), slot, 3_600_000))

  test "each standby counts, and a clock that is set does not" do
    clock = Clock.new(0, 0)
    assert Clock.standby(clock, 5, fn -> flunk("no jump") end) == 0
    assert Clock.standby(clock, 65_000, fn -> 65_000 end) == 65_000
    assert Clock.standby(clock, 900_000, fn -> 65_010 end) == 65_000
    assert Clock.standby(clock, 0, fn -> 65_000 end) == 65_000
    assert Clock.standby(clock, 5_000, fn -> 70_000 end) == 70_000
    assert Clock.standby(clock, 9_000, fn -> nil end) == 70_000
  end

  @tag skip: not File.exists?("/proc/uptime") && "needs /proc/uptime"
  test "a holder ends after a standby", %{name: name} do
    Fake.answer(node(), {:remaining, name}, {:ok, 600_000})

    work = fn _token ->
      Fake.answer(node(), {:remaining, name}, :silence)
      stand_by()
      Process.sleep(:infinity)
    end

    {_, monitor} = spawn_monitor(fn -> Lock.run(Sleepers, name, work) end)
    assert_receive {:DOWN, ^monitor, _, _, {:lock_lost, ^name, _}}
  end

  @tag skip: not File.exists?("/proc/uptime") && "needs /proc/uptime"
  test "a child ends after a standby without the help of its owner", %{name: name} do
    options = [nodes: Sleepers, name: name, child: {Job, {self(), []}}, lease: 600_000]
    singleton = start_supervised!({Singleton, options})
    assert_receive {:started, job}
    :sys.suspend(singleton)
    stand_by()
    await_end(job)
    :sys.resume(singleton)
  end
end
