defmodule Starling.WireTest do
  # Suspends a node that other tests use.
  use Starling.Test.Case, async: false

  alias Starling.Wire

  setup do
    [a, _] = Fake.nodes()
    Fake.restart(a)
    %{a: a}
  end

  # Suspends a node, and fills the connection to it. Returns the function that resumes it.
  defp fill(a) do
    vm = :erpc.call(a, :os, :getpid, [])
    resume = fn -> :os.cmd(~c"kill -CONT #{vm}") && Node.ping(a) end
    on_exit(resume)
    :os.cmd(~c"kill -STOP #{vm}")
    # More than the buffers of both operating systems hold.
    chunk = :binary.copy("x", 60_000)
    senders = for _ <- 1..1_000, do: spawn(fn -> send({:nobody, a}, chunk) end)

    eventually(fn ->
      Enum.all?(senders, &(Process.info(&1, :status) in [nil, {:status, :suspended}]))
    end)

    resume
  end

  test "a holder behind a full connection ends with a reason that is safe", %{a: a, name: name} do
    Fake.answer(a, :remaining, {:ok, 5_000})
    start_supervised!({Starling.Client, name: Full, nodes: a})
    test = self()

    hold = fn _ ->
      send(test, :inside)
      Process.sleep(:infinity)
    end

    {_, monitor} = spawn_monitor(fn -> Starling.Lock.run(Full, name, hold) end)
    assert_receive :inside
    fill(a)
    assert_receive {:DOWN, ^monitor, _, _, reason}

    if System.otp_release() < "27",
      do: assert(reason == :lock_lost),
      else: assert({:lock_lost, ^name, _} = reason)
  end

  test "couriers carry a limited amount of large requests, and any small one", %{a: a} do
    resume = fill(a)
    backlog = :atomics.new(1, [])
    post = &Task.await(Task.async(fn -> Wire.post(a, make_ref(), &1, backlog) end))
    large = {:put, "m", "k", :binary.copy("x", 50_000)}

    assert Enum.frequencies(for _ <- 1..30, do: post.(large)) ==
             %{:ok => 20, {:error, :busy} => 10}

    assert post.({:extend, "lock", 1}) == :ok
    resume.()
    eventually(fn -> :atomics.get(backlog, 1) == 0 end)
  end

  test "requests wait in order for room, and their sender does not", %{a: a} do
    Fake.observe(a, "order")
    resume = fill(a)
    assert Wire.offer(a, make_ref(), {:extend, "order", 0}) == {:error, :busy}
    assert {:ok, id} = Wire.post(a, {:extend, "order", 1})
    assert Wire.post(a, {:extend, "order", 2}) == {:error, :busy}
    assert Wire.tell(a, {:unlock, "order"}) == :ok
    resume.()

    assert_receive {[:alias | ^id], {:ok, 1}}

    for expected <- [{:extend, "order", 1}, {:unlock, "order"}] do
      assert_receive {:asked, ^a, request}
      assert request == expected
    end
  end
end
