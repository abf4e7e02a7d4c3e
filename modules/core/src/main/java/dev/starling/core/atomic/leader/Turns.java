package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets one node at a time compute with the value of a key. To take a turn away is safe, since the
 * writes of its holder then count only if the key still has the value that they have read.
 */
public final class Turns {
  /** For all nodes together. Each has its own limit, too. */
  static final int MAX_PLACES = 64 * AtomicMessage.MAX_PLACES;

  /** A turn whose value the key may not have any more. */
  private static final long SPOILED = -1;

  private static final class Place {
    final Caller caller;

    /** The last call of its node that the surveys so far cover. */
    long covers;

    long turn;
    long writes;
    long grantedNanos;
    long endNanos;

    /** Whether its connection has ended, and the grant may be lost. */
    boolean cutOff;

    Place(Caller caller) {
      this.caller = caller;
    }
  }

  private static final class Line {
    final Deque<Place> waiting = new ArrayDeque<>(2);
    @Nullable Place holder;
  }

  private final long leaseNanos;
  private final Replies replies;
  private final Map<OverlayKey, Line> lines = new LinkedHashMap<>();
  private final Set<OverlayKey> changed = new LinkedHashSet<>();
  private final Alarm check = new Alarm();
  private long lastTurn;
  private int places;

  Turns(long leaseNanos, Replies replies) {
    this.leaseNanos = leaseNanos;
    this.replies = replies;
  }

  private @Nullable Place holder(OverlayKey key) {
    Line line = lines.get(key);
    return line == null ? null : line.holder;
  }

  private @Nullable Place held(Caller caller, OverlayKey key) {
    Place holder = holder(key);
    return holder != null && holder.caller.equals(caller) ? holder : null;
  }

  /** Anything but the entry of a map reads as absent, as it does for programs. */
  public static Value.@Nullable Dictionary valueOf(
      @Nullable Write<OverlayKey, Value.Dictionary> write) {
    return write == null || SharedEntry.of(write.value()) == null ? null : write.value();
  }

  /**
   * Returns whether a write may be made. Within a turn, only expiry or a plain write can have
   * changed the key, and the write replaces that.
   */
  public boolean allows(
      Caller caller, Step write, @Nullable Write<OverlayKey, Value.Dictionary> present) {
    if (write.ask() == AtomicMessage.Ask.WRITE) {
      return continues(caller, write);
    }
    Value.Dictionary read = write.read();
    // A write under a lease yields only to what the next holder may have done.
    boolean harmless =
        present == null
            ? read != null && (SharedEntry.ttlMillis(read) > 0 || Owner.of(read) != null)
            : present.dot().replica().node().equals(caller.node);
    return (admits(caller, write) && Objects.equals(read, valueOf(present)))
        || (harmless && continues(caller, write));
  }

  /** Returns whether a write continues a turn, in which all earlier ones were applied. */
  private boolean continues(Caller caller, Step write) {
    Place own = held(caller, write.key());
    return own != null && own.turn == write.turn() && own.writes == write.index();
  }

  /** Returns whether a write that compares the value disturbs no other node. */
  private boolean admits(Caller caller, Step write) {
    Place holder = holder(write.key());
    return write.ask() == AtomicMessage.Ask.TRY
        ? !lines.containsKey(write.key())
        : holder == null || holder.caller.equals(caller);
  }

  /** A write of the holder is applied. */
  public void handleWritten(Now now, Caller caller, Step write) {
    Place own = held(caller, write.key());
    if (own != null) {
      own.writes = continues(caller, write) ? own.writes + 1 : SPOILED;
      own.grantedNanos = now.nanos();
      prolong(now, own);
    }
  }

  /** A write that the holder counts on was not applied. */
  public void spoil(OverlayKey key) {
    Place holder = holder(key);
    if (holder != null) {
      holder.writes = SPOILED;
    }
  }

  private void prolong(Now now, Place holder) {
    holder.endNanos = now.nanos() + 2 * leaseNanos / 5;
  }

  /** A node runs, although the step that shows it may have to wait. */
  void handleHeard(Now now, Caller caller, Step step) {
    Place own = step.ask() == AtomicMessage.Ask.HOLD ? held(caller, step.key()) : null;
    if (own != null) {
      prolong(now, own);
    }
  }

  /** Takes a step that is no write. */
  void handle(Now now, Caller caller, Step step) {
    Place own = held(caller, step.key());
    switch (step.ask()) {
      case WAIT -> await(now, caller, step, own);
      case HOLD -> hold(now, caller, step, own);
      default -> {
        if (own != null && own.turn == step.turn()) {
          free(step.key());
        }
      }
    }
  }

