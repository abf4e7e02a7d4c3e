defmodule Starling.Map do
  @moduledoc """
  A shared map with text keys. Values are any terms without pids, references and functions.
  """

  alias Starling.Request

  @typedoc "The name of a shared map, or a kind of the overlay."
  @type name :: String.t() | :entity | :waypoint | :annotation

  @doc "Writes an entry. It expires after `:ttl` milliseconds, if that option is given."
  @spec put(Starling.nodes(), name(), String.t(), term(), [
          Starling.write_option() | {:ttl, pos_integer() | :infinity}
        ]) :: :ok | {:error, Starling.reason()}
  def put(nodes, name, key, value, options \\ []),
    do: Request.insert(nodes, {:put, name, key, value}, options)

  @doc "Returns the value of a key, or `:error` if there is none."
  @spec fetch(Starling.nodes(), name(), String.t()) ::
          {:ok, term()} | :error | {:error, Starling.reason()}
  def fetch(nodes, name, key), do: Request.query(nodes, {:get, name, key})

  @doc "Returns all entries."
  @spec all(Starling.nodes(), name()) ::
          {:ok, %{String.t() => term()}} | {:error, Starling.reason()}
  def all(nodes, name), do: Request.read(nodes, {:all, name})

  @doc "Removes an entry, if there is one."
  @spec delete(Starling.nodes(), name(), String.t(), [Starling.write_option()]) ::
          :ok | {:error, Starling.reason()}
  def delete(nodes, name, key, options \\ []),
    do: Request.write(nodes, {:delete, name, key}, options)
end
