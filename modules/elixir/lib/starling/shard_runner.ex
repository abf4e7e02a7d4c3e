defmodule Starling.ShardRunner do
  @moduledoc false
  # Keeps the child of one shard running. A process of its own, since a child can take long to
  # start or stop, while its owner must renew the lease.

  require Logger

  alias Starling.Child

  @pause_ms 1_000

  @spec start_link(String.t(), (() -> Starling.Singleton.child())) :: pid()
  def start_link(what, child) do
    owner = self()

    spawn_link(fn ->
      Process.flag(:trap_exit, true)
      run(%{owner: owner, what: what, child: child})
    end)
  end

  # The runner ends when its child has.
  @spec stop(pid()) :: true
  def stop(runner), do: Process.exit(runner, :shutdown)

  # The child is linked to its runner, also while it starts.
  @spec kill(pid()) :: true
  def kill(runner) do
    with {:links, links} <- Process.info(runner, :links),
         do: for(pid <- links, is_pid(pid), pid != self(), do: Process.exit(pid, :kill))

    Process.exit(runner, :kill)
  end

  @spec run(map()) :: :ok
  defp run(%{owner: owner} = state) do
    case start(state.child) do
      {:ok, {pid, spec} = running} ->
        receive do
          {:EXIT, ^owner, :shutdown} -> Child.stop(running, :infinity)
          # Nobody would enforce the end of the lease.
          {:EXIT, ^owner, _} -> Child.stop(running, 0)
          {:EXIT, ^pid, reason} -> pause(state, restart?(spec[:restart], reason), reason)
        end

      {:error, failure} ->
        pause(state, failure != :ignore, failure)
    end
  end

  @spec start((() -> Starling.Singleton.child())) :: {:ok, Child.running()} | {:error, term()}
  defp start(child) do
    Child.start(child.())
  catch
    kind, reason -> {:error, {kind, reason, __STACKTRACE__}}
  end

  @spec restart?(atom(), term()) :: boolean()
  defp restart?(:temporary, _reason), do: false
  defp restart?(:transient, {:shutdown, _}), do: false
  defp restart?(:transient, reason), do: reason not in [:normal, :shutdown]
  defp restart?(_permanent, _reason), do: true

  @spec pause(map(), boolean(), term()) :: :ok
  defp pause(state, false, _reason), do: await(state, :infinity)

  defp pause(state, true, reason) do
    Logger.warning("the child of #{state.what} starts again in 1 s: #{inspect(reason)}")
    await(state, @pause_ms)
  end

  @spec await(map(), timeout()) :: :ok
  defp await(%{owner: owner} = state, millis) do
    receive do
      {:EXIT, ^owner, _} -> :ok
      {:EXIT, _failed_child, _} -> await(state, millis)
    after
      millis -> run(state)
    end
  end
end
