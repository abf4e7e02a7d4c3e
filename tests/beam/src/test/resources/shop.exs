# The Elixir side of ElixirProcessesBeamTest.

if Code.ensure_loaded?(Phoenix.Presence) do
  {:ok, _} = Application.ensure_all_started(:phoenix_pubsub)
  {:ok, _} = Application.ensure_all_started(:telemetry)

  Code.eval_string("""
  defmodule Shop.Presence do
    use Phoenix.Presence, otp_app: :shop, pubsub_server: Shop.PubSub
  end
  """)

  children = [{Phoenix.PubSub, name: Shop.PubSub}, Shop.Presence]
  {:ok, _} = Supervisor.start_link(children, strategy: :one_for_one)
else
  defmodule Decimal do
    defstruct [:sign, :coef, :exp]
    def new("-12.50"), do: struct(__MODULE__, sign: -1, coef: 1250, exp: -2)
  end

  defmodule Phoenix.PubSub do
    def subscribe(name, topic), do: with({:ok, _} <- Registry.register(name, topic, nil), do: :ok)
  end

  # Tells only the subscribers of this node, as Phoenix does.
  defmodule Shop.Presence do
    def list(topic) do
      Map.new(Registry.lookup(Shop.PubSub, {:present, topic}), fn {_, entry} -> entry end)
    end

    def track(_pid, topic, key, meta) do
      entry = {key, %{metas: [Map.put(meta, :phx_ref, inspect(make_ref()))]}}
      Process.link(Process.whereis(Shop.Presence_shard0))
      Registry.register(Shop.PubSub, {:present, topic}, entry)
      announce(topic, Map.new([entry]), %{})
    end

    def untrack(pid, topic, _key) do
      entries = Registry.values(Shop.PubSub, {:present, topic}, pid)
      Registry.unregister(Shop.PubSub, {:present, topic})
      announce(topic, %{}, Map.new(entries))
    end

    defp announce(topic, joins, leaves) do
      diff = %{event: "presence_diff", topic: topic, payload: %{joins: joins, leaves: leaves}}
      for {pid, _} <- Registry.lookup(Shop.PubSub, topic), do: send(pid, diff)
    end
  end

  {:ok, _} = Registry.start_link(keys: :duplicate, name: Shop.PubSub)
  tracker = %{id: 0, start: {Agent, :start_link, [fn -> nil end, [name: Shop.Presence_shard0]]}}
  {:ok, _} = Supervisor.start_link([tracker], strategy: :one_for_one)
end

{:ok, _} = Registry.start_link(keys: :unique, name: Shop.Registry)

defmodule Shop do
  def visit(topic, key, meta) do
    parent = self()

    pid =
      spawn(fn ->
        Shop.Presence.track(self(), topic, key, meta)
        send(parent, :tracked)
        receive do: (:leave -> Shop.Presence.untrack(self(), topic, key))
      end)

    receive do: (:tracked -> pid)
  end
end

# Answers look-ups out of order.
defmodule Shop.SlowRegistry do
  def whereis_name(name) do
    Process.sleep(:rand.uniform(20))
    Registry.whereis_name(name)
  end
end

defmodule Shop.Log do
  def init(all), do: {:ok, all}
  def handle_call(:all, _from, all), do: {:reply, Enum.reverse(all), all}
  def handle_call(:crash, _from, _all), do: raise("out of stock")
  def handle_cast(item, all), do: {:noreply, [item | all]}
  def handle_info(item, all), do: {:noreply, [item | all]}
end

defmodule Shop.Order do
  defstruct [:state, :unit_price, :placed_at, :due_at, :day, :opens, :seen_at, :shelves, :note]

  def sample do
    paris = [time_zone: "Europe/Paris", zone_abbr: "CEST", utc_offset: 3600, std_offset: 3600]

    %__MODULE__{
      state: :in_transit,
      unit_price: Decimal.new("-12.50"),
      placed_at: ~U[2026-01-31 09:30:00.123456Z],
      due_at: struct!(~U[2026-07-01 12:00:00Z], paris),
      day: ~D[2026-01-31],
      opens: ~T[09:30:00.250000],
      seen_at: ~N[2026-01-31 09:30:00],
      shelves: MapSet.new([1, 2])
    }
  end

  # The sets of Elixir 1.14 have a field that later ones lack, so `==` does not apply to them.
  def differences(%__MODULE__{} = order) do
    true = MapSet.equal?(MapSet.union(order.shelves, MapSet.new([1])), sample().shelves)
    Map.to_list(%{order | shelves: sample().shelves}) -- Map.to_list(sample())
  end
end
