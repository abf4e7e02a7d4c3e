defmodule Starling.Application do
  @moduledoc false
  # Supervises what all users of the package share: the leases of children, the scope of
  # `Starling.Name`, and the directory.
  #
  # In a script that starts no application, the first use starts the same supervisor.

  use Application

  @supervisor Starling.Supervisor

  @impl true
  @spec start(Application.start_type(), term()) :: {:ok, pid()} | {:error, term()}
  def start(type, arguments) do
    with {:error, {:already_started, of_a_script}} <- start_link() do
      Supervisor.stop(of_a_script)
      start(type, arguments)
    end
  end

  @impl true
  @spec stop(term()) :: :ok
  def stop(_state), do: :ok

  @doc "Waits until the shared processes run."
  @spec ensure_started() :: :ok
  def ensure_started do
    if Process.whereis(Starling.Directory) && Process.whereis(Starling.Name) do
      :ok
    else
      if Process.whereis(@supervisor) == nil, do: spawn(&run_alone/0)
      Process.sleep(1)
      ensure_started()
    end
  end

  @spec run_alone() :: term()
  defp run_alone do
    # Or it would end with the application of its first caller.
    Process.group_leader(self(), Process.whereis(:user) || Process.whereis(:init))
    with {:ok, supervisor} <- start_link(), do: Process.unlink(supervisor)
  end

  @spec start_link() :: {:ok, pid()} | {:error, term()}
  defp start_link do
    names = %{id: :names, start: {:pg, :start_link, [Starling.Name]}}
    children = [Starling.Lease, names, Starling.Directory]
    Supervisor.start_link(children, strategy: :one_for_one, name: @supervisor, max_restarts: 20)
  end
end
