package dev.starling.core.restricted.base;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Problem;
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
import dev.starling.core.problem.Problems;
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

  private static final String SUBJECT = "shared data";
  private static final Problems.Cause AWAITED =
      new Problems.Cause(Problem.Kind.STATE, "history-awaited");

  /** What a connected leaf was last told, and how many offers it has got. */
  private static final class Offered {
    final Scope scope;
    final long count;
    long opens;
    long openedNanos;
    FeedMessage.@Nullable Open waiting;

    Offered(Scope scope, long count) {
      this.scope = scope;
      this.count = count;
    }
  }

  private final FeedParts parts;
  private final long creation;
  private final BooleanSupplier serves;
  private final EmptyStart emptyStart;
  private final Map<String, Offered> leaves = new LinkedHashMap<>();

  /** The leaves whose grants have changed since their last offer. */
  private final Set<String> outdated = new LinkedHashSet<>();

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
      rounds = new FeedRounds(now, parts, history, this::mayWrite, this::offerAll);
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

  private FeedRounds rounds() {
    return Objects.requireNonNull(rounds);
  }

  /** The old grants end at once. The offer needs the time, and follows in the next input. */
  @Override
  public void handleRightsChanged() {
    leaves.forEach(
        (node, offered) -> {
          Grants grants = parts.peers().grantsOf(node);
          if (grants == null || !grants.words().equals(offered.scope.grants.words())) {
            rounds().close(node);
            outdated.add(node);
          }
        });
  }

  private void offer(Now now, String node) {
    rounds().close(node);
    Offered before = leaves.remove(node);
    Grants grants = parts.peers().grantsOf(node);
    if (grants != null) {
      leaves.put(node, new Offered(new Scope(grants), before == null ? 1 : before.count + 1));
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
    List.copyOf(leaves.keySet()).forEach(node -> offer(now, node));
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
    Offered leaf = leaves.get(from);
    if (leaf == null || outdated.contains(from)) {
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
    }
  }

  private void openIfDue(Now now, String node, Offered leaf) {
    if (leaf.waiting != null
        && (leaf.opens < PROMPT_OPENS || now.nanos() - leaf.openedNanos >= OPEN_PAUSE_NANOS)) {
      rounds().open(node, leaf.scope, leaf.waiting);
      leaf.waiting = null;
      leaf.opens++;
      leaf.openedNanos = now.nanos();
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
    outdated.stream().filter(leaves::containsKey).forEach(node -> offer(now, node));
    outdated.clear();
    if (now.nanos() - lookedNanos >= LOOK_NANOS) {
      lookedNanos = now.nanos();
      look(now, Objects.requireNonNull(history));
    }
    rounds().advance(now);
  }

  private boolean isNoteDue(Now now) {
    return emptyStart.owesNote() && findRefusal(now).isEmpty();
  }

  private void look(Now now, BaseHistory known) {
    known.look(now);
    if (mayWrite(now)) {
      emptyStart.store(now);
    }
    leaves.forEach((node, leaf) -> openIfDue(now, node, leaf));
    for (ServedFeed feed : rounds().feeds()) {
      if (feed.needsComparison()
          || (feed.standing == Standing.BEHIND
              && (known.standing(now, feed.open) != Standing.BEHIND
                  || known.hasGained(feed.open, feed.lastRounds)))) {
        offer(now, feed.node);
      } else {
        feed.look(now);
        List.copyOf(feed.keeps.keySet()).forEach(ack -> keep(now, feed, ack));
      }
    }
    reportWait(now, known);
  }

  private void reportWait(Now now, BaseHistory known) {
    if (awaited == null || !known.awaitsHistory(now, awaited)) {
      awaited =
          rounds().feeds().stream()
              .filter(feed -> feed.standing == Standing.BEHIND && feed.isInUse)
              .map(feed -> feed.open)
              .filter(open -> known.awaitsHistory(now, open))
              .findFirst()
              .orElse(null);
    }
    if (awaited == null) {
      parts.problems().solved(AWAITED, SUBJECT);
    } else {
      parts
          .problems()
          .report(
              now.epochMillis(),
              AWAITED,
              SUBJECT,
              "this base has begun without data, and its restricted leaves have older data, which they keep for now. Start a node that still has"
                  + " the data, run \"starling restore FILE\", or run \"starling restore --none\" if there is no backup. Otherwise the wait ends after a day");
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (isNoteDue(now)) {
      return 0;
    } else if (rounds == null) {
      return Long.MAX_VALUE;
    }
    return outdated.isEmpty()
        ? Math.min(rounds.untilNextNanos(now), lookedNanos + LOOK_NANOS - now.nanos())
        : 0;
  }
}
