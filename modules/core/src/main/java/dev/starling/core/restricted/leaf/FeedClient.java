package dev.starling.core.restricted.leaf;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.Upstream;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.problem.Problems;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The shared data of a restricted leaf: chooses the base that feeds it, and follows that base's
 * grants. Not thread-safe.
 */
public final class FeedClient implements Protocol, Upstream {
  private static final String SUBJECT = "shared data";
  private static final Problems.Cause DELAYED =
      new Problems.Cause(Problem.Kind.STATE, "writes-delayed");
  private static final Problems.Cause STALLED =
      new Problems.Cause(Problem.Kind.STATE, "feed-stalled");
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();

  /** What the client needs of the sessions. */
  public interface Host {
    /**
     * Returns whether the stored data may belong to another swarm, and must not change or leave.
     */
    boolean isHolding();

    /** A base has said whether it has a part of this leaf's history. That ends the holding soon. */
    void decideMove(String base, boolean related);

    void handleGrants(Grants grants);
  }

  /** A connected base, with its last offer. */
  private static final class Base {
    final ConnectedPeer peer;
    Scope scope = new Scope(Grants.UNKNOWN);
    String refusal = "";
    long offers;

    /** Assumed to be the best until the base has answered. */
    Standing standing = Standing.COVERS;

    Base(ConnectedPeer peer) {
      this.peer = peer;
    }
  }

  private final FeedParts parts;
  private final Host host;
  private final BaseClock clock = new BaseClock();
  private final AckWaits acks = new AckWaits();
  private final FeedTimeout timeout = new FeedTimeout();
  private final DifferingGrants differing;
  private final LeafStore store;
  private final LeafWrites writes;
  private final Conversion conversion;
  private final Map<String, Base> bases = new LinkedHashMap<>();
  private Scope scope;
  private @Nullable Base chosen;

  /** The grants that a base has last offered, or confirmed by its answer. */
  private List<String> newestGrants = List.of();

  /** The two ends of the feed; null without one. The upload begins with the answer of the base. */
  private @Nullable Download download;

  private @Nullable Upload upload;
  private long feed;

  /** When the feed was opened, or its comparison has last advanced. */
  private long progressNanos;

  private @Nullable Long lookedNanos;
  private @Nullable String stall;
  private boolean mustChoose;
  private boolean moving;
  private boolean awaitsDisk;
  private boolean hasData;
  private boolean leaving;

  /**
   * Creates the client of a leaf whose store has come from {@link Conversion#atStart}.
   *
   * @param series a random number
   * @param isAtHome false if the leaf starts under another swarm name, where its old grants mean
   *     nothing
   */
  public FeedClient(FeedParts parts, Host host, long series, boolean isAtHome) {
    this.parts = parts;
    this.host = host;
    this.differing = new DifferingGrants(parts.problems());
    this.store = new LeafStore(parts, series, this::handleReloaded);
    this.writes = new LeafWrites(parts, store, clock, acks);
    this.conversion = new Conversion(parts, store);
    List<String> stored = writes.storedGrants();
    this.scope =
        new Scope(
            stored == null || !isAtHome ? Grants.UNKNOWN : Grants.readable(parts.self(), stored));
  }

  /** Returns the grants that a base has last told. */
  public Grants grants() {
    return scope.grants;
  }

  private void handleReloaded() {
    acks.failAll("the disk of this node has failed");
    endFeed();
  }

  @Override
  public boolean write(
      Now now,
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      WriteCallback outcome) {
    return writes.write(now, scope, upload != null, values, outcome);
  }

  @Override
  public void awaitAck(Now now, Ack ack, Duration timeout, AckCallback outcome) {
    acks.add(now, ack, timeout, outcome);
  }

  @Override
  public boolean hasData() {
    return hasData;
  }

  @Override
  public boolean isConnected() {
    return !bases.isEmpty();
  }

  @Override
  public boolean isSending() {
    return !store.ready.isEmpty()
        && bases.values().stream().anyMatch(base -> base.refusal.isEmpty());
  }

  @Override
  public boolean hasUnconfirmed() {
    return !store.ready.isEmpty() || !store.delayed.isEmpty();
  }

  @Override
  public void handleLastWrite(Now now) {
    leaving = true;
    store.flush(now);
  }

  @Override
  public void handleLeave(Now now) {
    acks.failAll("this node has left the swarm");
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.introduces(Feature.GRANTS) && parts.peers().mayBeBase(greeting.node())) {
      bases.put(greeting.node(), new Base(greeting.peer()));
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    if (bases.remove(node) == chosen) {
      chosen = null;
      endFeed();
    }
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    mustChoose = true;
  }

  /** The message may have been an offer, which only a new connection repeats. */
  @Override
  public void handleLost(Now now, String from) {
    parts.links().disconnect(from);
  }

  private void endFeed() {
    if (download != null && chosen != null) {
      parts.links().send(chosen.peer.node(), new FeedMessage.Close());
    }
    download = null;
    upload = null;
    feed++;
    mustChoose = true;
  }

