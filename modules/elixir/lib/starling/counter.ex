defmodule Starling.Counter do
  @moduledoc "A shared counter. Additions on different nodes all count."

  alias Starling.Request

  @doc "Adds an amount, which may be negative."
  @spec add(Starling.nodes(), String.t(), integer(), [Starling.write_option()]) ::
          :ok | {:error, Starling.reason()}
  def add(nodes, name, amount, options \\ []),
    do: Request.write(nodes, {:count, name, amount}, options)

  @doc "Returns the sum, which is zero for an unknown counter."
  @spec value(Starling.nodes(), String.t()) :: {:ok, integer()} | {:error, Starling.reason()}
  def value(nodes, name), do: Request.read(nodes, {:counter, name})

  @doc "Removes a counter."
  @spec delete(Starling.nodes(), String.t(), [Starling.write_option()]) ::
          :ok | {:error, Starling.reason()}
  def delete(nodes, name, options \\ []),
    do: Request.write(nodes, {:delete_counter, name}, options)
end
