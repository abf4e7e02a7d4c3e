package dev.starling.core.lock.client;

import dev.starling.core.api.Token;
import dev.starling.core.lock.data.GrantData;
import dev.starling.core.message.LeaseId;
import dev.starling.core.message.ShardSet;
import dev.starling.core.overlay.store.Allowance;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** This node's part in one group of shards, from its first request to the end of its handover. */
public final class ShardClaim {
  /** A shard that must move. It is given back when its task has stopped, or else at the end. */
  private record Stopping(Token token, Deadline end, Allowance stamps) {}

  /** Whether this node could begin a shard soon. Only then should an owner stop one for it. */
  enum Preparation {
    /** It has just joined, or has lost its lease, so it may lack much data. */
    DUE,
    CATCHING_UP,
    DONE
  }

  final long id;
  final String name;
  final int count;
  private final Consumer<Ownership> holder;
  private final Map<Integer, Token> owned = new TreeMap<>();
  private final Map<Integer, Stopping> stopping = new TreeMap<>();

  /** Shards that are granted, and wait for the data of their earlier owners. */
  private final Map<Integer, Token> arriving = new TreeMap<>();

  /** Since when any shard has been arriving. */
  long arrivingNanos;

  /** Whether this node has waited too long for the data of shards, and still lags. */
  boolean behind;

  Preparation preparation = Preparation.DUE;

  /** Shards whose tasks have stopped, and that move once the writes of this node are safe. */
  private final Map<Integer, Token> securing = new TreeMap<>();

  /** For the shards that are owned or stopping. */
  private final Map<Integer, WriteGuard> writeGuards = new TreeMap<>();

  /** Those of the last renewal. */
  private Allowance stamps = new Allowance(0, 0, 0, 0);

  /** When the lease ends; null if there is none. */
  private @Nullable Deadline end;

  /** The last request, an even number. A ping that follows it has the next odd one. */
  long number;

  /** The shards that this request has named. */
  ShardSet named;

  /** The state of this node that it has named. */
  String namedState = "";

  /** Whether its answer has left this node exactly the shards that it has named. */
  boolean unchanged;

  /** When that request was sent; null once it is answered. */
  @Nullable Now sent;

  /** When the next request or ping is due. */
  long sendNanos;

  /** Whether the next request should not wait for the renewal. */
  boolean urgent = true;

  /** When a claim that leaves stops trying; null while it takes part. */
  @Nullable Deadline leaveEnd;

  /** Whether the last request has given back all shards for good. */
  boolean finished;

  /** Whether the tasks of this node keep failing, so that others should get its shards. */
  boolean failing;

  ShardClaim(long id, String name, int count, Consumer<Ownership> holder) {
    this.id = id;
    this.name = name;
    this.count = count;
    this.holder = holder;
    this.named = ShardSet.of(count, List.of());
  }

  /** Returns the shards that no other node may get. */
  ShardSet held() {
    List<Integer> held = new ArrayList<>(owned.keySet());
    held.addAll(stopping.keySet());
    held.addAll(arriving.keySet());
    held.addAll(securing.keySet());
    return ShardSet.of(count, held);
  }

  /** Returns whether a task may still run. */
  boolean holdsAny(Now now) {
    return end != null && end.leftNanos(now) > 0 && !(owned.isEmpty() && stopping.isEmpty());
  }

  /** Returns for how long a task may still run without a renewal, by the monotonic clock. */
  long reliedNanos(Now now) {
    long nanos = end == null ? 0 : Math.max(0, end.nanos() - now.nanos());
    for (Stopping shard : stopping.values()) {
      nanos = Math.max(nanos, shard.end().nanos() - now.nanos());
    }
    return nanos;
  }

  boolean hasLease() {
    return end != null;
  }

  boolean isStopping() {
    return !stopping.isEmpty();
  }

  /**
   * The commander has renewed the lease. Shards that are new to this node get the token.
   *
   * @return whether there are such shards, which run only after {@link #begin}
   */
  boolean hold(Now now, ShardSet shards, Token token, Deadline until, Allowance allowed) {
    stopAllBut(new HashSet<>(shards.list()));
    renew(now, until, allowed);
    for (int shard : shards.list()) {
      if (!stopping.containsKey(shard)
          && !securing.containsKey(shard)
          && !owned.containsKey(shard)) {
        arriving.putIfAbsent(shard, token);
      }
    }
    publish();
    return awaitsData(token);
  }

  /** Returns whether it has nothing to tell or to ask, apart from the renewal of its lease. */
  boolean isSettled() {
    return unchanged
        && sent == null
        && !urgent
        && end != null
        && leaveEnd == null
        && !failing
        && !behind
        && owned.size() == named.size();
  }

  /** A round has renewed the lease. One that has run out meanwhile stays over. */
  void prolong(Now now, Deadline until, Allowance allowed) {
    if (end != null && leaveEnd == null) {
      renew(now, until, allowed);
      publish();
    }
  }

  private void renew(Now now, Deadline until, Allowance allowed) {
    end = until;
    stamps = allowed;
    writeGuards.values().forEach(writeGuard -> writeGuard.refresh(now));
  }