  /** A message of a connected node. */
  public void handleMessage(Now now, String from, FeedMessage message) {
    Base base = bases.get(from);
    if (base != null && message instanceof FeedMessage.Offer offer) {
      handleOffer(now, base, offer);
    } else if (base == null || base != chosen || download == null) {
      return;
    } else if (upload != null) {
      handleAnswer(now, from, download, upload, message);
    } else if (message instanceof FeedMessage.Opened opened && opened.feed() == feed) {
      handleOpened(now, base, download, opened);
    }
  }

  private void handleOffer(Now now, Base base, FeedMessage.Offer offer) {
    base.offers++;
    base.scope = new Scope(Grants.readable(parts.self(), offer.grants()));
    newestGrants = base.scope.grants.words();
    base.refusal =
        parts.peers().may(base.peer.node(), Right.WRITE)
            ? offer.refusal()
            : "the rights of this leaf do not grant it \"write\"";
    base.standing = Standing.COVERS;
    parts.writes().handleClock(now, base.peer.node(), offer.clockMillis());
    mustChoose = true;
    if (base == chosen) {
      endFeed();
    }
  }

  private void handleOpened(Now now, Base base, Download down, FeedMessage.Opened opened) {
    String node = base.peer.node();
    if (clock.asksAgain(now.elapsedNanos() - progressNanos - parts.links().baseNanos(node))) {
      endFeed();
      return;
    }
    clock.handleAnswer(now, opened.clockMillis(), progressNanos);
    parts.writes().handleClock(now, node, clock.millis(now));
    if (host.isHolding()) {
      conversion.renew();
      store.flush(now);
      host.decideMove(node, opened.related());
      moving = host.isHolding();
      endFeed();
      return;
    }
    base.standing = opened.standing();
    newestGrants = base.scope.grants.words();
    if (best() != base || scope != base.scope) {
      endFeed();
      return;
    }
    if ((conversion.isWhole() || opened.standing() == Standing.GONE) && !maySetAside()) {
      return;
    }
    if (conversion.isWhole()) {
      conversion.adopt(opened.own());
      writes.limitTo(now, scope);
    }
    writes.date(now);
    long id = feed;
    upload =
        new Upload(
            parts,
            store,
            acks,
            clock,
            opened,
            message -> {
              if (feed == id) {
                parts.links().send(node, message);
              }
            });
    down.handleOpened(now, opened);
    noteProgress(now, down);
  }

  private void handleAnswer(Now now, String from, Download down, Upload up, FeedMessage message) {
    if (message instanceof FeedMessage.Values values && values.feed() == feed) {
      clock.handleTold(now, values.clockMillis());
      boolean compared = down.isComparing();
      down.handleValues(now, values);
      up.handleRoom(values.roomBytes());
      if (compared) {
        noteProgress(now, down);
      }
    } else if (message instanceof FeedMessage.Written written
        && written.feed() == feed
        && up.awaitsAnswer()) {
      clock.handleAnswer(now, written.clockMillis(), up.sentNanos());
      timeout.handleAnswered(now.elapsedNanos() - up.sentNanos());
      down.mark(now, written.round());
      up.handleWritten(now, written);
      if (leaving) {
        store.flush(now);
      }
    } else if (message instanceof FeedMessage.Kept kept && kept.feed() == feed) {
      acks.handleKept(kept.ack());
    }
    parts.writes().handleClock(now, from, clock.millis(now));
  }

  private void noteProgress(Now now, Download down) {
    timeout.handleAnswered(now.elapsedNanos() - progressNanos);
    progressNanos = now.elapsedNanos();
    if (!hasData && !down.isComparing()) {
      noteDataOnceVisible(now);
    }
    Objects.requireNonNull(chosen).standing = down.standing();
  }

