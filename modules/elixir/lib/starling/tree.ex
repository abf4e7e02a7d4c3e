defmodule Starling.Tree do
  @moduledoc false
  # Finds and kills the processes that belong to a child.
  #
  # Killing a supervisor is not enough: a worker that traps exits goes on with its job. A process
  # belongs to the tree if a member has spawned it and is linked to it. Other links, such as the one
  # to a registry, lead outside.

  @doc "Returns these processes and all below them, as far as they are local and alive."
  @spec members([pid()]) :: [pid()]
  def members(roots),
    do: roots |> Enum.filter(&(node(&1) == node())) |> Enum.flat_map(&below/1) |> Enum.uniq()

  @doc "Kills these processes and all below them, and returns them."
  @spec kill([pid()]) :: [pid()]
  def kill(roots) do
    # Parents come first, so that they restart nothing.
    for pid <- members(roots), Process.exit(pid, :kill), do: pid
  end

  @doc """
  Returns what a process that has just ended has left running. The links are gone, so this looks
  at all processes. Unless it was a supervisor, only its unread exit signal shows such a link.
  """
  @spec orphans(pid(), boolean()) :: [pid()]
  def orphans(ended, supervisor?) do
    for pid <- Process.list(),
        Process.info(pid, :parent) == {:parent, ended},
        {:messages, messages} <- [Process.info(pid, :messages)],
        supervisor? or Enum.any?(messages, &match?({:EXIT, ^ended, _}, &1)),
        do: pid
  end

  @spec below(pid()) :: [pid()]
  defp below(pid) do
    case Process.info(pid, :links) do
      {:links, links} -> [pid | links |> Enum.filter(&child?(&1, pid)) |> Enum.flat_map(&below/1)]
      nil -> []
    end
  end

  @spec child?(pid() | port(), pid()) :: boolean()
  defp child?(link, parent),
    do: is_pid(link) and node(link) == node() and Process.info(link, :parent) == {:parent, parent}
end
