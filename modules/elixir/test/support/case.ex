defmodule Starling.Test.Case do
  @moduledoc "What all tests need. Each has a `:name` of its own for locks and shards."

  use ExUnit.CaseTemplate

  using do
    quote do
      import Starling.Test.Case
      alias Starling.Test.{Fake, Job}
    end
  end

  setup context do
    %{name: "#{context.module} #{context.test} #{System.unique_integer()}"}
  end

  @doc "Waits until a function returns a true value, and returns that."
  @spec eventually(function(), non_neg_integer()) :: term()
  def eventually(fun, attempts \\ 3_000)
  def eventually(_fun, 0), do: flunk("the condition does not come true")

  def eventually(fun, attempts),
    do: fun.() || (Process.sleep(10) && eventually(fun, attempts - 1))

  @doc "Waits for the end of a process, and returns the reason."
  @spec await_end(pid()) :: term()
  def await_end(pid) do
    monitor = Process.monitor(pid)
    assert_receive {:DOWN, ^monitor, _, _, reason}
    reason
  end
end
