defmodule Starling.Name do
  @moduledoc """
  The `:via` names of singletons and shards, which `Starling.Singleton.via/1` and
  `Starling.Shards.via/2` return. They work on all connected Elixir nodes:

      GenServer.call(Starling.Singleton.via("billing"), :balance)

  A name stands for the child, unless a process takes it with `name: via` while the child starts.
  So a worker can have the name although the child is its supervisor.

  While no child runs, a call exits with `:noproc`, as for any other name. Unlike a `:global` name,
  this one passes to the next holder even if the node of the last one is silent. A name that is not
  found makes this node dial those that it has lost, so names return after a partition.
  """

  import Kernel, except: [send: 2]

  alias Starling.Directory

  @type key :: {:singleton, String.t()} | {:shard, String.t(), non_neg_integer()}

  @typedoc false
  @type claim :: %{key: key(), token: Starling.Lock.token(), scope: term(), named: [pid()]}

  # How long the first lookup of a node waits for the names of the others.
  @first_lookup_ms 1_000

  @doc "Returns the process that has a name."
  @spec whereis_name(key()) :: pid() | :undefined
  def whereis_name(key) do
    wait_ms = if Directory.open(), do: @first_lookup_ms, else: 0

    with :undefined <- lookup(key, wait_ms) do
      Directory.search()
      :undefined
    end
  end

  @doc "Gives a process the name, if its node runs that singleton or shard and the name is free."
  @spec register_name(key(), pid()) :: :yes | :no
  def register_name(key, pid) do
    if whereis_name(key) == :undefined and holder(key) == node() do
      for parent <- :pg.get_local_members(__MODULE__, {:holder, key}),
          do: Kernel.send(parent, {__MODULE__, :taken})

      :pg.join(__MODULE__, {:name, key}, pid)
      :yes
    else
      :no
    end
  end

  @doc "Takes the name from the process of this node that has it."
  @spec unregister_name(key()) :: :ok
  def unregister_name(key) do
    :pg.leave(__MODULE__, {:name, key}, :pg.get_local_members(__MODULE__, {:name, key}))
    :ok
  end

  @doc "Sends a message to the process that has a name. Exits if there is none."
  @spec send(key(), term()) :: pid()
  def send(key, message) do
    case whereis_name(key) do
      :undefined -> exit({:badarg, {key, message}})
      pid -> tap(pid, &Kernel.send(&1, message))
    end
  end

  @doc false
  # While the caller lives, the name belongs to its node, unless another has a higher token.
  @spec claim(key(), Starling.Lock.token()) :: claim()
  def claim(key, token) do
    Directory.open()
    keep(%{key: key, token: token, scope: nil, named: []})
  end

  @doc false
  # Notes which process has the name, and enters all again if the scope has restarted.
  @spec keep(claim()) :: claim()
  def keep(%{key: key} = claim) do
    flush_taken()
    named = :pg.get_local_members(__MODULE__, {:name, key})
    scope = Process.whereis(__MODULE__)

    if scope == claim.scope do
      %{claim | named: named}
    else
      :pg.join(__MODULE__, {:token, key, claim.token}, self())
      :pg.join(__MODULE__, {:holder, key}, self())
      Enum.each(claim.named, &register_if_free(key, &1))
      %{claim | scope: scope}
    end
  catch
    :exit, _still_restarting -> claim
  end

  @doc false
  # A worker that has taken the name may have ended already, and needs it again for its restart.
  @spec register_default(key(), pid()) :: term()
  def register_default(key, pid), do: if(not flush_taken(), do: register_if_free(key, pid))

  # Returns whether a process has taken the name of the caller's claim since the last call.
  @spec flush_taken(boolean()) :: boolean()
  defp flush_taken(taken? \\ false) do
    receive do
      {__MODULE__, :taken} -> flush_taken(true)
    after
      0 -> taken?
    end
  end

  @spec register_if_free(key(), pid()) :: term()
  defp register_if_free(key, pid) do
    if node(pid) == node() and named(key, node()) == :undefined,
      do: :pg.join(__MODULE__, {:name, key}, pid)
  end

  @spec lookup(key(), integer()) :: pid() | :undefined
  defp lookup(key, wait_ms) do
    with :undefined when wait_ms > 0 <- named(key, holder(key)) do
      Process.sleep(10)
      lookup(key, wait_ms - 10)
    end
  end

  @spec named(key(), node() | nil) :: pid() | :undefined
  defp named(key, node), do: Enum.find(members({:name, key}), :undefined, &(node(&1) == node))

  @spec holder(key()) :: node() | nil
  defp holder(key) do
    case members({:holder, key}) do
      [] ->
        nil

      [pid] ->
        node(pid)

      _some_on_silent_nodes ->
        for({:token, ^key, _} = group <- :pg.which_groups(__MODULE__), do: group)
        |> Enum.sort(:desc)
        |> Enum.flat_map(&members/1)
        |> Enum.find_value(&node/1)
    end
  end

  # `:pg` learns a moment later that a process has ended.
  @spec members(term()) :: [pid()]
  defp members(group),
    do:
      Enum.filter(:pg.get_members(__MODULE__, group), &(node(&1) != node() or Process.alive?(&1)))
end
