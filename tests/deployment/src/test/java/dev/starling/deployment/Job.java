package dev.starling.deployment;

import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.CommanderTerm;

/**
 * The leader's job. Reports {@code leads TOKEN FROM UNTIL}: the term was current at or before
 * {@code FROM}, and at or after {@code UNTIL}. It reads the clock after the first check and before
 * the last, so a pause of the process can shorten the reported period but never extend it.
 */
record Job(Reporter reporter) implements CommanderTask {
  private static final long CHECK_MILLIS = 5;
  private static final long REPORT_MICROS = 250_000;

  @Override
  public void run(CommanderTerm term) throws InterruptedException {
    long until = reporter.nowMicros();
    if (!term.isCurrent()) {
      return;
    }
    long from = reporter.nowMicros();
    long nextReport = from;
    try {
      for (long now = from; term.isCurrent(); now = reporter.nowMicros()) {
        until = now;
        if (now >= nextReport) {
          report(term, from, until);
          nextReport = now + REPORT_MICROS;
        }
        Thread.sleep(CHECK_MILLIS);
      }
    } finally {
      report(term, from, until);
    }
  }

  private void report(CommanderTerm term, long from, long until) {
    reporter.report("leads", term.token().toString(), Event.seconds(from), Event.seconds(until));
  }
}
