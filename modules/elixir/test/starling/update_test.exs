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
    add = fn old -> send(self(), :ran) && old + 1 end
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
