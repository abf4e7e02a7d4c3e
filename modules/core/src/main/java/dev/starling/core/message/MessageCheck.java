package dev.starling.core.message;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates received messages: each number must be in a plausible range, and values must be within
 * the limits. Invalid messages are rejected before they have any effect.
 *
 * <p>Incarnations, terms, births and timestamps are times, or count upwards from a time. A single
 * value near the maximum of its type would leave no room for higher ones: no election could be won
 * any more, and a restarted node could not choose a higher incarnation. So each value may exceed
 * this node's clock by at most a margin that even a wrong clock stays within. The limit moves with
 * the clock, so a value just below it blocks others for a moment only.
 */
public final class MessageCheck {
  /** Maximum difference between the clocks of two nodes: a hundred years. */
  static final long MARGIN_MILLIS = 36_525L * 86_400_000;

  /**
   * Start of 2026. A local clock that shows an earlier time is wrong, and this time is used
   * instead.
   */
  static final long RELEASED_MILLIS = 1_767_225_600_000L;

  /** Maximum of all counters; reached after 285 years at a million per second. */
  public static final long MAX_COUNT = 1L << 53;

  /** Maximum of a lease, one hour. A voter is bound for as long as a request says. */
  public static final long MAX_LEASE_MILLIS = 3_600_000;

  /** Maximum creation of a node, the 32-bit number that EPMD assigns to its process. */
  static final long MAX_CREATION = 0xffff_ffffL;

  private static final long MAX_HEAD_BYTES = 16;
  private static final long MAX_BYTES_PER_CHAR = 3;

  private static final OverlayLimits BODY =
      new OverlayLimits(CommsConfig.DEFAULT.maxMessageBytes(), OverlayLimits.DEFAULT.maxDepth(), 0);

  private final long latestMillis;
  private @Nullable String fault;

  private MessageCheck(long epochMillis) {
    this.latestMillis = Math.max(epochMillis, RELEASED_MILLIS) + MARGIN_MILLIS;
  }

  /**
   * Returns what is wrong with a message; null if it is valid.
   *
   * @param epochMillis this node's wall clock, in milliseconds since the epoch
   */
  public static @Nullable String fault(Message message, long epochMillis) {
    MessageCheck check = new MessageCheck(epochMillis);
    message.check(check);
    return check.fault;
  }

  /** Returns whether the incarnation of a replica is plausible. */
  public static boolean isPlausible(Replica replica, long epochMillis) {
    MessageCheck check = new MessageCheck(epochMillis);
    check.incarnation("incarnation", replica.incarnation());
    return check.fault == null;
  }

  /** Returns whether a vote that was read from disk is plausible. */
  public static boolean isPlausible(Vote promise, long epochMillis) {
    MessageCheck check = new MessageCheck(epochMillis);
    check.term("term", promise.term());
    check.incarnation("incarnation", promise.incarnation());
    check.lease(promise.leaseMillis());
    VoterSet voters = promise.voters();
    if (voters != null) {
      voters.check(check);
    }
    return check.fault == null;
  }

  /** Returns whether a fencing token is plausible. */
  public static boolean isPlausible(Token token, long epochMillis) {
    MessageCheck check = new MessageCheck(epochMillis);
    check.term("term", token.term());
    check.stamp("birth", token.birth());
    return check.fault == null;
  }

  void range(String field, long value, long least, long most) {
    if (fault == null && (value < least || value > most)) {
      fault = field + " is " + value + ", plausible is " + least + " to " + most;
    }
  }

  void count(String field, long value) {
    range(field, value, 0, MAX_COUNT);
  }

  void lease(long millis) {
    range("lease", millis, 0, MAX_LEASE_MILLIS);
  }

  /** Microseconds since the epoch. */
  void incarnation(String field, long value) {
    range(field, value, -1_000 * MARGIN_MILLIS, 1_000 * latestMillis);
  }

  /** 0 if there is none; otherwise at least the wall clock in milliseconds. */
  void term(String field, long value) {
    range(field, value, 0, latestMillis);
  }

  /** A timestamp of a hybrid clock. */
  void stamp(String field, long value) {
    range(field, value, 0, HybridClock.stamp(latestMillis, 0));
  }

  void clock(String field, long millis) {
    range(field, millis, -MARGIN_MILLIS, latestMillis);
  }

  void body(Value body) {
    if (maxBytes(body, BODY.maxDepth()) <= BODY.maxValueBytes()) {
      return;
    }
    try {
      BODY.checkValue(body);
    } catch (OverlayException e) {
      fault = fault == null ? "body: " + e.getMessage() : fault;
    }
  }

  /**
   * Returns an upper bound of a body's size, or more than is allowed if only measuring can tell.
   * Does not read the characters of a text, because decoding has shown that they are valid.
   */
  private static long maxBytes(Value value, int depthLeft) {
    if (value instanceof Value.Text text) {
      return MAX_HEAD_BYTES + MAX_BYTES_PER_CHAR * text.value().length();
    } else if (value instanceof Value.Int integer) {
      return MAX_HEAD_BYTES + integer.value().bitLength() / Byte.SIZE;
    } else if (value instanceof Value.Tuple tuple && depthLeft > 0) {
      long bytes = MAX_HEAD_BYTES;
      for (Value element : tuple.elements()) {
        bytes += maxBytes(element, depthLeft - 1);
        if (bytes > BODY.maxValueBytes()) {
          break;
        }
      }
      return bytes;
    }
    return BODY.maxValueBytes() + 1L;
  }

  /** Returns whether a key is that of a map, and the value, if any, one of its entries. */
  public static boolean isEntryOfMap(OverlayKey key, Value.@Nullable Dictionary value) {
    MessageCheck check = new MessageCheck(0);
    check.entryOfMap(key, value);
    return check.fault == null;
  }

  /** What a leader is asked to write. The size of a value is checked when it is decoded. */
  void entryOfMap(OverlayKey key, Value.@Nullable Dictionary value) {
    SharedKey place = SharedKey.of(key);
    String why = null;
    try {
      if (place == null || place.kind() != SharedKind.MAP) {
        why = "it belongs to no map";
      } else if (value != null && SharedEntry.of(value) == null) {
        why = "its value is no entry";
      } else {
        SharedKey.checkName(place.collection());
        var unused = place.toOverlayKey();
      }
    } catch (OverlayException e) {
      why = e.getMessage();
    }
    fault = fault == null && why != null ? "key: " + why : fault;
  }

  void vector(VersionVector vector) {
    vector.forEachNewerThan(
        VersionVector.EMPTY,
        (replica, none, counter) -> {
          incarnation("incarnation", replica.incarnation());
          count("counter", counter);
        });
    for (Map.Entry<String, Long> retired : vector.retired().entrySet()) {
      incarnation("retired", retired.getValue());
    }
  }

  void delta(Delta<OverlayKey, Value.Dictionary> delta) {
    for (Delta.Span span : delta.spans()) {
      incarnation("incarnation", span.replica().incarnation());
      count("counter", span.upTo());
    }
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      entry.replaced().forEach(this::dot);
      writes(entry.writes());
    }
  }

  void writes(List<Write<OverlayKey, Value.Dictionary>> writes) {
    // Timestamps and values are checked when they are decoded.
    writes.forEach(write -> dot(write.dot()));
  }

  void dot(Dot dot) {
    incarnation("incarnation", dot.replica().incarnation());
    count("counter", dot.counter());
  }
}
