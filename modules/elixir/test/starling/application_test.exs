defmodule Starling.ApplicationTest do
  # These tests change what all others share.
  use Starling.Test.Case, async: false

  defp crash(name) do
    pid = Process.whereis(name)
    Process.exit(pid, :kill)
    eventually(fn -> Process.whereis(name) not in [nil, pid] end)
  end

  test "the directory restarts, and subscriptions go on" do
    crash(Starling.Directory)
    Fake.observe(node(), :subscribe)
    {:ok, _} = Starling.subscribe(node(), :data)
    assert_receive {:asked, _, {:subscribe, :data, _}}
    crash(Starling.Directory)
    assert_receive {:asked, _, {:subscribe, :data, relay}}
    send(relay, {:starling, :again})
    assert_receive {:starling, :again}
  end

  test "a worker keeps its name when the scope of names restarts", %{name: name} do
    via = Starling.Singleton.via(name)
    tree = Job.under(Job.spec([], name: via))

    start_supervised!(
      {Starling.Singleton, nodes: node(), name: name, child: tree, lease: 600_000}
    )

    assert_receive {:started, job}
    [parent] = :pg.get_members(Starling.Name, {:holder, {:singleton, name}})
    supervises = {:current_function, {Starling.Child, :supervise, 2}}
    eventually(fn -> Process.info(parent, :current_function) == supervises end)
    crash(Starling.Name)
    eventually(fn -> GenServer.whereis(via) == job end)
  end

  test "the package works before its application starts" do
    :ok = Application.stop(:starling)
    assert Starling.Map.fetch(node(), "m", "k") == {:ok, node()}
    :ok = Application.start(:starling)
    assert Starling.Map.fetch(node(), "m", "k") == {:ok, node()}
    assert :application.get_application(Process.whereis(Starling.Directory)) == {:ok, :starling}
  end

  test "with confirm_writes: false, a failed release does not change a result", %{name: name} do
    Fake.answer(node(), {:unlock, name}, {:error, {:unavailable, "no majority"}})
    put = fn _ -> Starling.Map.put(node(), "m", "k", 1) end
    assert {:error, {:outcome_unknown, _}} = Starling.Lock.run(node(), name, put)
    Application.put_env(:starling, :confirm_writes, false)
    on_exit(fn -> Application.delete_env(:starling, :confirm_writes) end)
    assert Starling.Lock.run(node(), name, put) == {:ok, :ok}
  end

  test "a subscription to messages says that it waits for its node" do
    subscribe = fn -> {:ok, _} = Starling.subscribe(:"away@127.0.0.1", :messages) end
    assert ExUnit.CaptureLog.capture_log(subscribe) =~ ~r/away@127.0.0.1.*nodes: :auto/
  end

  test "with follow: false, a client uses only the listed nodes" do
    [a, b] = Fake.nodes()
    Fake.restart(a, status: Fake.status(:ready, [b]))
    Fake.restart(b)
    Application.put_env(:starling, :follow, false)
    on_exit(fn -> Application.delete_env(:starling, :follow) end)
    start_supervised!({Starling.Client, name: Truck, nodes: a})
    assert Starling.Map.fetch(Truck, "m", "k") == {:ok, a}
    Fake.stop(a)
    assert {:error, _} = Starling.Map.fetch(Truck, "m", "k")
  end
end
