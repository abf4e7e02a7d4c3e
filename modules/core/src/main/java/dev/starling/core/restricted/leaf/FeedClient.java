package dev.starling.core.restricted.leaf;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.overlay.Upstream;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import dev.starling.core.restricted.leaf.Bases.Base;
import dev.starling.core.restricted.leaf.FeedPhase.Feeding;
import dev.starling.core.restricted.leaf.FeedPhase.Open;
import dev.starling.core.restricted.leaf.FeedPhase.Opening;
import dev.starling.core.restricted.leaf.FeedPhase.Paused;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The shared data of a restricted leaf: chooses the base that feeds it, and follows that base's
 * grants. {@link FeedPhase} has its states. Not thread-safe.
 */
public final class FeedClient implements Protocol, Upstream {
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();

  /** What the client needs of later protocols. */
  public interface Host {
    /**
     * Returns whether the stored data may belong to another swarm, and must not change or leave.
     */
    boolean isHolding();

    /** A base has said whether it has a part of this leaf's history. That ends the holding soon. */
    void decideMove(String base, boolean related);

    void handleGrants(Grants grants);

    /** No connected base exchanges data with this leaf. */
    void seekOtherBases(Now now);

    /** Returns the series of earlier processes that have pending messages in the outbox. */
    List<Long> restoredSeries();

    long countPending(List<Long> series);
  }

  private final FeedParts parts;
  private final Host host;
  private final BaseClock clock = new BaseClock();
  private final AckWaits acks = new AckWaits();
  private final FeedTimeout timeout = new FeedTimeout();
  private final BaseSearch search;
  private final DifferingGrants differing;
  private final FormerName formerName;
  private final LeafStore store;
  private final LeafWrites writes;
  private final Conversion conversion;
  private final FeedProblems problems;
  private final Bases bases;
  private FeedPhase phase = Paused.IDLE;
  private Scope scope;
  private @Nullable Base chosen;

  /** The grants that a base has last offered, or confirmed by its answer. */
  private List<String> newestGrants = List.of();

  /** The time of that base then. An earlier offer may have been held up in a silent link. */
  private long newestMillis = Long.MIN_VALUE;

  /** The number of the present or the next feed. */
  private long feed;

  /** When the feed was opened, or its comparison has last advanced. */
  private long progressNanos;

  private @Nullable Long lookedNanos;

  /** Whether this process has found its store free of what its grants do not allow. */
  private boolean isWithinGrants;

  /**
   * Creates the client of a leaf whose store has come from {@link Conversion#atStart}.
   *
   * @param series a random number
   * @param isAtHome false if the leaf starts under another swarm name, where its old grants mean
   *     nothing
   * @param lastName see {@link Conversion#lastName}
   */
  public FeedClient(FeedParts parts, Host host, long series, boolean isAtHome, String lastName) {
    this.parts = parts;
    this.host = host;
    this.search = new BaseSearch(series);
    this.differing = new DifferingGrants(parts.problems());
    this.store = new LeafStore(parts, series, this::handleReloaded);
    this.writes = new LeafWrites(parts, store, clock, acks);
    this.conversion = new Conversion(parts, store);
    this.formerName = new FormerName(parts, host, store, conversion, lastName);
    this.problems = new FeedProblems(parts.problems(), store);
    this.bases = new Bases(parts.members()::isUnanswered);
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
    conversion.findUnsure();
    isWithinGrants = false;
    endFeed();
  }

  @Override
  public boolean write(
      Now now,
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      WriteCallback outcome) {
    boolean changes = writes.write(now, scope, phase instanceof Feeding, values, outcome);
    conversion.handleWritten(values.keySet());
    return changes;
  }

  @Override
  public void awaitAck(Now now, Ack ack, Duration timeout, AckCallback outcome) {
    acks.add(now, ack, timeout, outcome);
  }

  @Override
  public boolean hasData() {
    return store.hasData();
  }

  @Override
  public boolean isConnected() {
    return !bases.isEmpty();
  }

  @Override
  public boolean isSending() {
    return !store.ready.isEmpty() && bases.anyMatch(base -> base.refusal.isEmpty());
  }

  @Override
  public boolean hasUnconfirmed() {
    return !store.ready.isEmpty() || !store.delayed.isEmpty();
  }

  /** Returns the number of keys whose last write or removal no base has confirmed. */
  public long unsentWrites() {
    return (long) store.ready.size() + store.delayed.size() + conversion.countUnsure();
  }

  @Override
  public void handleLastWrite(Now now) {
    store.stopLaziness(now);
  }

  @Override
  public void handleLeave(Now now) {
    acks.failAll("this node has left the swarm");
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.isFirst() && parts.peers().mayBeBase(greeting.node())) {
      bases.add(greeting.peer());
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
    reconsider();
  }

