defmodule Shop.Order do
  @moduledoc "The record `Order` of the Java program."
  defstruct [:item, :count, :placed_on, speed: :standard]
end

defmodule Shop.Till do
  @moduledoc "Charges orders. The Java program calls it by its global name."
  use GenServer

  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_), do: GenServer.start_link(__MODULE__, 40, name: {:global, :till})

  @impl true
  @spec init(integer()) :: {:ok, integer()}
  def init(price), do: {:ok, price}

  @impl true
  @spec handle_call(%Shop.Order{}, GenServer.from(), integer()) :: {:reply, map(), integer()}
  def handle_call(%Shop.Order{count: count}, _from, price),
    do: {:reply, %{cents: count * price}, price}
end

defmodule Shop do
  @moduledoc "Orders apples from the Java warehouse, and follows its stock."

  @jvm :"warehouse@127.0.0.1"

  @spec run() :: :ok
  def run do
    Node.set_cookie(String.to_atom(System.fetch_env!("SHOP_COOKIE")))
    {:ok, _} = Supervisor.start_link([Shop.Till], strategy: :one_for_one)

    await("the warehouse", fn -> Starling.Map.fetch(@jvm, "stock", "apple") == {:ok, 5} end)
    {:ok, _} = Starling.subscribe(@jvm, :data)

    order = %Shop.Order{item: "apple", count: 3, speed: :next_day, placed_on: ~D[2030-05-01]}

    for _ <- 1..2 do
      answer = GenServer.call({:warehouse, @jvm}, order, 60_000)
      IO.puts("elixir: the warehouse answers #{inspect(answer)}")
    end

    receive do
      {:starling, {:put, "stock", "apple", left}} -> IO.puts("elixir: #{left} apples are left")
    end
  end

  @spec await(String.t(), (() -> boolean())) :: :ok
  defp await(what, ready?) do
    Enum.find_value(1..600, fn _ -> ready?.() or (Process.sleep(200) && false) end) ||
      raise "#{what} has not started"

    :ok
  end
end
