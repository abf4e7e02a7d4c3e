package dev.starling.core.session;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies changed rights to the open connections. Restricted leaves are visited in slices, or a
 * large fleet would stop its base. They gain nothing from the delay, because each {@link Door} asks
 * the current rights.
 */
final class RightsEdit implements Timed {
  private static final int SLICE = 32;
  private static final long PAUSE_NANOS = 1_000_000;

  private final Sessions sessions;
  private final LinkScheduler links;

  /** The name after which the next slice begins; null if all leaves have been visited. */
  private @Nullable String visited;

  private @Nullable Long dueNanos;

  RightsEdit(Sessions sessions, LinkScheduler links) {
    this.sessions = sessions;
    this.links = links;
  }

  /**
   * Lets each door see the present rights before they are replaced. Otherwise a connection could
   * outlast a short absence of its line, although a protocol has already given the leaf up.
   */
  void abandon() {
    Session next = visited == null ? null : sessions.restrictedAfter(visited);
    for (; next != null; next = sessions.restrictedAfter(next.node())) {
      Objects.requireNonNull(next.door).noticeEdit();
    }
  }

  void begin() {
    sessions.unrestricted().forEach(this::apply);
    visited = "";
    visitSlice();
  }

  private void visitSlice() {
    for (int i = 0; i < SLICE && visited != null; i++) {
      Session next = sessions.restrictedAfter(visited);
      visited = next == null ? null : next.node();
      if (next != null) {
        apply(next);
      }
    }
  }

  private void apply(Session session) {
    Door door = session.door;
    if ((door != null && door.isAtBase()) ? door.isShut() : !updateRights(session)) {
      links.disconnect(session.node());
    } else if (door != null) {
      for (LabelRecord record : door.labels().outdated()) {
        links.send(session.node(), new LabelMessage.Records(List.of(record), 0));
      }
    }
  }

  /** Returns whether the connection can stay. */
  private boolean updateRights(Session session) {
    Set<Right> before = session.rights;
    boolean relayed = session.mayRelay;
    session.rights = sessions.rights().of(session.node());
    session.mayRelay = sessions.rights().mayRelay(session.node());
    return !RightsAccess.of(sessions.rights()).refuses(session.node())
        && sessions.grantsOf(session.node()) == null
        && (session.kind != PeerKind.STARLING
            || (session.rights.equals(before) && session.mayRelay == relayed));
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      dueNanos = now.nanos() + PAUSE_NANOS;
      visitSlice();
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (visited == null) {
      return Long.MAX_VALUE;
    }
    return dueNanos == null ? 0 : Math.max(0, dueNanos - now.nanos());
  }
}