  /** The message may have been an offer, which only a new connection repeats. */
  @Override
  public void handleLost(Now now, String from) {
    parts.links().disconnect(from);
  }

  /** Ends the feed if there is one. The present input then ends with a new choice. */
  private void endFeed() {
    if (phase instanceof Open && chosen != null) {
      parts.links().send(chosen.peer.node(), new FeedMessage.Close());
    }
    if (phase instanceof Feeding feeding) {
      feeding.upload().end();
    }
    feed++;
    phase = phase == Paused.MOVING ? phase : Paused.CHOOSING;
  }

  private void pause(Paused until) {
    endFeed();
    phase = until;
  }

  /** Something has changed that the choice of a base depends on. */
  private void reconsider() {
    if (phase == Paused.IDLE || bases.best(chosen) != chosen) {
      endFeed();
    }
  }

  /** A message of a connected node. */
  public void handleMessage(Now now, String from, FeedMessage message) {
    Base base = bases.get(from);
    if (base != null && message instanceof FeedMessage.Offer offer) {
      handleOffer(now, base, offer);
    } else if (base == null || base != chosen) {
      return;
    } else if (phase instanceof Feeding feeding) {
      handleAnswer(now, from, feeding.download(), feeding.upload(), message);
    } else if (phase instanceof Opening opening
        && message instanceof FeedMessage.Opened opened
        && opened.feed() == feed) {
      handleOpened(now, base, opening, opened);
    }
  }

  private void handleOffer(Now now, Base base, FeedMessage.Offer offer) {
    base.handleOffer(
        Grants.readable(parts.self(), offer.grants()),
        parts.peers().may(base.peer.node(), Right.WRITE)
            ? offer.refusal()
            : "the rights of this leaf do not grant it \"write\"",
        offer.durable());
    if (offer.clockMillis() >= newestMillis) {
      noteNewest(base, offer.clockMillis());
    }
    parts.writes().handleClock(now, base.peer.node(), offer.clockMillis());
    if (base == chosen) {
      endFeed();
    } else {
      reconsider();
    }
  }

  private void noteNewest(Base base, long clockMillis) {
    newestGrants = base.scope.grants.words();
    newestMillis = clockMillis;
  }

