package dev.starling.core.link;

import dev.starling.core.api.LinkTraffic;
import dev.starling.core.message.LinkMessage.Load;
import dev.starling.core.message.LinkMessage.Mark;
import dev.starling.core.port.Now;
import java.util.OptionalLong;

/**
 * What a {@link Link} knows about the way to its peer. It passes each confirmed mark to the parts
 * that measure, and their results to the {@link Window}.
 */
final class Path {
  /** While it matters, a mark follows the last one after this time, with other traffic. */
  static final long MARK_AGAIN_NANOS = 2_000_000_000;

  /** No queue that the window allows, and no single lost packet, delays a mark by so much more. */
  private static final long INTERRUPTION_NANOS = 1_000_000_000;

  /** In such a jam, TCP may put both marks of a pair into one packet. */
  private static final long JAM_NANOS = 1_000_000_000;

  /** Marks that arrive as far apart as at this rate had a packet each. */
  private static final double JAMMED_BYTES_PER_SECOND = 50_000;

  /** In a jam, a few small packets between two marks make any faster link look as slow as this. */
  private static final double FALLEN_BYTES_PER_SECOND = 30_000;

  /** Compression pays off from this round trip on, up to that rate. */
  private static final long SLOW_NANOS = 10_000_000;

  private static final double SLOW_BYTES_PER_SECOND = 500_000;

  /** Traffic below this share of the capacity is unlikely to be the cause of a delay. */
  private static final double LIGHT_SHARE = 0.4;

  /** In case the capacity has fallen, no more than so many seconds of it are under way. */
  private static final double LIGHT_SECONDS = 2.5;

  /** Room for a delay that is still growing. */
  private static final double LIGHT_GAIN = 2;

  /** On a crowded channel, a message may meet the queue of a burst so many times. */
  private static final int CROWDED_WAITS = 3;

  final PathDelay delay = new PathDelay();
  final Capacity capacity;
  final Window window;
  final Pacer pacer;
  final Usage usage;
  final Outages outages;
  final JitterRoom jitterRoom;

  private final String node;
  private final Flight flight;
  private final Link.Shared shared;
  private final Jitter jitter;
  private final Prober prober;
  private final PacketPair pair;
  private final Loads.Recent backlog = new Loads.Recent();
  private final Loads.Recent backlogOfPeer = new Loads.Recent();
  private long confirmedNanos;
  private boolean crowded;
  private boolean isPairSpoiled;

  Path(Now now, String node, Flight flight, Link.Shared shared) {
    this.node = node;
    this.flight = flight;
    this.shared = shared;
    this.capacity = new Capacity(shared::links);
    this.outages = new Outages(capacity);
    this.window = new Window(now.nanos(), capacity);
    this.pacer = new Pacer(window);
    this.jitter = new Jitter(now.nanos());
    this.prober = new Prober(now.nanos(), window, capacity, delay, jitter, flight);
    this.pair = new PacketPair(now.nanos());
    this.usage = new Usage(now.nanos());
    this.jitterRoom = new JitterRoom(flight, delay, capacity, usage);
    this.confirmedNanos = now.nanos();
  }

  /** Returns whether the link has to wait, although its window may have room. */
  boolean holdsBack() {
    return pacer.holdsBack() || prober.holdsBack();
  }

  private double bytesPerSecond() {
    return Math.max(usage.bytesPerSecond(), window.deliveredBytesPerSecond());
  }

  /** While other links of the swarm are full, each may have only its part of the capacity. */
  private boolean isLight(Now now) {
    int parts = shared.pauses().backlogs.isElsewhere(now, node) ? Math.max(2, shared.links()) : 1;
    return parts * bytesPerSecond() < LIGHT_SHARE * capacity.bytesPerSecond();
  }

