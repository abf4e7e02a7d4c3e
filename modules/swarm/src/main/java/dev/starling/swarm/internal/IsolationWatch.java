package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.swarm.internal.host.NetworkDiagnosis;
import dev.starling.swarm.internal.loop.CoreLoop;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Shows why a node is alone, if its discovery knows that. The search has not failed then, so the
 * node would lead a swarm of its own in silence. It may also be the first one, which is harmless.
 */
final class IsolationWatch {
  private static final long CHECK_SECONDS = 5;
  private static final String SUBJECT = "network";

  private IsolationWatch() {}

  static void start(List<NetworkDiagnosis> diagnoses, CoreLoop loop, EventExecutor eventLoop) {
    if (!diagnoses.isEmpty()) {
      var unused =
          eventLoop.scheduleWithFixedDelay(
              () -> loop.input((core, now) -> check(diagnoses, core, now)),
              CHECK_SECONDS,
              CHECK_SECONDS,
              TimeUnit.SECONDS);
    }
  }

  private static void check(List<NetworkDiagnosis> diagnoses, SwarmCore core, Now now) {
    Optional<String> why =
        core.monitor().members().countLive(now) > 0
            ? Optional.empty()
            : diagnoses.stream().flatMap(each -> each.whyIsolated().stream()).findFirst();
    why.ifPresentOrElse(
        text -> core.problems().report(now.epochMillis(), ProblemCause.CANDIDATE, SUBJECT, text),
        () -> core.problems().solved(ProblemCause.CANDIDATE, SUBJECT));
  }
}
