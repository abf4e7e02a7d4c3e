# An overlay that speaks the protocol of Raxol 2.4 as observed between real nodes. It behaves like
# Raxol's where that matters to its peers: stamps are monotonic microseconds, a register keeps the
# node of its first writer, and only own changes are sent.

defmodule Raxol.Swarm.CRDT.LWWRegister do
  defstruct [:value, :timestamp, :node]

  def latest(one, two), do: Enum.max_by([one, two], &{&1.timestamp, &1.node})
end

defmodule Raxol.Swarm.CRDT.ORSet do
  defstruct entries: %{}, removed: MapSet.new(), clock: %{}

  def add(set, element, owner) do
    count = Map.get(set.clock, owner, 0) + 1
    dots = set.entries |> Map.get(element, MapSet.new()) |> MapSet.put({owner, count})
    %{set | clock: Map.put(set.clock, owner, count), entries: Map.put(set.entries, element, dots)}
  end

  def remove(set, element) do
    {dots, entries} = Map.pop(set.entries, element, MapSet.new())
    %{set | entries: entries, removed: MapSet.union(set.removed, dots)}
  end

  def elements(set) do
    for {element, dots} <- set.entries, not MapSet.subset?(dots, set.removed), do: element
  end

  def merge(one, two) do
    %{
      one
      | removed: MapSet.union(one.removed, two.removed),
        entries: Map.merge(one.entries, two.entries, fn _, a, b -> MapSet.union(a, b) end),
        clock: Map.merge(one.clock, two.clock, fn _, a, b -> max(a, b) end)
    }
  end
end

defmodule Raxol.Swarm.TacticalOverlay do
  use GenServer
  alias Raxol.Swarm.CRDT.{LWWRegister, ORSet}

  defstruct entities: %{}, annotations: %{}, waypoints: %ORSet{}, peers: [], pending: []

  def start, do: GenServer.start(__MODULE__, nil, name: __MODULE__)
  def cast(request), do: GenServer.cast(__MODULE__, request)

  # What its users see: entities without the fields that the overlay adds.
  def view do
    state = :sys.get_state(__MODULE__)
    data = fn {id, register} -> {id, Map.drop(register.value, [:id, :node, :last_updated])} end

    {Map.new(state.entities, data), Enum.sort(ORSet.elements(state.waypoints)),
     Map.new(state.annotations, data)}
  end

  def receive_delta(_server, from, operations), do: cast({:receive_delta, from, operations})
  def receive_full_state(_server, from, state), do: cast({:receive_full_state, from, state})

  @impl true
  def init(_) do
    :timer.send_interval(100, :send_changes)
    {:ok, %__MODULE__{}}
  end

  @impl true
  def handle_cast({:update_entity, id, data}, state) do
    added = %{id: id, node: node(), last_updated: System.monotonic_time(:millisecond)}
    write(state, :entities, :update_entity, id, Map.merge(data, added))
  end

  def handle_cast({:add_annotation, id, data}, state),
    do: write(state, :annotations, :add_annotation, id, data)

  def handle_cast({:add_waypoint, waypoint}, state) do
    waypoints = ORSet.add(state.waypoints, waypoint, node())
    later({:add_waypoint, waypoint}, %{state | waypoints: waypoints})
  end

  def handle_cast({:remove_waypoint, id}, state) do
    waypoint = state.waypoints |> ORSet.elements() |> Enum.find(&(&1.id == id))
    waypoints = ORSet.remove(state.waypoints, waypoint)
    later({:remove_waypoint, waypoint}, %{state | waypoints: waypoints})
  end

  def handle_cast({:set_peers, peers}, state), do: {:noreply, %{state | peers: peers}}

  def handle_cast({:receive_delta, _from, operations}, state),
    do: {:noreply, Enum.reduce(operations, state, &apply_change/2)}

  def handle_cast({:receive_full_state, _from, other}, state) do
    newest = fn _, one, two -> LWWRegister.latest(one, two) end

    {:noreply,
     %{
       state
       | entities: Map.merge(state.entities, other.entities, newest),
         annotations: Map.merge(state.annotations, other.annotations, newest),
         waypoints: ORSet.merge(state.waypoints, other.waypoints)
     }}
  end

  @impl true
  def handle_info(:send_changes, %{pending: []} = state), do: {:noreply, state}

  def handle_info(:send_changes, state) do
    args = [__MODULE__, node(), Enum.reverse(state.pending)]
    for peer <- state.peers, do: :rpc.cast(peer, __MODULE__, :receive_delta, args)
    {:noreply, %{state | pending: []}}
  end

  defp write(state, field, operation, id, value) do
    registers = Map.fetch!(state, field)
    first = Map.get(registers, id, %LWWRegister{node: node()})
    register = %{first | value: value, timestamp: System.monotonic_time(:microsecond)}
    later({operation, id, register}, Map.put(state, field, Map.put(registers, id, register)))
  end

  defp later(change, state), do: {:noreply, %{state | pending: [change | state.pending]}}

  defp apply_change({:update_entity, id, register}, state),
    do: %{state | entities: Map.update(state.entities, id, register, &LWWRegister.latest(&1, register))}

  defp apply_change({:add_annotation, id, register}, state) do
    annotations = Map.update(state.annotations, id, register, &LWWRegister.latest(&1, register))
    %{state | annotations: annotations}
  end

  defp apply_change({:add_waypoint, waypoint}, state),
    do: %{state | waypoints: ORSet.add(state.waypoints, waypoint, Map.get(waypoint, :created_by, :remote))}

  defp apply_change({:remove_waypoint, waypoint}, state),
    do: %{state | waypoints: ORSet.remove(state.waypoints, waypoint)}
end