  /** Returns what may be under way of traffic that needs only a small part of the link. */
  private int lightBytes(Now now) {
    if (!isLight(now)) {
      return capacity.startBytes();
    }
    double rate = bytesPerSecond();
    double oldest = (delay.baseNanos() + overdueNanos(now)) / 1e9;
    double roundTrip = roundTripSeconds(now);
    double mostSeconds = LIGHT_SECONDS + LIGHT_GAIN * prober.varyingNanos() / 1e9;
    double most = Math.max(rate * mostSeconds, isAlone(now) ? Capacity.TCP_START_BYTES : 0);
    double bytes = Math.min(LIGHT_GAIN * rate * roundTrip, Math.min(most, Window.MAX_BYTES));
    // A stream that has just begun has no rate yet.
    double begun = oldest < LIGHT_SECONDS ? LIGHT_SHARE * capacity.bytesPerSecond() * oldest : 0;
    int start = capacity.startBytes();
    return (int)
        Math.max(start + Math.min(begun, capacity.isWide() ? LIGHT_GAIN * start : 0), bytes);
  }

  /**
   * Returns what urgent messages may have under way. A steady stream of them gets the start window
   * of TCP whatever the capacity seems, since that may be unknown or measured too low.
   *
   * @param passingNanos for how long they have used their allowance
   */
  int urgentBytes(Now now, long passingNanos) {
    double seconds = Math.min(LIGHT_GAIN * roundTripSeconds(now), LIGHT_SECONDS);
    double measured = capacity.startBytes() + bytesPerSecond() * seconds;
    double bytes = isAlone(now) ? Math.max(measured, presumedBytes(passingNanos)) : 0;
    return (int) Math.max(lightBytes(now), Math.min(bytes, Capacity.TCP_START_BYTES));
  }

  /** On a long path, the first rates come too late, so a new link counts on its presumed one. */
  private double presumedBytes(long passingNanos) {
    long mostNanos = 2 * (delay.isMeasured() ? delay.baseNanos() : Prober.LONGEST_PATH_NANOS);
    double seconds = Math.min(passingNanos, mostNanos) / 1e9;
    int atOnce = capacity.startBytes() + 2 * Window.MIN_BYTES;
    return pair.isDone() ? 0 : atOnce + capacity.bytesPerSecond() * seconds;
  }

  /**
   * Same as {@link #urgentBytes}, for messages of high priority. Once the link has been full, its
   * capacity is no guess, and a stream just above it would only delay critical messages.
   *
   * <p>Receipts also stop when the rate falls. Seconds of a fast stream would then block the link
   * for minutes, so the allowance grows only with what receipts confirm.
   */
  int highBytes(Now now, long passingNanos) {
    int bytes =
        pair.isDone() && usage.capacityBytesPerSecond() > 0
            ? lightBytes(now)
            : urgentBytes(now, passingNanos);
    // On a long path, a stream that was held back needs longer to catch up.
    int unproven =
        Capacity.TCP_START_BYTES * (delay.leastBaseNanos() < JitterRoom.NEAR_NANOS ? 1 : 2);
    return (int) Math.min(bytes, LIGHT_GAIN * flight.confirmed().underWayBytes() + unproven);
  }

  /** Returns whether no receipt has come for most of a round trip. */
  boolean isStalled(Now now) {
    return now.nanos() - confirmedNanos > delay.smoothedNanos() / 2
        && delay.baseNanos() + overdueNanos(now) > delay.smoothedNanos();
  }

  /** Returns how long marks take at present, for whatever reason. */
  private double roundTripSeconds(Now now) {
    return Math.max(delay.smoothedNanos(), delay.baseNanos() + overdueNanos(now)) / 1e9;
  }

  /** Returns when the link needs an input; {@link Long#MAX_VALUE} if it has no timer. */
  long untilNextNanos(Now now) {
    long nanos = Math.min(pacer.untilNextNanos(now.nanos()), pair.untilNextNanos(now.nanos()));
    return Math.min(nanos, prober.untilNextNanos(now.nanos()));
  }