  /** The program sees fed values only when they are stored. After a refusal, a new feed begins. */
  private void noteDataOnceVisible(Now now) {
    parts
        .durability()
        .afterAll(
            now,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                hasData = true;
              }

              @Override
              public void refused(Now at, String why) {}
            });
  }

  private @Nullable Base best() {
    return bases.values().stream()
        .filter(base -> base.offers > 0)
        .min(
            Comparator.comparing((Base base) -> !base.refusal.isEmpty())
                .thenComparing(base -> parts.members().isUnanswered(base.peer.node()))
                .thenComparing(base -> base.standing)
                .thenComparing(base -> base != chosen))
        .orElse(null);
  }

  @Override
  public void settle(Now now) {
    if (moving && !host.isHolding()) {
      finishMove(now);
    }
    if (download != null
        && (download.needsRepeat() || (download.standing() == Standing.GONE && !maySetAside()))) {
      endFeed();
    } else if (awaitsDisk && !parts.durability().isFailing()) {
      awaitsDisk = false;
      endFeed();
    }
    if (mustChoose && !moving) {
      choose(now);
    }
    if (upload != null) {
      upload.sendNext(now);
    }
  }

  /** What was removed since the move were values of the other swarm. */
  private void finishMove(Now now) {
    moving = false;
    store.load();
    for (Unconfirmed write : store.allUnconfirmed()) {
      if (parts.store().get(write.key()) == null) {
        store.remove(write);
        acks.handleConfirmed(write.key(), write.number());
      }
    }
    store.flush(now);
  }

  private void choose(Now now) {
    Base base = best();
    if (base != chosen) {
      endFeed();
      chosen = base;
    }
    mustChoose = false;
    if (base == null || download != null) {
      return;
    }
    if (isCurrent(base)) {
      takeGrants(now, base);
    }
    if (base.refusal.isEmpty()) {
      progressNanos = now.elapsedNanos();
      download = new Download(now, parts, store, conversion, clock, base.peer, base.scope);
      parts
          .links()
          .send(
              base.peer.node(),
              new FeedMessage.Open(
                  feed, base.offers, store.marks(), download.digests(), conversion.past()));
    }
  }

  /** The offer of a base that is out of range may be outdated, and must then erase nothing. */
  private boolean isCurrent(Base base) {
    return base.scope.grants.words().equals(newestGrants);
  }

  /**
   * A value must not leave the store before its copy is on disk. The feed begins anew when it can.
   */
  private boolean maySetAside() {
    awaitsDisk |= parts.durability().isFailing();
    return !parts.durability().isFailing();
  }

  private void takeGrants(Now now, Base base) {
    boolean differs = !base.scope.grants.words().equals(scope.grants.words());
    scope = base.scope;
    if (differs) {
      host.handleGrants(scope.grants);
    }
    if (!host.isHolding()
        && !conversion.isWhole()
        && parts.peers().may(base.peer.node(), Right.WRITE)
        && (differs || !scope.grants.words().equals(writes.storedGrants()))
        && (store.allUnconfirmed().stream().allMatch(write -> scope.mayWrite(write.key()))
            || maySetAside())) {
      conversion.handleGrantsChanged();
      writes.limitTo(now, scope);
    }
  }

  @Override
  public void advance(Now now) {
    acks.advance(now);
    store.advance(now);
    if (untilLookNanos(now) <= 0) {
      lookedNanos = now.nanos();
      report(now);
      if (upload != null) {
        upload.look();
      } else {
        writes.forgetTransient(now);
      }
      if (isOverdue(now)) {
        timeout.handleExpired();
        endFeed();
      } else if (upload != null && !lacksValues() && store.ready.isEmpty()) {
        timeout.handleIdle();
      }
    }
  }

  /** A base without memory drops a request, and a leaf without memory drops values. */
  private boolean isOverdue(Now now) {
    long limitNanos = now.elapsedNanos() - timeout.nanos();
    return (lacksValues() && progressNanos - limitNanos < 0)
        || (upload != null && upload.awaitsAnswer() && upload.sentNanos() - limitNanos < 0);
  }

  private boolean lacksValues() {
    return download != null && (download.isComparing() || download.lackOfMemory() != null);
  }

  private Map<String, Grants> grantsInReach() {
    Map<String, Grants> offered = new LinkedHashMap<>();
    bases.forEach(
        (node, base) -> {
          if (base.offers > 0 && !parts.members().isUnanswered(node)) {
            offered.put(node, base.scope.grants);
          }
        });
    return offered;
  }

  private void report(Now now) {
    differing.update(now, grantsInReach());
    String before = stall;
    stall = findStall();
    report(now, STALLED, before == null ? null : stall); // A rollout causes short ones.
    report(
        now,
        DELAYED,
        store.delayed.values().stream()
            .filter(write -> write.neededBytes() > 0)
            .findFirst()
            .map(
                write ->
                    ("writes such as that of %s wait on this leaf, because its quota of %s bytes or the store of its base is full;"
                            + " remove entries, or raise \"quota:\" in the rights of the bases")
                        .formatted(Scope.describe(write.key()), scope.grants.quotaBytes()))
            .orElse(null));
  }

  private void report(Now now, Problems.Cause cause, @Nullable String text) {
    if (text == null) {
      parts.problems().solved(cause, SUBJECT);
    } else {
      parts.problems().report(now.epochMillis(), cause, SUBJECT, text);
    }
  }

  private @Nullable String findStall() {
    if (chosen == null) {
      return null;
    } else if (!chosen.refusal.isEmpty()) {
      return chosen.peer.node()
          + " exchanges no shared data with this leaf, because "
          + chosen.refusal;
    } else if (chosen.standing == Standing.BEHIND) {
      return chosen.peer.node()
          + " lacks data that this leaf has got from a base, so removals wait. After the loss or restore of a disk,"
          + " this ends by itself. If it lasts, connect the ordinary nodes with each other, or forget one that is gone for good";
    }
    String full = download == null ? null : download.lackOfMemory();
    return full == null ? null : "this leaf lacks values that it may read: " + full;
  }

  private long untilLookNanos(Now now) {
    return lookedNanos == null ? 0 : lookedNanos + LOOK_NANOS - now.nanos();
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(
        untilLookNanos(now), Math.min(acks.untilNextNanos(now), store.untilNextNanos(now)));
  }
}
