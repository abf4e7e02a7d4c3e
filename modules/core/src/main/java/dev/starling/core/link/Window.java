package dev.starling.core.link;

/**
 * The controller: decides from confirmed marks how many bytes may be under way. It limits only the
 * delay that this link adds, and leaves fairness towards other programs to TCP.
 *
 * <p>Each mark proposes a window: the rate at which it saw bytes arrive, times the round trip
 * without our own queue, plus the queue that we allow ourselves. The window is the largest recent
 * proposal, so only a queue that stands can shrink it, and jitter or a lost packet cannot (Cardwell
 * et al., "BBR", 2016; Arun and Balakrishnan, "Copa", 2018).
 *
 * <p>The allowed queue falls with the square root of the rate (Kumar et al., "Swift", 2020).
 * Connections that share a radio see the same queue, so the faster one yields until their rates are
 * equal.
 */
final class Window {
  /** Less would consist mostly of headers. */
  static final int MIN_BYTES = 600;

  static final int MAX_BYTES = 16 << 20;

  /** The least target. It covers the time for which a busy process does not run. */
  private static final double MIN_TARGET_SECONDS = 0.02;

  /** Up to this, the target is a whole round trip. Mobile networks change their rate that fast. */
  private static final double REMOTE_TARGET_SECONDS = 0.055;

  /** Divided by the root of bytes per second, adds 0.19 s at 64 kbit/s, and 0.05 s at 1 Mbit/s. */
  private static final double SLOW_TARGET = 17;

  private static final double TARGET_SHARE_OF_PATH = 0.125;

  /**
   * A queue may exceed its length by a target, and at least by this, without a change of the path.
   */
  private static final double MIN_SWING_SECONDS = 0.1;

  /** Clocks are too coarse to believe a shorter round trip. */
  private static final double MIN_ROUND_TRIP_SECONDS = 1e-4;

  /** A mark proposes at most so many times the bytes that were under way with it. */
  private static final double MAX_GAIN = 8;

  /**
   * Proposals are kept for so many steps. A step is a round trip, half of it on a narrow link, and
   * normally at least the given time.
   */
  private static final int STEPS = 4;

  private static final double MIN_STEP_SECONDS = 0.5;

  /** A window that holds nothing back keeps this much in each step in which the queue is long. */
  private static final double KEPT_IF_NOT_FULL = 0.7;

  /** An unused window keeps this much in each call, down to its start, or twice that of TCP. */
  private static final double KEPT_IF_UNUSED = 0.95;

  /** An open window is so many times what the path holds: more than TCP's slow start needs. */
  private static final double OPEN_GAIN = 2.9;

  /** Our queue counts as empty below this share of its target. */
  private static final double EMPTY_SHARE_OF_TARGET = 0.25;

  /** The window opens after so many round trips in which it rose and still met an empty queue. */
  private static final int ROUNDS_TO_OPEN = 2;

  private static final double RISE = 1.08;

  /** It stays open while each round trip raises the rate by this factor. */
  private static final double GROWTH = 1.25;

  /** It is also open while others cause a delay of so many targets, which we cannot shorten. */
  private static final double TARGETS_TO_COMPETE = 2;

  /** Then we may add so many times their delay, which leaves TCP enough to hold its share. */
  private static final double COMPETING_GAIN = 1.5;

  /** No queue of ours is meant to be longer, because pings and votes wait in it. */
  private static final double MAX_ADDED_SECONDS = 1.5;

  /** The most that growth may add to the queue. It doubles the window on a satellite link. */
  private static final double OVERSHOOT_SECONDS = 0.6;

  /** What the link did with its window while a mark was under way. */
  enum Use {
    /** The mark cannot show that the window is too large: the link was idle, or it is probing. */
    NONE,
    PART,
    /** Something had to wait. */
    FULL
  }

  /**
   * A confirmed mark.
   *
   * @param bytes what was under way when it left
   * @param writingNanos the time in which those were written
   * @param ownNanos how long it has waited on its way to the peer, beyond the delay of others
   * @param foreignNanos the usual delay by jitter and the queues of other programs
   * @param alone whether no other link of the swarm fills a queue nearby
   */
  record Sample(
      long bytes,
      long writingNanos,
      long roundTripNanos,
      long ownNanos,
      long foreignNanos,
      boolean alone,
      Use use) {}

  /** What the marks of one round trip have shown. */
  private static final class Round {
    final long startNanos;
    final double windowBytes;
    double bytesPerSecond;
    double steadyBytes;
    double openBytes;
    boolean carriedData;
    double pathSeconds = Double.MAX_VALUE;
    double leastOwnSeconds = Double.MAX_VALUE;

    Round(long startNanos, double windowBytes) {
      this.windowBytes = windowBytes;
      this.startNanos = startNanos;
    }
  }