  /**
   * Runs the timers. Returns whether the link has to send a mark now.
   *
   * @param idle whether nothing waits for the link
   */
  boolean advance(Now now, boolean idle) {
    pacer.advance(now.nanos());
    boolean held = prober.holdsBack();
    boolean probes = prober.advance(now.nanos());
    if (probes && held) {
      // The mark travels alone, and so do those of links whose pause ends a little later.
      long nanos = Math.min(prober.drainNanos(), window.targetNanos()) / 4;
      pacer.holdUntil(now.nanos() + Math.max(Prober.MIN_PAUSE_NANOS, nanos));
    }
    boolean drained = (probes && held) || (idle && flight.oldest() == null);
    boolean quiet =
        !pair.isDone() && drained && mayProbe() && !(crowded && shared.pauses().isLoaded(now));
    return pair.advance(now.nanos(), quiet, flight.last().number() + 1) || probes;
  }

  /** Returns how long the queue of the path needs to drain; 0 if there is none. */
  long drainNanos(Now now) {
    return isDelayFresh(now) ? prober.drainNanos() : 0;
  }

  /**
   * Measures the path once its queue is empty. A link that is part of the queue sends nothing that
   * can wait until then.
   *
   * @param ofFullLinksNanos the longest pause of the full links, whose queue this one may share. It
   *     takes that pause, unless its own queue is clearly another one
   */
  void letDrain(Now now, long ofFullLinksNanos) {
    long nanos = drainNanos(now);
    if (nanos == 0 || !mayProbe()) {
      return;
    }
    if (!isPartOfQueue(now)) {
      prober.watch(now.nanos(), ofFullLinksNanos == 0 ? nanos : ofFullLinksNanos);
    } else if (!prober.isSettled(now.nanos())) {
      long pauseNanos = nanos < ofFullLinksNanos / 3 ? nanos : ofFullLinksNanos;
      prober.pause(now.nanos(), pauseNanos, usage.isBacklogged(now.nanos()));
    }
  }

  void setCrowded(boolean next) {
    crowded = next;
  }

  boolean isCrowded() {
    return crowded;
  }

  /** See {@link Links#sharingMillis}. */
  long sharingNanos(long bytes) {
    return (crowded ? CROWDED_WAITS : 1) * capacity.sharingNanos(bytes);
  }

  void setPaced(boolean paced) {
    pair.setPaced(paced);
  }

  void measureAgain() {
    pair.beginAgain();
  }

  void forgetLine() {
    capacity.setLine(0);
    isPairSpoiled = true;
  }

  private boolean isCalm(long roundTripNanos) {
    return roundTripNanos < JAM_NANOS / 2
        || roundTripNanos - delay.leastBaseNanos() < JAM_NANOS / 10;
  }

  void handleIdleRoundTrip(Now now, long nanos) {
    if ((crowded || capacity.lineBytesPerSecond() == 0) && isPairSpoiled && isCalm(nanos)) {
      pair.beginAgain();
    }
    pair.handleRoundTrip(now.nanos(), nanos, capacity.isWide());
  }

  /**
   * Returns whether no other link of the swarm, nor the opposite direction, keeps a queue full that
   * this one may share. Light traffic of several links can do so together, unless this one has
   * more.
   */
  private boolean isAlone(Now now) {
    DrainPauses pauses = shared.pauses();
    return !backlogOfPeer.holds(now)
        && !pauses.backlogs.isElsewhere(now, node)
        && (backlog.holds(now) || !pauses.queues.isElsewhere(now, node));
  }

  private boolean mayProbe() {
    return shared.pacing() && delay.isMeasured() && shared.busyNanos(node) == 0;
  }

