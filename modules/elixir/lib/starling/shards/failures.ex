defmodule Starling.Shards.Failures do
  @moduledoc false
  # The recent failures of the child of one shard. Times are in milliseconds.

  @many 5

  # A child that runs for this long shows that it works.
  @works_ms 60_000

  @opaque t :: {non_neg_integer(), integer()}

  @doc "Returns the state of a child that has not failed."
  @spec none() :: t()
  def none, do: {0, 0}

  @doc "Counts a failed start or a crash."
  @spec add(t(), integer()) :: t()
  def add(failures, now), do: {recent(failures, now) + 1, now}

  @doc "Returns whether the child keeps failing."
  @spec many?(t(), integer()) :: boolean()
  def many?(failures, now), do: recent(failures, now) >= @many

  @spec recent(t(), integer()) :: non_neg_integer()
  defp recent({count, last}, now), do: if(now - last < @works_ms, do: count, else: 0)
end
