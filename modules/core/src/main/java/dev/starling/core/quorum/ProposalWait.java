package dev.starling.core.quorum;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.Write;
import java.util.List;

/**
 * The end of a holder's survey. The holder reads its own copy, but a confirmed atomic call may be
 * only a proposal there. So it waits until the leader has applied or dropped those that the survey
 * has found.
 *
 * <p>A proposal that the survey has missed was not confirmed, but a new leader can still adopt it.
 * It could then appear under the holder's hands. So the holder also waits for the first delta of
 * that leader, which follows all that it adopts.
 */
final class ProposalWait {
  private final Mandate mandate;
  private final Copies copies;
  private final CommanderLink link;
  private final AtomicEntries entries;
  private final List<Write<OverlayKey, Value.Dictionary>> found;

  ProposalWait(CommanderLink link, Copies copies) {
    this.link = link;
    this.mandate = link.mandate;
    this.copies = copies;
    this.entries = copies.atomicEntries();
    this.found = entries.proposals();
  }

  boolean isOver(Now now) {
    Head head = entries.head(now);
    if (head == null) {
      return true;
    } else if (head.closed()) {
      return head.adopted() == null || copies.vector().contains(head.adopted());
    }
    found.removeIf(proposal -> !entries.hasProposal(proposal));
    return found.isEmpty() && !awaitsNewLeader();
  }

  /** Without voters, a rival can replace the tip. A leader that may not write has no ballot. */
  private boolean awaitsNewLeader() {
    return mandate.knowsTermAfter(Head.termOf(entries.appliedBallot()))
        && mandate.knowsOfVoters()
        && !link.hasCommanderWithoutWrite();
  }
}