  private void await(Now now, Caller caller, Step step, @Nullable Place own) {
    if (own != null && !own.cutOff && now.nanos() - own.grantedNanos < 2 * leaseNanos) {
      prolong(now, own); // The grant is on its way.
      return;
    }
    if (own != null) {
      free(step.key());
    }
    Line line = lines.get(step.key());
    Place place = null;
    for (Place each : line == null ? List.<Place>of() : line.waiting) {
      place = each.caller.equals(caller) ? each : place;
    }
    // A new place, or a request that is repeated for lack of an answer.
    boolean tell = place == null || place.covers == step.id();
    if (place == null && !hasRoom(caller)) {
      replies.add(caller, Reply.to(step, Result.CROWDED));
      return;
    }
    if (place == null) {
      place = add(caller);
      lineOf(step.key()).waiting.add(place);
    }
    place.covers = Math.max(place.covers, step.id());
    if (tell && line != null && (line.holder != null || line.waiting.size() > 1)) {
      replies.add(caller, Reply.to(step, Result.TAKEN));
    }
  }

  private void hold(Now now, Caller caller, Step step, @Nullable Place own) {
    if (own == null && (holder(step.key()) != null || !hasRoom(caller))) {
      return;
    }
    Place holder = own == null ? add(caller) : own;
    lineOf(step.key()).holder = holder;
    holder.writes = own != null && own.turn == step.turn() ? own.writes : SPOILED;
    holder.turn = step.turn();
    holder.grantedNanos = now.nanos();
    prolong(now, holder);
  }

  /** A node leaves a place without saying so, and can then ask for others. */
  private boolean hasRoom(Caller caller) {
    return caller.places < 2 * AtomicMessage.MAX_PLACES && places < MAX_PLACES;
  }

  private Place add(Caller caller) {
    caller.places++;
    places++;
    return new Place(caller);
  }

  private boolean remove(Place place) {
    place.caller.places--;
    places--;
    return true;
  }

  private Line lineOf(OverlayKey key) {
    changed.add(key);
    return lines.computeIfAbsent(key, absent -> new Line());
  }

  private void free(OverlayKey key) {
    Line line = lineOf(key);
    remove(Objects.requireNonNull(line.holder));
    line.holder = null;
  }

  /** A holder gets a moment to connect again. */
  void handleDisconnected(Now now, Caller caller) {
    if (caller.places == 0) {
      return;
    }
    lines.forEach((key, line) -> {
      line.waiting.removeIf(place -> place.caller.equals(caller) && remove(place));
      changed.add(key);
      if (line.holder != null && line.holder.caller.equals(caller)) {
        line.holder.cutOff = true;
        line.holder.endNanos = now.nanos() + leaseNanos / 25;
      }
    });
  }

  /**
   * Takes the turns of silent holders away, and passes on those that are free.
   *
   * @param values gives the value of a key
   */
  void passOn(Now now, Function<OverlayKey, Value.@Nullable Dictionary> values) {
    if (check.take(now)) {
      changed.addAll(lines.keySet());
    }
    if (changed.isEmpty()) {
      return;
    }
    for (OverlayKey key : changed) {
      Line line = Objects.requireNonNull(lines.get(key));
      Place holder = line.holder;
      long patienceNanos = line.waiting.isEmpty() ? 3 * leaseNanos : 0;
      if (holder != null && now.nanos() - holder.endNanos >= patienceNanos) {
        remove(holder);
        line.holder = null;
      }
      if (line.holder == null && line.waiting.isEmpty()) {
        lines.remove(key);
      } else if (line.holder == null) {
        grant(now, key, line, values.apply(key));
      }
    }
    changed.clear();
    check.setWithin(now, leaseNanos / 25);
  }

  private void grant(Now now, OverlayKey key, Line line, Value.@Nullable Dictionary value) {
    Place holder = line.waiting.remove();
    line.holder = holder;
    holder.turn = ++lastTurn;
    holder.grantedNanos = now.nanos();
    prolong(now, holder);
    replies.add(holder.caller, new Reply(Result.TURN, holder.covers, key, holder.turn, value));
  }

  /** Ends all turns, and gives each request for one to an action. */
  void clear(BiConsumer<Caller, Step> waiting) {
    lines.forEach((key, line) -> {
      for (Place place : line.waiting) {
        remove(place);
        waiting.accept(place.caller, new Step(AtomicMessage.Ask.WAIT, place.covers, key, 0));
      }
      if (line.holder != null) {
        remove(line.holder);
      }
    });
    lines.clear();
    changed.clear();
  }

  long untilNextNanos(Now now) {
    return lines.isEmpty() ? Long.MAX_VALUE : check.untilNanos(now);
  }
}