  /**
   * Links that are not full can fill a shared radio together. On a LAN, a delay is a busy process.
   */
  boolean isPartOfQueue(Now now) {
    return usage.isBacklogged(now.nanos())
        || (delay.baseNanos() >= SLOW_NANOS
            && usage.carriesData()
            && delay.smoothedNanos() - delay.baseNanos() >= window.targetNanos() / 3);
  }

  Mark mark(Now now, long number) {
    DrainPauses pauses = shared.pauses();
    return new Mark(
        number,
        pauses.millis(now),
        pauses.queues.tell(now, node, isQueueing(now), number),
        pauses.backlogs.tell(now, node, usage.isBacklogged(now.nanos()), number));
  }

  /** The peer has sent a mark. */
  void handleMark(Now now, Mark mark) {
    DrainPauses pauses = shared.pauses();
    long nowMillis = pauses.millis(now);
    outages.handleArrival(nowMillis, mark.atMillis());
    delay.sampleReturn(pauses.period(now), nowMillis - mark.atMillis());
    pauses.handleQueue(now, node, mark.load());
    pauses.backlogs.handle(now, node, mark.backlog());
    if (mark.backlog() == Load.HERE) {
      backlogOfPeer.note(now);
    }
  }

  /** Returns whether the traffic of this link has lately waited in the path. */
  private boolean isQueueing(Now now) {
    return isDelayFresh(now)
        && Math.max(delay.queueNanos(), prober.ownNanos()) >= DrainPauses.QUEUE_NANOS
        && (usage.carriesData() || usage.wasFullSince(flight.confirmed().sentNanos()));
  }

  private boolean isDelayFresh(Now now) {
    return now.nanos() - confirmedNanos < 2 * MARK_AGAIN_NANOS;
  }

  /** Returns whether bytes cost more than the processor time to compress them. */
  boolean isSlow() {
    double rate = Math.max(usage.bytesPerSecond(), usage.capacityBytesPerSecond());
    return delay.baseNanos() >= SLOW_NANOS && rate < SLOW_BYTES_PER_SECOND;
  }

  /** See {@link Link#handleReceipt}. */
  void handleReceipt(Now now, long number, long aheadMillis) {
    noteInterruption(now);
    Flight.Mark before = flight.confirmed();
    Flight.Mark mark = flight.confirm(number);
    if (mark == null) {
      return;
    }
    if (mark.sentNanos() - confirmedNanos > DrainPauses.PERIOD_MILLIS * 1_000_000) {
      delay.forgetWaits();
    }
    confirmedNanos = now.nanos();
    long roundTripNanos = now.nanos() - mark.sentNanos();
    long period = shared.pauses().period(now);
    long nowMillis = shared.pauses().millis(now);
    outages.handleReceipt(nowMillis, nowMillis + aheadMillis, roundTripNanos / 1_000_000);
    long thereMillis = aheadMillis + roundTripNanos / 1_000_000;
    delay.sample(period, roundTripNanos, thereMillis, -aheadMillis, shared.busyNanos(node));
    capacity.setLocal(delay.baseNanos() + prober.foreignNanos() <= PacketPair.LOCAL_NANOS);
    jitter.handleConfirmed(now.nanos(), before, mark, delay.waitNanos(), bytesPerSecond());
    steer(now, mark, roundTripNanos);
    jitterRoom.handleConfirmed(now.nanos(), before, mark, roundTripNanos);
    long arrivalNanos = now.nanos() + aheadMillis * 1_000_000;
    double bytesPerSecond = pair.handleConfirmed(number, arrivalNanos, roundTripNanos);
    if (bytesPerSecond > 0) {
      isPairSpoiled = roundTripNanos >= JAM_NANOS && !(isPairSpoiled && isCalm(roundTripNanos));
      boolean wasFaster = capacity.lineBytesPerSecond() >= JAMMED_BYTES_PER_SECOND;
      if (!isPairSpoiled
          || bytesPerSecond < (wasFaster ? FALLEN_BYTES_PER_SECOND : JAMMED_BYTES_PER_SECOND)) {
        capacity.setLine(bytesPerSecond);
      }
      window.handleCapacity(bytesPerSecond);
    }
    pacer.handleWindowChanged();
    boolean pathLimits = !shared.pacing() || 2 * prober.ownNanos() >= window.targetNanos();
    usage.confirmed(mark.bytes() - before.bytes(), pathLimits);
    if (isQueueing(now)) {
      shared.pauses().handleQueue(now, node, Load.HERE);
    }
    if (usage.isBacklogged(now.nanos())) {
      backlog.note(now);
      shared.pauses().backlogs.handle(now, node, Load.HERE);
    }
  }

