defmodule Starling.Child do
  @moduledoc false
  # Starts and stops a linked child as a supervisor does. The caller traps exits.

  @type running :: {pid(), Supervisor.child_spec()}

  @spec start(Starling.Singleton.child()) :: {:ok, running()} | {:error, term()}
  def start(child) do
    %{start: {module, function, arguments}} = spec = Supervisor.child_spec(child, [])

    case apply(module, function, arguments) do
      {:ok, pid} -> {:ok, {pid, spec}}
      {:ok, pid, _info} -> {:ok, {pid, spec}}
      failure -> {:error, failure}
    end
  end

  # Kills the child after its own time for a shutdown, or after `limit`.
  @spec stop(running(), timeout()) :: :ok
  def stop({pid, spec}, limit) do
    monitor = Process.monitor(pid)

    shutdown =
      Map.get(spec, :shutdown, if(spec[:type] == :supervisor, do: :infinity, else: 5_000))

    Process.exit(pid, if(shutdown == :brutal_kill, do: :kill, else: :shutdown))

    receive do
      {:DOWN, ^monitor, _, _, _} -> :ok
    after
      # Each number is less than an atom.
      min(if(shutdown == :brutal_kill, do: 0, else: shutdown), limit) ->
        Process.exit(pid, :kill)
        receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
    end
  end
end