  boolean isArriving() {
    return !arriving.isEmpty();
  }

  void dropArriving() {
    urgent |= isArriving();
    arriving.clear();
  }

  boolean awaitsData(Token token) {
    return arriving.containsValue(token);
  }

  /** This node has the data for the shards that came with a token. */
  void begin(Now now, Token token, GrantData data, Consumer<Now> overtaken) {
    arriving.forEach((shard, granted) -> {
      if (granted.equals(token)) {
        owned.put(shard, token);
        String what = "shard " + shard + " of \"" + name + "\"";
        LeaseId lease = new LeaseId(LeaseId.Kind.SHARD, id, shard);
        WriteGuard writeGuard =
            data.beginWriteGuard(
                now, what, lease, stamps, then -> stampsOf(then, shard), overtaken);
        if (writeGuard != null) {
          writeGuards.put(shard, writeGuard);
        }
      }
    });
    arriving.keySet().removeAll(owned.keySet());
    publish();
  }

  private @Nullable Allowance stampsOf(Now now, int shard) {
    Stopping stop = stopping.get(shard);
    if (stop != null) {
      return stop.end().leftNanos(now) > 0 ? stop.stamps() : null;
    }
    return end != null && end.leftNanos(now) > 0 ? stamps : null;
  }

  void stopAll() {
    stopAllBut(Set.of());
    publish();
  }

  /** Ends the terms that have these tokens. */
  void stop(Map<Integer, Token> shards) {
    shards.forEach((shard, token) -> {
      if (end != null && owned.remove(shard, token)) {
        stopping.put(shard, new Stopping(token, end, stamps));
      }
    });
    publish();
  }

  private void stopAllBut(Set<Integer> kept) {
    for (Map.Entry<Integer, Token> shard : owned.entrySet()) {
      if (end != null && !kept.contains(shard.getKey())) {
        stopping.put(shard.getKey(), new Stopping(shard.getValue(), end, stamps));
      }
    }
    owned.keySet().retainAll(kept);
    urgent |= arriving.keySet().retainAll(kept);
  }

  boolean anyWriteGuard(Set<Integer> shards, Predicate<WriteGuard> test) {
    return shards.stream()
        .map(writeGuards::get)
        .anyMatch(writeGuard -> writeGuard != null && test.test(writeGuard));
  }

  /**
   * The tasks with these tokens have stopped. Returns the shards that wait for {@link #giveBack}.
   */
  Map<Integer, Token> stopped(Now now, Map<Integer, Token> shards) {
    Map<Integer, Token> stopped = new TreeMap<>();
    stopping.forEach((shard, stop) -> {
      if (stop.token().equals(shards.get(shard))) {
        stopped.put(shard, stop.token());
        WriteGuard writeGuard = writeGuards.get(shard);
        if (writeGuard != null) {
          writeGuard.close(now);
        }
      }
    });
    if (stopping.keySet().removeAll(stopped.keySet())) {
      securing.putAll(stopped);
      publish();
    }
    return stopped;
  }

  int ownedCount() {
    return owned.size();
  }

  /** Returns false if the lease of these shards has ended before. */
  boolean giveBack(Map<Integer, Token> shards) {
    boolean inTime = securing.entrySet().removeAll(shards.entrySet());
    urgent |= inTime;
    return inTime;
  }

  /** The lease is over, although the clocks of this node say otherwise. */
  void lapse(Now now) {
    end = Deadline.after(now, 0);
  }

  /** Forgets the shards whose lease has ended. Returns whether it still owned one of them. */
  boolean expire(Now now) {
    boolean lapsed = end != null && end.leftNanos(now) == 0;
    boolean lost = lapsed && !owned.isEmpty();
    if (lapsed) {
      end = null;
      preparation = preparation == Preparation.DONE ? Preparation.DUE : preparation;
      owned.clear();
      arriving.clear();
      securing.clear();
    }
    if (stopping.values().removeIf(shard -> lapsed || shard.end().leftNanos(now) == 0) || lapsed) {
      urgent = true;
      publish();
    }
    return lost;
  }

  private void publish() {
    for (int shard : List.copyOf(writeGuards.keySet())) {
      if (!owned.containsKey(shard) && !stopping.containsKey(shard)) {
        Objects.requireNonNull(writeGuards.remove(shard)).lose();
      }
    }
    Map<Integer, Token> tokens = new TreeMap<>();
    stopping.forEach((shard, stop) -> tokens.put(shard, stop.token()));
    holder.accept(
        new Ownership(
            Collections.unmodifiableMap(new TreeMap<>(owned)),
            Collections.unmodifiableMap(tokens),
            end,
            Map.copyOf(writeGuards)));
  }

  long untilNextNanos(Now now) {
    long until = sendNanos - now.nanos();
    until = end == null ? until : Math.min(until, end.leftNanos(now));
    until = leaveEnd == null ? until : Math.min(until, leaveEnd.leftNanos(now));
    for (Stopping shard : stopping.values()) {
      until = Math.min(until, shard.end().leftNanos(now));
    }
    return until;
  }
}
