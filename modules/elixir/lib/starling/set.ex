defmodule Starling.Set do
  @moduledoc "A shared set of texts. An element that is added and removed at the same time stays."

  alias Starling.Request

  @doc "Adds an element. It expires after `:ttl` milliseconds, if that option is given."
  @spec add(Starling.nodes(), String.t(), String.t(), [
          Starling.write_option() | {:ttl, pos_integer() | :infinity}
        ]) :: :ok | {:error, Starling.reason()}
  def add(nodes, name, element, options \\ []),
    do: Request.insert(nodes, {:add, name, element}, options)

  @doc "Removes an element, if it is there."
  @spec delete(Starling.nodes(), String.t(), String.t(), [Starling.write_option()]) ::
          :ok | {:error, Starling.reason()}
  def delete(nodes, name, element, options \\ []),
    do: Request.write(nodes, {:remove, name, element}, options)

  @doc "Returns whether the set has an element."
  @spec contains(Starling.nodes(), String.t(), String.t()) ::
          {:ok, boolean()} | {:error, Starling.reason()}
  def contains(nodes, name, element), do: Request.read(nodes, {:contains, name, element})

  @doc "Returns all elements."
  @spec all(Starling.nodes(), String.t()) ::
          {:ok, MapSet.t(String.t())} | {:error, Starling.reason()}
  def all(nodes, name),
    do: with({:ok, list} <- Request.read(nodes, {:elements, name}), do: {:ok, MapSet.new(list)})
end