  private final Capacity capacity;
  private final double[] proposals = new double[STEPS];
  private int step;
  private long stepNanos;

  private Round round;
  private Round lastRound;
  private int emptyRounds = ROUNDS_TO_OPEN;

  /** The round trip without our own queue. */
  private double pathSeconds = 0.1;

  private double leastRoundTripSeconds = Double.MAX_VALUE;
  private double foreignSeconds;
  private double targetSeconds = 0.1;
  private double steadyBytes = Capacity.UNKNOWN_START_BYTES;

  Window(long nowNanos, Capacity capacity) {
    this.capacity = capacity;
    this.stepNanos = nowNanos;
    this.round = new Round(nowNanos, steadyBytes);
    this.lastRound = round;
    proposals[step] = steadyBytes;
  }

  int bytes() {
    double bytes = steadyBytes;
    if (!isGrowing() && round.carriedData && round.leastOwnSeconds > longestQueueNanos() / 1e9) {
      // The rate may have fallen. The proposals are kept, in case it returns.
      bytes = Math.min(bytes, round.steadyBytes);
    } else if (isGrowing() || competes()) {
      bytes = Math.max(bytes, Math.max(round.openBytes, lastRound.openBytes));
    }
    return (int) Math.max(MIN_BYTES, Math.min(bytes, MAX_BYTES));
  }

  /** Returns the rate for which the window is made. */
  double bytesPerSecond() {
    return steadyBytes / (pathSeconds + allowedSeconds());
  }

  /** Returns the highest rate that the last marks have seen. */
  double deliveredBytesPerSecond() {
    return Math.max(round.bytesPerSecond, lastRound.bytesPerSecond);
  }

  /** Returns the time that bytes should wait in the queues of a path that only we fill. */
  long targetNanos() {
    return (long) (targetSeconds * 1e9);
  }

  /** Returns how long our own queue can be on a path that has not changed. */
  long longestQueueNanos() {
    double usual = (competes() ? 1 + COMPETING_GAIN : 1) * allowedSeconds();
    return (long) ((usual + Math.max(targetSeconds, MIN_SWING_SECONDS)) * 1e9);
  }

  /** Returns the round trip that is expected of a full link. */
  long roundTripNanos() {
    return (long) ((pathSeconds + targetSeconds) * 1e9);
  }

  /** Returns whether the path seems to have room for more. */
  boolean isGrowing() {
    return emptyRounds >= ROUNDS_TO_OPEN;
  }

  /** Returns whether most of the delay is not ours, so that TCP alone should find the rate. */
  boolean competes() {
    return foreignSeconds >= TARGETS_TO_COMPETE * targetSeconds;
  }

  /** We may add as much delay as others do. */
  private double allowedSeconds() {
    return Math.max(targetSeconds, Math.min(foreignSeconds, MAX_ADDED_SECONDS));
  }

  /** Returns the longest queue that an open window may build. */
  private double overshootSeconds() {
    double toCompete = Math.min(COMPETING_GAIN * foreignSeconds, MAX_ADDED_SECONDS);
    // On a half-duplex link, the rest of the round trip may be our own queue, on the way back.
    double empty = leastRoundTripSeconds + allowedSeconds();
    double toGrow = Math.min((OPEN_GAIN - 1) * empty, OVERSHOOT_SECONDS);
    return Math.max(isGrowing() ? toGrow : 0, toCompete);
  }

  void handleConfirmed(long nowNanos, Sample mark) {
    double roundTrip = Math.max(mark.roundTripNanos() / 1e9, MIN_ROUND_TRIP_SECONDS);
    double rate = mark.bytes() / Math.max(roundTrip, mark.writingNanos() / 1e9);
    double own = mark.ownNanos() / 1e9;
    double path = roundTrip - own;
    foreignSeconds = mark.foreignNanos() / 1e9;
    leastRoundTripSeconds = Math.min(leastRoundTripSeconds, roundTrip);
    capacity.raiseTo(rate);
    if (nowNanos - mark.roundTripNanos() - round.startNanos >= 0) {
      beginRound(nowNanos);
    }

    double steady = path + allowedSeconds();
    // While the way there is empty, receipts that wait on their way back do not slow the growth.
    boolean clear = mark.alone() && own + foreignSeconds < EMPTY_SHARE_OF_TARGET * targetSeconds;
    double back = clear ? (OPEN_GAIN - 1) * (path - leastRoundTripSeconds) : 0;
    double open = Math.min(OPEN_GAIN * path, path + Math.max(overshootSeconds(), back));
    round.bytesPerSecond = Math.max(round.bytesPerSecond, rate);
    round.steadyBytes = Math.max(round.steadyBytes, rate * steady);
    round.openBytes = Math.max(round.openBytes, rate * open);
    round.pathSeconds = Math.min(round.pathSeconds, path);
    round.leastOwnSeconds = Math.min(round.leastOwnSeconds, own);
    pathSeconds = Math.min(round.pathSeconds, lastRound.pathSeconds);

    // So few bytes are not the cause of any wait.
    boolean few = mark.bytes() < MIN_BYTES / 2;
    round.carriedData |= !few;
    if (few || mark.use() == Use.NONE || (mark.use() == Use.PART && own < allowedSeconds())) {
      stepNanos = nowNanos;
    } else {
      stepIfDue(nowNanos, stepSeconds(steady, mark), mark.use());
    }
    double proposal = Math.min(rate * steady, MAX_GAIN * mark.bytes());
    propose(Math.max(proposal, mark.alone() ? floorBytes() : 0));
  }

