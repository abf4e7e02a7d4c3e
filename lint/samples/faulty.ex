defmodule Faulty do
  @spec count() :: integer()
  def count, do: :many
end