  private void handleOpened(Now now, Base base, Opening opening, FeedMessage.Opened opened) {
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
      pause(host.isHolding() ? Paused.MOVING : Paused.CHOOSING);
      return;
    }
    base.standing = opened.standing();
    noteNewest(base, opened.clockMillis());
    if (bases.best(chosen) != base || scope != base.scope) {
      endFeed();
    } else if ((conversion.isWhole() || opened.standing() == Standing.GONE) && isDiskFailing()) {
      pause(Paused.AWAITING_DISK);
    } else {
      beginFeeding(now, node, opening, opened);
    }
  }

  private void beginFeeding(Now now, String node, Opening opening, FeedMessage.Opened opened) {
    if (conversion.isWhole()) {
      conversion.adopt(opened.own());
      writes.limitTo(now, scope);
    }
    writes.date(now);
    long id = feed;
    Download download = opening.download();
    Upload upload =
        new Upload(
            parts,
            store,
            acks,
            clock,
            download,
            opened,
            message -> {
              if (feed == id) {
                parts.links().send(node, message);
              }
            });
    phase = new Feeding(download, upload, opening.isProvisional());
    download.handleOpened(now, opened);
    noteProgress(now, download);
  }

  private void handleAnswer(Now now, String from, Download down, Upload up, FeedMessage message) {
    if (message instanceof FeedMessage.Values values && values.feed() == feed) {
      clock.handleTold(now, values.clockMillis());
      boolean compared = down.isComparing();
      down.handleValues(now, values);
      up.handleRoom(values.room());
      if (compared) {
        noteProgress(now, down);
      }
      if (!up.awaitsAnswer()) {
        problems.handleProgress();
      }
    } else if (message instanceof FeedMessage.Written written
        && written.feed() == feed
        && up.awaitsAnswer()) {
      clock.handleAnswer(now, written.clockMillis(), up.sentNanos());
      timeout.handleAnswered(now.elapsedNanos() - up.sentNanos());
      problems.handleProgress();
      down.mark(now, written.round());
      down.handleWritten();
      up.handleWritten(now, written);
    } else if (message instanceof FeedMessage.Kept kept && kept.feed() == feed) {
      acks.handleKept(kept.ack());
    }
    parts.writes().handleClock(now, from, clock.millis(now));
  }

  private void noteProgress(Now now, Download down) {
    timeout.handleAnswered(now.elapsedNanos() - progressNanos);
    progressNanos = now.elapsedNanos();
    if (!store.hasData() && !down.isComparing()) {
      store.handleCompared(now);
    }
    Objects.requireNonNull(chosen).standing = down.standing();
  }

  private boolean isDiskFailing() {
    return parts.durability().isFailing();
  }

  @Override
  public void settle(Now now) {
    if (phase == Paused.MOVING && !host.isHolding()) {
      finishMove(now);
    } else if (phase == Paused.AWAITING_DISK ? !isDiskFailing() : mustBeginAnew()) {
      endFeed();
    }
    if (phase == Paused.CHOOSING) {
      choose(now);
    }
    if (phase instanceof Feeding feeding) {
      feeding.upload().sendNext(now);
    }
  }

  private boolean mustBeginAnew() {
    return phase instanceof Open open
        && (open.download().needsRepeat()
            || (isDiskFailing()
                ? open.download().standing() == Standing.GONE
                : open.isProvisional()));
  }

  /** What was removed since the move were values of the other swarm. */
  private void finishMove(Now now) {
    phase = Paused.CHOOSING;
    store.load();
    conversion.findUnsure();
    for (Unconfirmed write : store.allUnconfirmed()) {
      if (parts.store().get(write.key()) == null) {
        store.remove(write);
        acks.handleConfirmed(write.key(), write.number());
      }
    }
    store.flush(now);
  }

  private void choose(Now now) {
    Base base = bases.best(chosen);
    chosen = base;
    phase = Paused.IDLE;
    if (base != null && isCurrent(base)) {
      takeGrants(now, base);
    }
    if (base != null && base.refusal.isEmpty()) {
      progressNanos = now.elapsedNanos();
      Download download = new Download(now, parts, store, conversion, clock, base, feed);
      phase = new Opening(download, isDiskFailing());
      parts.links().send(base.peer.node(), download.request());
    }
  }

  /** The offer of a base that is out of range may be outdated, and must then erase nothing. */
  private boolean isCurrent(Base base) {
    return base.scope.grants.words().equals(newestGrants);
  }

  private void takeGrants(Now now, Base base) {
    boolean differs = !base.scope.grants.words().equals(scope.grants.words());
    scope = base.scope;
    if (differs) {
      host.handleGrants(scope.grants);
    }
    if (host.isHolding()
        || conversion.isWhole()
        || !parts.peers().may(base.peer.node(), Right.WRITE)) {
      return;
    }
    isWithinGrants =
        !differs
            && scope.grants.words().equals(writes.storedGrants())
            && (isWithinGrants || !writes.exceeds(scope));
    if (!isWithinGrants
        && (store.allUnconfirmed().stream().allMatch(write -> scope.mayWrite(write.key()))
            || !isDiskFailing())) {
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
      look(now);
    }
  }

  private void look(Now now) {
    differing.update(now, bases.grantsInReach());
    formerName.update(now);
    if (search.takeTurn(now, chosen != null && !chosen.refusal.isEmpty())) {
      host.seekOtherBases(now);
    }
    noteWait();
    problems.update(now, scope, chosen, phase instanceof Open open ? open.download() : null);
    if (phase instanceof Feeding feeding) {
      search.handleFed();
      feeding.upload().look();
      noteDiskOfOtherBase(now, feeding.download().beganMillis());
    } else {
      writes.forgetTransient(now);
    }
    if (isOverdue(now)) {
      timeout.handleExpired();
      endFeed();
    } else if (phase instanceof Feeding && !lacksValues() && store.ready.isEmpty()) {
      timeout.handleIdle();
    }
  }

  private void noteWait() {
    if (!(phase instanceof Open open)
        || chosen == null
        || !parts.members().isReachable(chosen.peer.node())) {
      return;
    }
    if (open.download().isComparing()
        || (open instanceof Feeding feeding && feeding.upload().awaitsAnswer())) {
      problems.handleWaited(LOOK_NANOS);
    } else {
      problems.handleProgress();
    }
  }

  /** After a restart, a base without a data directory must wait for a partner that has one. */
  private void noteDiskOfOtherBase(Now now, long beganMillis) {
    if (beganMillis != 0
        && bases.anyMatch(base -> base.hasDisk)
        && store.setBeganMillis(beganMillis)) {
      store.flush(now);
    }
  }

  /** A base without memory drops a request, and a leaf without memory drops values. */
  private boolean isOverdue(Now now) {
    long limitNanos = now.elapsedNanos() - timeout.nanos();
    return (lacksValues() && progressNanos - limitNanos < 0)
        || (phase instanceof Feeding feeding
            && feeding.upload().awaitsAnswer()
            && feeding.upload().sentNanos() - limitNanos < 0);
  }

  private boolean lacksValues() {
    return phase instanceof Open open
        && (open.download().isComparing() || open.download().lackOfMemory() != null);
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
