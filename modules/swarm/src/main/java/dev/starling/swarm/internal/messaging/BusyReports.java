package dev.starling.swarm.internal.messaging;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.BusyListener;
import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.node.NodeListener;
import dev.starling.swarm.internal.loop.CoreLoop;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Reports the callers and messages for which this node had no time, as problems if that lasts. */
public final class BusyReports implements NodeListener, BusyListener {
  private static final String TEXT =
      "more nodes dial than this one has processor time for their TLS handshakes,"
          + " so some have to dial again. "
          + ProblemCause.BUSY.advice();

  /** Callers must be turned away for half a minute, as a short rush harms nobody. */
  private static final int INTERVALS = 4;

  private final Throttle intervals;
  private final LongAdder turnedAway = new LongAdder();
  private final Consumer<BiConsumer<Problems, Now>> onLoop;
  private final LongConsumer waited;

  public BusyReports(CoreLoop loop) {
    this(
        report -> loop.input((core, now) -> report.accept(core.problems(), now)),
        nanos -> loop.input((core, now) -> core.handleInputWaited(now, nanos)),
        System::nanoTime);
  }

  BusyReports(
      Consumer<BiConsumer<Problems, Now>> onLoop, LongConsumer waited, LongSupplier nanoTime) {
    this.waited = waited;
    this.onLoop = onLoop;
    this.intervals = new Throttle(1, Duration.ofSeconds(10), nanoTime);
  }

  public long turnedAwayCallers() {
    return turnedAway.sum();
  }

  @Override
  public void callerTurnedAway() {
    turnedAway.increment();
    if (intervals.take()) {
      onLoop.accept((problems, now) ->
          problems.occurred(now, ProblemCause.BUSY, "handshakes", INTERVALS, TEXT));
    }
  }

  @Override
  public void inputWaited(long nanos) {
    waited.accept(nanos);
  }

  @Override
  public void up(PeerInfo peer) {}

  @Override
  public void down(PeerInfo peer, CloseReason reason) {}
}
