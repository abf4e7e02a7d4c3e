defmodule Starling.Test.Job do
  @moduledoc "A child that traps exits, tells a test that it runs, and does what it is sent."

  use GenServer

  @doc "The test receives `{:started, pid}`, and `{:terminating, pid}` before a clean end."
  @spec start_link({pid(), GenServer.options()}) :: GenServer.on_start()
  def start_link({test, options}), do: GenServer.start_link(__MODULE__, test, options)

  @doc "Returns the specification of a job of the calling test."
  @spec spec(keyword(), GenServer.options()) :: Supervisor.child_spec()
  def spec(overrides \\ [], options \\ []),
    do: Supervisor.child_spec({__MODULE__, {self(), options}}, overrides)

  @doc "Returns the specification of a supervisor with this child."
  @spec under(Supervisor.child_spec()) :: Supervisor.child_spec()
  def under(child) do
    start = {Supervisor, :start_link, [[child], [strategy: :one_for_one]]}
    %{id: :tree, type: :supervisor, start: start}
  end

  @doc "Keeps a job busy for ever, so that only a kill ends it."
  @spec occupy(pid()) :: :ok
  def occupy(job), do: GenServer.call(job, :occupy)

  @impl true
  @spec init(pid()) :: {:ok, pid()}
  def init(test) do
    Process.flag(:trap_exit, true)
    send(test, {:started, self()})
    {:ok, test}
  end

  @impl true
  @spec handle_call(term(), GenServer.from(), pid()) :: tuple()
  def handle_call(:occupy, from, _test) do
    GenServer.reply(from, :ok)
    Process.sleep(:infinity)
  end

  def handle_call({:run, fun}, _from, test), do: {:reply, fun.(), test}
  def handle_call({:stop, reason}, _from, test), do: {:stop, reason, :ok, test}

  @impl true
  @spec terminate(term(), pid()) :: term()
  def terminate(_reason, test), do: send(test, {:terminating, self()})
end
