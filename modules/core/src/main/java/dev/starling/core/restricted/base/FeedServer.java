package dev.starling.core.restricted.base;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Right;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the restricted leaves of a base their grants, and answers their requests. Until the first
 * of them connects, it only notes an empty start. Not thread-safe.
 */
public final class FeedServer implements PeerListener, Timed {
  private static final long LOOK_NANOS = 1_000_000_000;
  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(10);

  /** A comparison reads all keys of a leaf, so further ones under the same offer need a pause. */
  private static final int PROMPT_OPENS = 4;

  private static final long OPEN_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The revision of an offer whose feed has ended. It stays outdated if the rights change back. */
  private static final long ENDED = -1;

  private static final String SUBJECT = "shared data";

  /** What a connected leaf was last told, and how many offers it has got. */
  private static final class Offered {
    final Scope scope;
    final long count;

    /** The last {@link FeedServer#revision} at which this offer was known to hold. */
    long revision;

    long opens;
    long openedNanos;
    FeedMessage.@Nullable Open waiting;

    Offered(Scope scope, long count, long revision) {
      this.revision = revision;
      this.scope = scope;
      this.count = count;
    }
  }

  private final FeedParts parts;
  private final long creation;
  private final BooleanSupplier serves;
  private final EmptyStart emptyStart;

  /** The offers that are not of the present revision come first. */
  private final Map<String, Offered> leaves = new LinkedHashMap<>();

  /** The leaves that need a look each second. The first {@code looksLeft} are yet to get it. */
  private final Set<String> watched = new LinkedHashSet<>();

  private int looksLeft;

  /** Counts the events that can outdate offers. Each offer is checked before its next use. */
  private long revision;

  /** The last revision that has ended all offers, and the last for which all are checked. */
  private long endingRevision;

  private long checkedRevision;

  /** When the checks and looks that a step has left may go on. */
  private long resumeNanos;

  private @Nullable BaseHistory history;
  private @Nullable FeedRounds rounds;
  private String refusal = "";
  private long lookedNanos;

  /** The request of a leaf whose history this node waits for, also after the leaf has gone. */
  private FeedMessage.@Nullable Open awaited;

  /**
   * Creates the server of a node that starts.
   *
   * @param serves whether this node has the data of its swarm, and is not leaving
   */
  public FeedServer(FeedParts parts, long creation, BooleanSupplier serves) {
    this.parts = parts;
    this.creation = creation;
    this.serves = serves;
    this.emptyStart = new EmptyStart(parts);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (parts.peers().grantsOf(greeting.node()) == null) {
      if (parts.peers().isLeaf(greeting.node())) {
        emptyStart.handleFullLeaf(now);
      }
      return;
    } else if (!greeting.introduces(Feature.RESTRICTED)) {
      return;
    }
    if (rounds == null) {
      history = new BaseHistory(now, parts, creation, emptyStart);
      rounds = new FeedRounds(now, parts, history, new RoundsHost());
      resumeNanos = now.nanos();
      lookedNanos = now.nanos();
    }
    mayWrite(now);
    offer(now, greeting.node());
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    if (leaves.remove(node) != null) {
      rounds().close(node);
    }
  }

  private final class RoundsHost implements FeedRounds.Host {
    @Override
    public boolean mayWrite(Now now) {
      return FeedServer.this.mayWrite(now);
    }

    @Override
    public boolean isCurrent(String node) {
      return currentOffer(node) != null;
    }

    @Override
    public void watch(String node) {
      watched.add(node);
    }

    @Override
    public void handleFailed(Now now) {
      offerAll(now);
    }
  }

  private FeedRounds rounds() {
    return Objects.requireNonNull(rounds);
  }

  /** The old grants end at once. The new offers follow in the next inputs. */
  @Override
  public void handleRightsChanged() {
    revision++;
  }

