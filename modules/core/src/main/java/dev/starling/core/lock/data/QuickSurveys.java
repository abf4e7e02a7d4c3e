package dev.starling.core.lock.data;

import dev.starling.core.overlay.Copies;
import dev.starling.core.port.Now;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The surveys of a leader that orders atomic calls. They run one after another, and end as soon as
 * a majority proves that this node has each confirmed write.
 */
public final class QuickSurveys {
  private final CommanderLink link;
  private final Copies copies;
  private final DataQuorum quorum;
  private final OwnCopy own;
  private final LongSupplier ids;
  private @Nullable CatchUp running;
  private long askedNanos;
  private long wanted;
  private long begun;
  private long completed;

  QuickSurveys(
      CommanderLink link, Copies copies, DataQuorum quorum, OwnCopy own, LongSupplier ids) {
    this.link = link;
    this.copies = copies;
    this.quorum = quorum;
    this.own = own;
    this.ids = ids;
  }

  /** Returns the number of a survey that begins in a later {@link #update}. */
  public long next() {
    wanted = begun + 1;
    return wanted;
  }

  public boolean isComplete(long survey) {
    return completed >= survey;
  }

  /** Returns whether this node and a voter with a whole copy are a majority by themselves. */
  public boolean isMajorityWith(Now now, String voter) {
    return CatchUp.areWholeMajority(now, quorum, own.get(now), voter::equals);
  }

  public void update(Now now) {
    while (completed < wanted) {
      boolean again = now.nanos() - askedNanos >= link.mandate.leaseNanos() / 2;
      if (running == null) {
        begun++;
        running = new CatchUp(now, link, copies, quorum, ids, true);
        again = true;
      }
      if (again) {
        askedNanos = now.nanos();
        link.connectToVoters(now);
      }
      if (!running.advance(now, again, own.get(now))) {
        return;
      }
      running.end();
      running = null;
      completed = begun;
    }
  }

  /** Gives up the survey that runs. Its successor stands in for it. */
  public void abandon() {
    if (running != null) {
      running.end();
      running = null;
    }
  }

  public long untilNextNanos(Now now) {
    return running == null ? Long.MAX_VALUE : running.untilNextNanos(now);
  }
}