  /** Returns what would add no more than a target, even if all of it were in the queue. */
  private double floorBytes() {
    return Math.min(SLOW_TARGET * Math.sqrt(capacity.bytesPerSecond()), capacity.startBytes());
  }

  /**
   * Beside other full links, the rate swings, and its peaks must not keep a long queue standing.
   */
  private double stepSeconds(double roundTripSeconds, Sample mark) {
    if (capacity.isWide()) {
      return Math.max(MIN_STEP_SECONDS, roundTripSeconds);
    }
    boolean crowded = !mark.alone() && mark.ownNanos() > longestQueueNanos();
    return Math.max(crowded ? 0 : MIN_STEP_SECONDS, roundTripSeconds / 2);
  }

  private void stepIfDue(long nowNanos, double stepSeconds, Use use) {
    if ((nowNanos - stepNanos) / 1e9 >= stepSeconds) {
      double kept = use == Use.FULL ? 0 : KEPT_IF_NOT_FULL * proposals[step];
      stepNanos = nowNanos;
      step = (step + 1) % STEPS;
      proposals[step] = kept;
    }
  }

  private boolean wasEmpty() {
    return round.leastOwnSeconds < EMPTY_SHARE_OF_TARGET * targetSeconds;
  }

  private void beginRound(long nowNanos) {
    boolean hasRoom =
        isGrowing()
            ? wasEmpty() || round.bytesPerSecond > GROWTH * lastRound.bytesPerSecond
            : wasEmpty() && steadyBytes > RISE * round.windowBytes;
    emptyRounds = hasRoom ? Math.min(emptyRounds + 1, ROUNDS_TO_OPEN) : 0;
    lastRound = round;
    round = new Round(nowNanos, steadyBytes);
  }

  /** The link has been found to carry at least about so much. */
  void handleCapacity(double bytesPerSecond) {
    capacity.set(Math.max(bytesPerSecond, deliveredBytesPerSecond()));
    if (!capacity.isWide()) {
      limit(capacity.startBytes());
    }
    propose(capacity.startBytes());
  }

  /** A long queue has turned out to be ours, so the proposals of better times are wrong. */
  void handleOwnQueue() {
    limit(Math.max(round.steadyBytes, lastRound.steadyBytes));
  }

  /**
   * The window was not full for about a second, in which the path may have become slower. TCP
   * starts slowly again after a pause, so the window has to be open for the next burst.
   *
   * @param idle false if the link carries data, and so may be a part of a queue
   */
  void handleUnused(long nowNanos, double bytesPerSecond, boolean idle) {
    if (wasEmpty() || idle) {
      propose(wasEmpty() ? bytes() : 0);
      stepNanos = nowNanos;
      emptyRounds = ROUNDS_TO_OPEN;
      round = new Round(nowNanos, steadyBytes);
      round.leastOwnSeconds = 0;
      lastRound = round;
    }
    if (capacity.isLocal()) {
      // Twice what the traffic needs, so that pieces are large and marks are rare.
      double needed = 2 * bytesPerSecond * (pathSeconds + targetSeconds);
      limit(Math.max(capacity.startBytes(), steadyBytes / 2));
      propose(wasEmpty() ? needed : 0);
    } else {
      int kept = capacity.startBytes() * (capacity.isWide() ? 2 : 1);
      limit(Math.max(kept, KEPT_IF_UNUSED * steadyBytes));
    }
  }

  private void limit(double bytes) {
    for (int i = 0; i < STEPS; i++) {
      proposals[i] = Math.min(proposals[i], bytes);
    }
    propose(0);
  }

  private void propose(double bytes) {
    proposals[step] = Math.max(proposals[step], Math.min(bytes, MAX_BYTES));
    steadyBytes = MIN_BYTES;
    for (double proposal : proposals) {
      steadyBytes = Math.max(steadyBytes, proposal);
    }
    double target = TARGET_SHARE_OF_PATH * pathSeconds + SLOW_TARGET / Math.sqrt(bytesPerSecond());
    double remote = Math.min(leastRoundTripSeconds, REMOTE_TARGET_SECONDS);
    targetSeconds = Math.max(Math.max(MIN_TARGET_SECONDS, remote), target);
  }
}
