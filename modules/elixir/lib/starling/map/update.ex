defmodule Starling.Map.Update do
  @moduledoc false
  # One call of `Starling.Map.update/6`. The JVM node takes the lock, reads, writes and releases.
  #
  # The node writes only while it still has the lock, so the caller need not watch a lease.
  # Until the function runs, the call may move to another node. From then on it never does.

  alias Starling.Client.Peer
  alias Starling.Lock.Losses
  alias Starling.{Client, Request, Wire}

  @default_wait_ms 30_000

  # The node itself may wait for an election first, and overrun the wait by a second.
  @election_ms 11_000

  # How long a commit waits for a majority.
  @secure_ms 60_000

  # The pauses before a full node is asked again double, or the questions would keep it busy.
  @first_pause_ms 50
  @max_pause_ms 2_000

  @typedoc "Gets `{:ok, old}` or `:error`, and returns the new value."
  @type change :: ({:ok, term()} | :error -> term())

  @spec run(Starling.nodes(), String.t(), String.t(), change(), keyword()) ::
          {:ok, term()} | {:error, Starling.reason()}
  def run(nodes, name, key, change, given) do
    defaults = [:ttl, ack: :local, timeout: 4_000, wait: @default_wait_ms]
    options = Map.new(Keyword.validate!(given, defaults))
    wait = Request.millis(:wait, options.wait)
    options = %{options | timeout: Request.millis(:timeout, options.timeout)}

    update = %{
      name: name,
      key: key,
      change: change,
      options: Map.reject(options, &(&1 == {:ttl, nil})),
      until: if(options.wait == :infinity, do: :infinity, else: Wire.now() + options.wait)
    }

    Request.run(nodes, :update, wait, &attempt(&1, &2, update), given[:wait] || given[:timeout])
  end

  @spec attempt(Client.t(), Peer.route(), map()) :: term()
  defp attempt(client, route, update) do
    Losses.report(route.node, &Request.ask(route, &1))

    case begin(route, update, @first_pause_ms) do
      {:ok, old} ->
        {:final, finish(client, route, update, old)}

      # The lock could still be granted, but nothing can have been written.
      {:error, {:outcome_unknown, _}} ->
        cancel(route, update)
        {:next, {:error, :noconnection}}

      {:error, {:unavailable, _}} = error ->
        {:next, error}

      error ->
        error
    end
  end

  # A node limits how long one request may wait, and how many do.
  @spec begin(Peer.route(), map(), pos_integer()) :: term()
  defp begin(route, update, pause) do
    wait = left(update)
    request = {:begin_update, update.name, update.key, %{update.options | wait: wait}}

    with {:error, {why, _}} = error when why in [:taken, :full] <-
           Request.ask(route, request, wait + @election_ms) do
      Process.sleep(min(left(update), pause + :erlang.phash2(make_ref(), pause)))
      if left(update) > 0, do: begin(route, update, min(2 * pause, @max_pause_ms)), else: error
    end
  end

  @spec left(map()) :: non_neg_integer()
  defp left(%{until: :infinity}), do: Request.millis(:wait, :infinity)
  defp left(%{until: until}), do: Request.millis(:wait, Wire.left(until))

  @spec finish(Client.t(), Peer.route(), map(), {:ok, term()} | :error) :: term()
  defp finish(client, route, update, old) do
    # So that the function reads what earlier holders wrote, also through another node.
    Request.used(client, route.node)
    new = compute(route, update, old)
    route = Request.refresh(client, route)
    # The next holder gets what this node has, and the function may have written elsewhere.
    Request.catch_up(client, route)
    commit = {:commit_update, update.name, update.key, new}

    case Request.ask(route, commit, update.options.timeout + @secure_ms) do
      :ok ->
        {:ok, new}

      error ->
        cancel(route, update)
        error
    end
  end

  @spec compute(Peer.route(), map(), {:ok, term()} | :error) :: term()
  defp compute(route, update, old) do
    update.change.(old)
  catch
    kind, reason ->
      cancel(route, update)
      :erlang.raise(kind, reason, __STACKTRACE__)
  end

  @spec cancel(Peer.route(), map()) :: term()
  defp cancel(route, update), do: Wire.tell(route.node, {:cancel_update, update.name, update.key})
end
