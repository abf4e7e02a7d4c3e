package dev.starling.core.message;

import dev.starling.core.api.Right;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages that tell leaves of the other members, and the other members of leaves. */
public sealed interface RosterMessage extends Message {
  /** Maximum number of entries in one message. */
  int MAX_ENTRIES = 256;

  @Override
  default Lane lane() {
    return Lane.MEMBERS;
  }

  /** Changes the roster of the sender, which is empty when a connection begins. */
  record Changes(List<RosterEntry> entries) implements RosterMessage {
    public Changes {
      entries = List.copyOf(entries);
    }

    @Override
    public Right right() {
      return Right.SEND;
    }

    @Override
    public void check(MessageCheck check) {
      check.range("the number of entries", entries.size(), 0, MAX_ENTRIES);
      for (RosterEntry entry : entries) {
        check.range("creation", entry.creation(), 0, MessageCheck.MAX_CREATION);
        check.incarnation("incarnation", entry.incarnation());
        LeafPace pace = entry.pace();
        if (pace != null) {
          pace.check(check);
        }
      }
    }
  }

  /** Asks for the leaves of other bases too, until the connection ends. */
  record Follow() implements RosterMessage {
    @Override
    public @Nullable Right right() {
      return null;
    }

    @Override
    public void check(MessageCheck check) {}
  }
}