  /** Returns the last offer to a leaf if it still holds. Otherwise this ends the feed. */
  private @Nullable Offered currentOffer(String node) {
    Offered leaf = leaves.get(node);
    if (leaf == null || leaf.revision == revision) {
      return leaf;
    }
    Grants grants = parts.peers().grantsOf(node);
    if (leaf.revision < endingRevision
        || grants == null
        || !grants.words().equals(leaf.scope.grants.words())) {
      leaf.revision = ENDED;
      rounds().close(node);
      return null;
    }
    leaf.revision = revision;
    leaves.remove(node);
    leaves.put(node, leaf);
    return leaf;
  }

  /** Checks further offers, and replaces those that are outdated. */
  private void renewOffers(Now now) {
    for (Slice slice = new Slice(parts.slices());
        slice.hasRoom() && checkedRevision != revision;
        slice.spend(Slice.LEAF)) {
      var first = leaves.isEmpty() ? null : leaves.entrySet().iterator().next();
      if (first == null || first.getValue().revision == revision) {
        checkedRevision = revision;
      } else if (currentOffer(first.getKey()) == null) {
        offer(now, first.getKey());
      }
    }
  }

  private void offer(Now now, String node) {
    rounds().close(node);
    Offered before = leaves.remove(node);
    Grants grants = parts.peers().grantsOf(node);
    if (grants != null) {
      leaves.put(
          node, new Offered(new Scope(grants), before == null ? 1 : before.count + 1, revision));
      parts
          .links()
          .send(
              node,
              new FeedMessage.Offer(
                  grants.words(),
                  refusal,
                  parts.writes().clockMillis(now),
                  parts.durability().hasJournal()));
    }
  }

  private void offerAll(Now now) {
    refusal = findRefusal(now);
    endingRevision = ++revision;
    renewOffers(now);
  }

  /** Returns whether this node can feed leaves, and tells them if that has changed. */
  private boolean mayWrite(Now now) {
    if (!findRefusal(now).equals(refusal)) {
      offerAll(now);
    }
    return refusal.isEmpty();
  }

  private String findRefusal(Now now) {
    if (!parts.peers().ownRights().contains(Right.WRITE)) {
      return "its own rights do not grant it \"write\"";
    } else if (parts.durability().refusal(now) != null) {
      return "its disk is full, fails or does not answer";
    }
    return serves.getAsBoolean() && parts.peers().twinRefusal() == null
        ? ""
        : "it does not have the data of its swarm yet, or is leaving";
  }

  /** A message of a connected node. */
  public void handleMessage(Now now, String from, FeedMessage message) {
    Offered leaf = currentOffer(from);
    if (leaf == null) {
      return;
    }
    ServedFeed feed = rounds().feedOf(from);
    if (message instanceof FeedMessage.Open open
        && open.offers() == leaf.count
        && refusal.isEmpty()) {
      rounds().close(from);
      leaf.waiting = open;
      openIfDue(now, from, leaf);
    } else if (message instanceof FeedMessage.Close) {
      leaf.waiting = null;
      rounds().close(from);
    } else if (feed != null && message instanceof FeedMessage.Writes batch) {
      feed.isInUse = true;
      rounds().write(now, feed, batch);
    } else if (feed != null && message instanceof FeedMessage.Page page) {
      feed.isInUse = true;
      feed.handlePage(page);
    } else if (feed != null && message instanceof FeedMessage.Keep keep) {
      keep(now, feed, keep.ack());
      watched.add(from);
    }
  }

  private void openIfDue(Now now, String node, Offered leaf) {
    if (leaf.waiting != null
        && (leaf.opens < PROMPT_OPENS || now.nanos() - leaf.openedNanos >= OPEN_PAUSE_NANOS)) {
      rounds().open(node, leaf.scope, leaf.waiting);
      leaf.waiting = null;
      leaf.opens++;
      leaf.openedNanos = now.nanos();
    } else if (leaf.waiting != null) {
      watched.add(node);
    }
  }