  private void steer(Now now, Flight.Mark mark, long roundTripNanos) {
    boolean full = usage.wasFullSince(mark.sentNanos());
    boolean idle = !full && !usage.carriesData();
    boolean alone = isAlone(now);
    prober.handleConfirmed(now.nanos(), mark, alone, full);
    if (!idle && mayProbe() && alone) {
      boolean backlogged = usage.isBacklogged(now.nanos());
      prober.beginIfSudden(now.nanos(), mark, backlogged, isLight(now));
      if (backlogged && pair.isWorthAPause() && !capacity.isWide() && !window.isGrowing()) {
        prober.beginOutOfTurn(now.nanos()); // A link that is never idle needs a pause for its pair.
      }
    }
    Window.Use use = full ? Window.Use.FULL : Window.Use.PART;
    window.handleConfirmed(
        now.nanos(),
        new Window.Sample(
            mark.underWayBytes(),
            mark.writingNanos(),
            roundTripNanos,
            prober.ownNanos(),
            prober.varyingNanos(),
            alone,
            idle || prober.isInDoubt() ? Window.Use.NONE : use));
  }

  /** Ends the interval of measurement if that is due, and returns whether it was. */
  boolean measure(Now now) {
    noteInterruption(now);
    // The first test is cheaper, and mostly settles it.
    if (!usage.isOver(now.nanos(), 0)
        || !usage.isOver(now.nanos(), delay.baseNanos() + usualQueueNanos())) {
      return false;
    }
    jitterRoom.advance(now.nanos());
    if (!usage.next(now.nanos(), overdueNanos(now) < 3 * usualQueueNanos())) {
      window.handleUnused(now.nanos(), usage.bytesPerSecond(), !usage.carriesData());
      pacer.handleWindowChanged();
    }
    return true;
  }

  /** Without pacing, TCP fills the buffers of the path. */
  private long usualQueueNanos() {
    return Math.max(window.targetNanos(), shared.pacing() ? 0 : delay.recentWaitNanos() / 4);
  }

  private void noteInterruption(Now now) {
    if (flight.oldest() == null) {
      return;
    }
    long nanos = INTERRUPTION_NANOS + 4 * usualQueueNanos();
    if (now.nanos() - confirmedNanos > nanos && overdueNanos(now) - prober.foreignNanos() > nanos) {
      prober.handleInterruption();
      usage.interrupted();
    }
  }

  /** Returns by how much the oldest mark has exceeded the round trip. */
  private long overdueNanos(Now now) {
    Flight.Mark oldest = flight.oldest();
    return oldest == null ? 0 : now.nanos() - oldest.sentNanos() - delay.baseNanos();
  }

  TrafficReading traffic() {
    Flight.Mark oldest = flight.oldest();
    double rate = usage.capacityBytesPerSecond();
    return new TrafficReading(
        new LinkTraffic(
            node,
            Math.round(8 * usage.bytesPerSecond()),
            rate == 0 ? OptionalLong.empty() : OptionalLong.of(Math.round(8 * rate)),
            delay.queueNanos(),
            usage.isOverloaded()),
        confirmedNanos + 2 * MARK_AGAIN_NANOS,
        oldest == null ? null : oldest.sentNanos() + delay.baseNanos());
  }
}
