defmodule Starling.Clock do
  @moduledoc false
  # The monotonic time plus the time in standby, in which that clock stops on Linux. The wall clock
  # then seems to jump. Only the uptime tells that from a clock that was set, so it is read after
  # each jump. All times are in milliseconds.

  @jump_ms 100

  # The slots of a clock: how far the wall clock and the uptime were ahead of the monotonic time at
  # the last jump, and the sum of all standbys.
  @wall 1
  @uptime 2
  @standby 3

  @spec now() :: integer()
  def now do
    monotonic = System.monotonic_time(:millisecond)
    monotonic + standby(shared(), System.os_time(:millisecond) - monotonic, &uptime_lead/0)
  end

  @doc "Returns the time in standby, given the leads of the wall clock and of the uptime."
  @spec standby(:atomics.atomics_ref(), integer(), function()) :: integer()
  def standby(clock, wall_lead, uptime_lead) do
    jump = wall_lead - :atomics.get(clock, @wall)

    if abs(jump) >= @jump_ms do
      lead = uptime_lead.() || :atomics.get(clock, @uptime)
      # Of several processes that notice the same jump, only one gets the difference.
      gained = min(jump, lead - :atomics.exchange(clock, @uptime, lead))
      if gained > div(@jump_ms, 2), do: :atomics.add(clock, @standby, gained)
      :atomics.put(clock, @wall, wall_lead)
    end

    :atomics.get(clock, @standby)
  end

  @spec new(integer(), integer()) :: :atomics.atomics_ref()
  def new(wall_lead, uptime_lead) do
    clock = :atomics.new(3, [])
    :atomics.put(clock, @wall, wall_lead)
    :atomics.put(clock, @uptime, uptime_lead)
    clock
  end

  @doc "Returns the clock of this VM."
  @spec shared() :: :atomics.atomics_ref()
  def shared do
    with nil <- :persistent_term.get(__MODULE__, nil) do
      wall_lead = System.os_time(:millisecond) - System.monotonic_time(:millisecond)
      :persistent_term.put(__MODULE__, new(wall_lead, uptime_lead() || 0))
      shared()
    end
  end

  # A raw file does not wait for the file server.
  @spec uptime_lead() :: integer() | nil
  defp uptime_lead do
    with {:ok, {:ok, text}} <- File.open("/proc/uptime", [:raw], &:file.read(&1, 64)),
         {seconds, _} <- Float.parse(text) do
      round(seconds * 1_000) - System.monotonic_time(:millisecond)
    else
      _ -> nil
    end
  end
end