  private void keep(Now now, ServedFeed feed, Ack ack) {
    if (Objects.equals(feed.keeps.put(ack, true), true)) {
      return;
    }
    parts
        .writes()
        .awaitAck(
            now,
            ack,
            ACK_TIMEOUT,
            List.copyOf(feed.confirmed.values()),
            new AckCallback() {
              @Override
              public void acknowledged() {
                feed.keeps.remove(ack);
                if (rounds().isOpen(feed)) {
                  parts.links().send(feed.node, new FeedMessage.Kept(feed.open.feed(), ack));
                }
              }

              @Override
              public void unknown(OutcomeUnknownException why) {
                feed.keeps.put(ack, false); // The leaf has timeouts of its own.
              }
            });
  }

  /** Returns the next values for a leaf; null if there are none, or the node is no such leaf. */
  public @Nullable Message poll(Now now, String node, int maxBytes) {
    return rounds == null ? null : rounds.poll(now, node, maxBytes);
  }

  @Override
  public void advance(Now now) {
    if (isNoteDue(now)) {
      emptyStart.store(now);
    }
    if (rounds == null) {
      return;
    }
    if (untilUpkeepNanos(now) <= 0) {
      renewOffers(now);
      look(now, Objects.requireNonNull(history));
      if (untilUpkeepNanos(now) <= 0) {
        resumeNanos = now.nanos() + Slice.PAUSE_NANOS;
      }
    }
    rounds().advance(now);
  }

  private boolean isNoteDue(Now now) {
    return emptyStart.owesNote() && findRefusal(now).isEmpty();
  }

  private void look(Now now, BaseHistory known) {
    if (looksLeft == 0) {
      if (now.nanos() - lookedNanos < LOOK_NANOS) {
        return;
      }
      lookedNanos = now.nanos();
      known.look(now);
      if (mayWrite(now)) {
        emptyStart.store(now);
      }
      awaited = awaited != null && known.awaitsHistory(now, awaited) ? awaited : null;
      looksLeft = watched.size();
    }
    for (Slice slice = new Slice(parts.slices());
        slice.hasRoom() && looksLeft > 0;
        slice.spend(Slice.LEAF)) {
      String node = watched.iterator().next();
      watched.remove(node);
      looksLeft--;
      lookAt(now, known, node);
    }
    if (looksLeft == 0) {
      reportWait(now);
    }
  }

  private void lookAt(Now now, BaseHistory known, String node) {
    Offered leaf = currentOffer(node);
    if (leaf != null) {
      openIfDue(now, node, leaf);
    }
    ServedFeed feed = rounds().feedOf(node);
    if (feed == null || !feed.needsLook()) {
      return;
    }
    boolean isBehind = feed.standing == Standing.BEHIND;
    if (feed.needsComparison()
        || (isBehind
            && (known.standing(now, feed.open) != Standing.BEHIND
                || known.hasGained(feed.open, feed.lastRounds)))) {
      offer(now, node);
      return;
    }
    watched.add(node);
    rounds().look(now, feed);
    List.copyOf(feed.keeps.keySet()).forEach(ack -> keep(now, feed, ack));
    if (awaited == null && isBehind && feed.isInUse && known.awaitsHistory(now, feed.open)) {
      awaited = feed.open;
      emptyStart.handleHistoryAwaited(feed.open.beganMillis());
    }
  }

  private void reportWait(Now now) {
    if (awaited == null) {
      parts.problems().solved(ProblemCause.HISTORY_AWAITED, SUBJECT);
    } else {
      parts
          .problems()
          .report(
              now.epochMillis(),
              ProblemCause.HISTORY_AWAITED,
              SUBJECT,
              "this base has begun without data, and its restricted leaves have older data,"
                  + " which they keep for now. "
                  + ProblemCause.HISTORY_AWAITED.advice()
                  + ". Otherwise the wait ends after a day");
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (isNoteDue(now)) {
      return 0;
    } else if (rounds == null) {
      return Long.MAX_VALUE;
    }
    return Math.min(rounds.untilNextNanos(now), untilUpkeepNanos(now));
  }

  private long untilUpkeepNanos(Now now) {
    boolean hasRest = checkedRevision != revision || looksLeft > 0;
    return (hasRest ? resumeNanos : lookedNanos + LOOK_NANOS) - now.nanos();
  }
}
