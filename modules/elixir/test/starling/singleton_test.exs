defmodule Starling.SingletonTest do
  use Starling.Test.Case, async: true

  alias Starling.Singleton

  setup %{name: name} do
    start_supervised!({Starling.Client, name: Singletons, nodes: node()})
    Fake.observe(node(), name)
  end

  # It is not restarted, so a test fails if it ends.
  defp start(name, child, lease \\ 600_000) do
    options = [nodes: Singletons, name: name, child: child, lease: lease]
    start_supervised!({Singleton, options}, id: :singleton, restart: :temporary)
  end

  test "a start that fails gives the lock back, and is repeated", %{name: name} do
    {test, attempts} = {self(), :atomics.new(1, [])}

    start(name, fn _token ->
      case :atomics.add_get(attempts, 1, 1) do
        1 -> %{id: 1, start: {Function, :identity, [{:error, {:already_started, test}}]}}
        2 -> raise "no database"
        _ -> {Job, {test, []}}
      end
    end)

    for _ <- 1..2, do: assert_receive({:asked, _, {:unlock, _}})
    assert_receive {:started, _}
  end

  test "a permanent child is restarted with a new token, also after a normal end", %{name: name} do
    test = self()

    start(name, fn token ->
      send(test, {:token, token})
      {Job, {test, []}}
    end)

    assert_receive {:started, job}
    GenServer.call(job, {:stop, :normal})
    assert_receive {:token, first}
    assert_receive {:token, second}
    assert second > first
  end

  for {restart, reason} <- [transient: {:shutdown, :finished}, temporary: :crash] do
    test "a #{restart} child that has ended keeps the lock", %{name: name} do
      Fake.answer(node(), {:extend, name}, {:ok, 450_000})
      singleton = start(name, Job.spec(restart: unquote(restart)))
      assert_receive {:started, job}
      GenServer.call(job, {:stop, unquote(reason)})
      eventually(fn -> :sys.get_state(singleton).goal == :hold end)
      assert %{runner: nil, token: {_, _, _}} = :sys.get_state(singleton)
      refute_received {:asked, _, {:unlock, _}}
    end
  end

  test "a child that returns :ignore leaves the lock to others", %{name: name} do
    singleton = start(name, %{id: 1, start: {Function, :identity, [:ignore]}})
    assert_receive {:asked, _, {:unlock, _}}
    assert %{goal: :rest, route: nil} = :sys.get_state(singleton)
  end

  for {shutdown, clean?} <- [{:brutal_kill, false}, {60_000, true}] do
    test "the shutdown #{shutdown} is obeyed before the lock is freed", %{name: name} do
      start(name, Job.spec(shutdown: unquote(shutdown)))
      assert_receive {:started, job}
      stop_supervised!(:singleton)
      assert_received {:asked, _, {:unlock, _}}
      refute Process.alive?(job)
      assert {:terminating, job} in elem(Process.info(self(), :messages), 1) == unquote(clean?)
    end
  end

  test "the lease is renewed while the child stops", %{name: name} do
    Fake.answer(node(), {:extend, name}, {:ok, 450_000})
    singleton = start(name, Job.spec(shutdown: :infinity))
    assert_receive {:started, job}
    Job.occupy(job)
    Task.start(fn -> GenServer.stop(singleton, :shutdown) end)
    eventually(fn -> Process.info(job, :message_queue_len) == {:message_queue_len, 1} end)
    flush()
    for _ <- 1..2, do: assert_receive({:asked, _, {:extend, _, _}})
    Process.exit(job, :kill)
    assert_receive {:asked, _, {:unlock, _}}
  end

  defp flush, do: receive(do: (_ -> flush()), after: (0 -> :ok))

  test "a busy worker deep in the tree is killed when the lease ends", %{name: name} do
    registry = start_supervised!({Registry, keys: :unique, name: Outside})
    outsiders = for {_, pid, _, _} <- Supervisor.which_children(registry), do: pid
    worker = Job.spec([shutdown: :infinity], name: {:via, Registry, {Outside, :job}})
    start(name, Job.under(Job.under(worker)), 1_500)
    assert_receive {:started, job}
    Job.occupy(job)
    Fake.answer(node(), {:extend, name}, :silence)
    assert_receive {:asked, _, {:unlock, _}}
    refute Process.alive?(job)
    assert Enum.all?(outsiders, &Process.alive?/1)
  end

  test "a child that is still starting is killed when the lease ends", %{name: name} do
    test = self()

    init = fn ->
      Process.flag(:trap_exit, true)
      send(test, {:started, self()})
      Process.sleep(:infinity)
    end

    start(name, Job.under(%{id: 1, start: {Agent, :start_link, [init]}}), 1_500)
    assert_receive {:started, job}
    Fake.answer(node(), {:extend, name}, :silence)
    assert_receive {:asked, _, {:unlock, _}}
    refute Process.alive?(job)
  end

  test "the workers of a killed supervisor end before the lock is freed", %{name: name} do
    start(name, Map.put(Job.under(Job.spec()), :shutdown, 50))
    assert_receive {:started, job}
    Job.occupy(job)
    Process.exit(eventually(fn -> GenServer.whereis(Singleton.via(name)) end), :kill)
    assert_receive {:asked, _, {:unlock, _}}
    refute Process.alive?(job)
  end

  test "what a crashed worker has started ends before the lock is freed", %{name: name} do
    worker = Job.spec(shutdown: :infinity)
    init = fn -> Supervisor.start_link([worker], strategy: :one_for_one) end
    start(name, Supervisor.child_spec({Agent, init}, shutdown: 50))
    assert_receive {:started, job}
    Job.occupy(job)
    Process.exit(eventually(fn -> GenServer.whereis(Singleton.via(name)) end), :crash)
    assert_receive {:asked, _, {:unlock, _}}
    refute Process.alive?(job)
  end

  test "a helper that a normal end leaves running ends before the lock is freed", %{name: name} do
    start(name, Job.spec(shutdown: 50))
    assert_receive {:started, job}
    task = fn -> spawn_link(fn -> Process.sleep(:infinity) end) end
    helper = GenServer.call(job, {:run, task})
    # The job's parent looks at the tree once a second.
    {:parent, parent} = Process.info(job, :parent)
    :erlang.trace(parent, true, [:receive])
    for _ <- 1..2, do: assert_receive({:trace, ^parent, :receive, :timeout})
    GenServer.call(job, {:stop, :normal})
    assert_receive {:asked, _, {:unlock, _}}
    refute Process.alive?(helper)
  end

  test "the tree ends with a singleton that is killed", %{name: name} do
    singleton = start(name, Job.under(Job.spec(shutdown: :infinity)))
    assert_receive {:started, job}
    Job.occupy(job)
    Process.exit(singleton, :kill)
    await_end(job)
  end

  test "a worker can take the name, and has it again after a restart", %{name: name} do
    via = Singleton.via(name)
    assert GenServer.whereis(via) == nil
    assert {:error, _} = GenServer.start(Job, self(), name: via)
    start(name, Job.under(Job.spec([], name: via)))

    for _ <- 1..2 do
      assert_receive {:started, job}
      assert GenServer.call(via, {:run, &self/0}) == job
      Process.exit(job, :kill)
    end
  end

  test "the name of a worker that ends during the start stays free for it", %{name: name} do
    via = Singleton.via(name)
    {test, worker} = {self(), Job.spec([], name: via)}

    start_tree = fn ->
      {:ok, tree} = Supervisor.start_link([worker], strategy: :one_for_one)
      :ok = Supervisor.terminate_child(tree, Job)
      send(test, {:tree, self(), tree})
      {:ok, tree}
    end

    start(name, %{id: :tree, type: :supervisor, start: {:erlang, :apply, [start_tree, []]}})

    for _ <- 1..2 do
      assert_receive {:tree, parent, tree}
      # The parent monitors its child once it has decided about the name.
      eventually(fn -> {:process, tree} in elem(Process.info(parent, :monitors), 1) end)
      assert {:ok, job} = Supervisor.restart_child(tree, Job)
      assert GenServer.whereis(via) == job
      Supervisor.stop(tree)
    end
  end
end
