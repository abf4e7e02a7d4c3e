defmodule Recipes do
  @moduledoc "The Elixir caller of RecipesUnderFaultsTest. It works and records as Caller.java does."

  @accounts ~w(ada bob eve joe kim lou max pat)
  @settings ~w(db/host db/port db/user)
  @slots 2

  @spec start(Path.t()) :: :ok
  def start(folder) do
    :persistent_term.put(__MODULE__, folder)
    nodes = for name <- ~w(a b c), do: :"#{name}@127.0.0.1"
    {:ok, _} = Starling.Client.start_link(name: Voters, nodes: nodes)

    for {stops, pause, step} <- [
          {true, 400, &pay/0},
          {true, 2000, &offer/0},
          {true, 1200, &use_slot/0},
          {true, 2000, &configure/0},
          {false, 700, &work/0},
          {false, 600, &read_balances/0},
          {false, 400, &read_settings/0}
        ],
        do: spawn(fn -> repeat(stops, pause, step) end)

    :ok
  end

  # Each step has a process of its own, since the loss of a lock ends its holder.
  defp repeat(stops, pause, step) do
    if stops and set?("stop") do
      write(["stopped", "-"])
    else
      {_, monitor} = spawn_monitor(fn -> exit({:done, step.()}) end)

      receive do
        {:DOWN, ^monitor, _, _, {:done, :ok}} -> :ok
        {:DOWN, ^monitor, _, _, reason} -> write([blame(reason), inspect(reason)])
      end

      Process.sleep(:rand.uniform(2 * pause))
      repeat(stops, pause, step)
    end
  end

  defp blame({:done, {:error, _}}), do: "failed"
  defp blame({:lock_lost, _, _}), do: "failed"
  defp blame(reason) when reason in [:lock_lost, :noconnection], do: "failed"
  defp blame(_), do: "surprise"

  defp pay do
    [from, to] = Enum.take_random(@accounts, 2)
    {id, cents} = {new_id(), :rand.uniform(59)}
    write(["transfer", id, from, to, cents])
    pay(id, fn -> transfer(id, from, to, cents) end, false)
  end

  defp pay(id, call, may_count) do
    again =
      case call.() do
        {:ok, covered} ->
          write(["paid", id, covered])
          :rand.uniform(5) == 1

        {:error, reason} ->
          unknown = may_count or match?({:outcome_unknown, _}, reason)
          write([if(unknown, do: "unknown", else: "refused"), id, inspect(reason)])
          unknown
      end

    if again, do: Process.sleep(100) && pay(id, call, true), else: :ok
  end

  defp transfer(id, from, to, cents) do
    Starling.Map.transact(Voters, [{"transfers", id}, {"accounts", from}, {"accounts", to}], fn
      %{{"transfers", ^id} => earlier} ->
        {earlier, []}

      %{{"accounts", ^from} => balance, {"accounts", ^to} => other} when cents <= balance ->
        {true,
         [
           {:put, "accounts", from, balance - cents},
           {:put, "accounts", to, other + cents},
           {:put, "transfers", id, true}
         ]}

      _ ->
        {false, [{:put, "transfers", id, false}]}
    end)
  end

  defp read_balances do
    with :ok <- Starling.sync(Voters),
         {:ok, accounts} <- Starling.Map.all(Voters, "accounts"),
         do: write(["balances" | Map.values(accounts)])
  end

  defp offer do
    job = new_id()
    write(["submit", job])
    put = fn known -> {:ok, if(known == %{}, do: [{:put, "jobs", job, job}], else: [])} end

    with {:ok, _} <- Starling.Map.transact(Voters, [{"jobs", job}, {"results", job}], put),
         do: write(["submitted", job])
  end

  defp work do
    with {:ok, jobs} when jobs != %{} <- Starling.Map.all(Voters, "jobs"),
         {:ok, session} <- acquire() do
      for {job, _} <- jobs,
          {:error, reason} <- [work_on(job, session)],
          do: write(["failed", inspect(reason)])

      Starling.Lock.release(session)
    else
      {:ok, _none} -> :ok
      error -> error
    end
  end

  defp work_on(job, %{name: name} = session) do
    keys = [{"jobs", job}, {"claims", job}, {"results", job}]

    claim = fn
      %{{"claims", ^job} => _} -> {false, []}
      %{{"jobs", ^job} => _} -> {true, [{:put, "claims", job, name}]}
      _ -> {false, []}
    end

    with {:ok, true} <- Starling.Map.transact(Voters, keys, claim, owned_by: session) do
      result = run_job(job)

      finish = fn
        %{{"claims", ^job} => ^name} ->
          {1, [{:delete, "claims", job}, {:delete, "jobs", job}, {:put, "results", job, result}]}

        _ ->
          {0, []}
      end

      with {:ok, count} <- Starling.Map.transact(Voters, keys, finish),
           do: write(["finished", count, result])
    end
  end

  defp run_job(job) do
    result = "#{job}/#{new_id()}"
    write(["claimed", job, result])
    Process.sleep(30)
    if set?("elixir.hold"), do: write(["holding", job]) && hold()
    result
  end

  defp hold, do: set?("elixir.hold") && Process.sleep(50) && hold()

  defp use_slot do
    with {:ok, session} <- acquire(),
         :ok <- use_slot(session, 0),
         do: Starling.Lock.release(session)
  end

  defp use_slot(_session, @slots), do: write(["full", "-"])

  defp use_slot(%{name: name} = session, slot) do
    key = "acme/#{slot}"

    with :ok <- Starling.Map.put_new(Voters, "slots", key, name, owned_by: session) do
      from = now()
      Process.sleep(600)
      to = now()
      # A suspended VM learns of a loss late, so only the entry shows that the slot has lasted.
      latest = Starling.Map.get_latest(Voters, "slots", key)
      if latest == {:ok, name}, do: write(["slot", from, to]), else: :ok
    else
      {:exists, _} -> use_slot(session, slot + 1)
      error -> error
    end
  end

  defp configure do
    {id, began} = {new_id(), now()}
    keys = for key <- @settings, do: {"settings", key}
    puts = for key <- @settings, do: {:put, "settings", key, id}

    with {:ok, _} <- Starling.Map.transact(Voters, keys, fn _ -> {:ok, puts} end),
         do: write(["configured", id, began])
  end

  defp read_settings do
    began = now()

    with :ok <- Starling.sync(Voters),
         {:ok, settings} <- Starling.Map.all(Voters, "settings", prefix: "db/"),
         do: write(["settings", began, Enum.join(Map.values(settings), ",")])
  end

  # Without a limit, the lock of a suspended VM would last for 30 s.
  defp acquire, do: Starling.Lock.acquire(Voters, new_id(), data: :none, at_most: 4000)

  defp new_id, do: "elixir-#{System.unique_integer([:positive, :monotonic])}"
  defp now, do: System.os_time(:microsecond)
  defp path(name), do: Path.join(:persistent_term.get(__MODULE__), name)
  defp set?(flag), do: File.exists?(path(flag))

  defp write(words),
    do: File.write!(path("elixir.ledger"), Enum.join([now() | words], " ") <> "\n", [:append])
end
