package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.ProposedWrites;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Decides and writes for an {@link AtomicServer}, from an opening survey until it stops. */
public interface Engine {
  /** What an engine can do at the moment. */
  enum State {
    /** It waits for a majority, and decides nothing. */
    WAITING,
    OPEN,
    /** All its writes count, so the next engine can continue the turns. */
    ENDED,
    /** Others may have written, or its own writes may not count. */
    OUTDATED
  }

  /**
   * What the engines of one term of the election share.
   *
   * @param alarm has the server run again
   * @param time gives the lowest timestamp for a write
   */
  record Parts(
      long term,
      Mandate mandate,
      Copies copies,
      StampedWrites store,
      ProposedWrites proposed,
      Batches batches,
      Turns turns,
      Replies replies,
      LeasedWrites leased,
      Alarm alarm,
      ToLongFunction<Now> time) {}

  /** Chooses the engines of a process. */
  interface Source {
    /** Returns whether there is work for a leader that gets no calls. */
    boolean needsLeader(Now now, Mandate mandate);

    /** Returns false while the last engine has something left to store. */
    boolean isReady(Now now);

    /** Called right after an opening survey. */
    Engine begin(Now now, Parts parts);
  }

  /** Does what is due before any decision of this input. */
  State advance(Now now);

  /** Returns false if these steps must wait. */
  boolean mayDecide(Now now, List<Step> steps);

  /** Decides a write that has no answer yet. */
  void decide(Now now, Caller caller, Step write);

  /** Removes the receipts of a process that has no open writes. */
  void removeReceipts(Now now, OverlayKey key);

  /** Bounds the receipts of the processes that have long been silent. */
  void limitReceipts(Now now, Collection<OverlayKey> ofSilent);

  /** Ends the batch of this input. */
  void commit(Now now);

  /** Returns the value of a key after all writes that were committed. */
  Value.@Nullable Dictionary valueOf(Now now, OverlayKey key);

  /** It decides no more. Its batches can still be confirmed. */
  void stop(Now now);
}
