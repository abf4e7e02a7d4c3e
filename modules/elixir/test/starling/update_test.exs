defmodule Starling.UpdateTest do
  # The other nodes' fakes belong to one test at a time.
  use Starling.Test.Case, async: false

  setup do
    [a, b] = nodes = Fake.nodes()

    for node <- nodes do
      Fake.restart(node, begin_update: {:ok, {:ok, 1}})
      Enum.each([:begin_update, :commit_update, :cancel_update], &Fake.observe(node, &1))
    end

    start_supervised!({Starling.Client, name: Updating, nodes: nodes})
    eventually(fn -> length(Starling.Client.nodes(Updating)) == 2 end)
    %{a: a, b: b}
  end

  defp update(options \\ []) do
    add = fn old ->
      send(self(), :ran)
      old + 1
    end

    Starling.Map.update(Updating, "m", "k", 0, add, options)
  end

  test "an absent key gets the default, without the function", %{a: a} do
    Fake.answer(a, :begin_update, {:ok, :error})
    assert update(ttl: 5, ack: :all) == {:ok, 0}
    assert_received {:asked, ^a, {:begin_update, "m", "k", %{ttl: 5, ack: :all}}}
    assert_received {:asked, ^a, {:commit_update, "m", "k", 0}}
    refute_received :ran
  end

  test "goes to another node before the function has run", %{a: a, b: b} do
    for refusal <- [:unknown, {:error, {:unavailable, ""}}, {:error, {:not_ready, ""}}] do
      Fake.answer(a, :begin_update, refusal)
      assert update() == {:ok, 2}
      assert_received {:asked, ^b, {:commit_update, _, _, 2}}
    end
  end

  test "a full node gets no write that it would have no time to confirm", %{a: a} do
    Fake.answer(a, :put_new, {:error, {:full, ""}})
    Fake.observe(a, :put_new)
    assert {:error, {:full, _}} = Starling.Map.put_new(Updating, "m", "k", 1, wait: 800)

    {:messages, asked} = Process.info(self(), :messages)
    waits = for {:asked, _, {:put_new, _, _, _, %{wait: wait}}} <- asked, do: wait
    assert waits != [] and Enum.min(waits) >= 100
  end

  test "never goes to another node afterwards", %{a: a, b: b} do
    for reason <- [:noconnection, {:not_ready, ""}, {:unavailable, ""}, {:outcome_unknown, ""}] do
      Fake.answer(a, :commit_update, {:error, reason})
      assert update() == {:error, reason}
      assert_received :ran
      refute_received :ran
      assert_receive {:asked, ^a, {:cancel_update, "m", "k"}}
    end

    refute_received {:asked, ^b, _}
  end

  test "an exception passes only after a confirmation", %{a: a} do
    refuse = fn -> Starling.Map.update(Updating, "m", "k", 0, fn _ -> throw(:refused) end) end

    Fake.answer(a, :confirm_update, :ok)
    assert catch_throw(refuse.()) == :refused

    Fake.answer(a, :confirm_update, {:error, {:unavailable, ""}})
    assert refuse.() == {:error, {:unavailable, ""}}
  end

  test "a call without a function goes on only if it has written nothing", %{a: a, b: b} do
    for kind <- [:take, :get_latest] do
      Fake.answer(b, kind, {:ok, 7})
      Fake.answer(a, kind, {:error, {:outcome_unknown, ""}})
    end

    assert Starling.Map.take(Updating, "m", "k") == {:error, {:outcome_unknown, ""}}
    assert Starling.Map.get_latest(Updating, "m", "k") == {:ok, 7}

    for refusal <- [:unknown, {:error, {:unavailable, ""}}] do
      Fake.answer(a, :take, refusal)
      assert Starling.Map.take(Updating, "m", "k") == {:ok, 7}
    end
  end

  test "a transaction without an answer is unknown only if it has changes", %{a: a} do
    Fake.answer(a, :begin_transaction, {:ok, %{}})
    Fake.answer(a, :commit_transaction, {:error, {:outcome_unknown, ""}})
    transact = &Starling.Map.transact(Updating, [{"m", "k"}], &1)

    assert transact.(&{&1, [{:delete, "m", "k"}]}) == {:error, {:outcome_unknown, ""}}
    assert transact.(&{&1, []}) == {:error, :noconnection}
    assert transact.(&throw/1) == {:error, :noconnection}
  end

  test "the writes of a function go to the node that can refuse them", %{a: a, b: b} do
    Fake.answer(a, :begin_update, {:error, {:unavailable, ""}})
    Fake.answer(b, :put, {:error, "refused"})
    put = fn _ -> Starling.Map.put(Updating, "m", "other", 1) end

    assert Starling.Map.update(Updating, "m", "k", 0, put) == {:ok, {:error, "refused"}}
    assert put.(nil) == :ok
  end

  test "an owned write goes only to the node of its lock", %{a: a, b: b} do
    lock = %Starling.Lock{node: b, name: "l", token: {1, 1, b}}
    assert Starling.Map.put(Updating, "m", "k", 1, owned_by: lock) == :ok
    assert_received {:asked, ^b, {:begin_update, _, _, %{owned_by: {:lock, "l", {1, 1, ^b}}}}}
    refute_received {:asked, ^a, _}
    assert_raise ArgumentError, fn -> Starling.Map.put(Updating, "m", "k", 1, owned_by: nil) end
  end

  test "a transaction moves to the node of the lock that owns one of its puts", %{a: a, b: b} do
    for node <- [a, b] do
      Fake.answer(node, :begin_transaction, {:ok, %{}})
      Fake.observe(node, :commit_transaction)
    end

    put = &{:put, "m", "k", 1, owned_by: %Starling.Lock{node: &1, name: "l", token: {1, 1, &1}}}
    transact = &Starling.Map.transact(Updating, [{"m", "k"}], fn _ -> {:done, &1} end)

    assert transact.([put.(b)]) == {:ok, :done}
    assert_received {:asked, ^b, {:commit_transaction, [{:put, "m", "k", 1, %{owned_by: owner}}]}}
    assert owner == {:lock, "l", {1, 1, b}}
    assert {:error, {:unavailable, "a transaction runs on" <> _}} = transact.([put.(a), put.(b)])
    refute_received {:asked, _, {:commit_transaction, _}}
    assert_raise ArgumentError, fn -> transact.([{:put, "m", "k", 1, owner: 1}]) end
  end

  test "a node that ends before the grant has written nothing", %{a: a, b: b} do
    Fake.stop(b)
    Fake.answer(a, :begin_update, :silence)
    call = Task.async(&update/0)
    assert_receive {:asked, ^a, {:begin_update, _, _, _}}
    Fake.stop(a)
    assert Task.await(call, 30_000) == {:error, :noconnection}
  end

  test "a node that ends before it answers the commit leaves the outcome unknown", %{a: a} do
    Fake.answer(a, :commit_update, :silence)
    call = Task.async(&update/0)
    assert_receive {:asked, ^a, {:commit_update, _, _, _}}
    Fake.stop(a)
    assert {:error, {:outcome_unknown, _}} = Task.await(call, 30_000)
  end
end
