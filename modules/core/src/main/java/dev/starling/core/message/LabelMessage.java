package dev.starling.core.message;

import dev.starling.core.api.Right;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages that spread the labels of processes. */
public sealed interface LabelMessage extends Message {
  /** Maximum number of records in one message. */
  int MAX_RECORDS = 256;

  /** Number of hashes in a {@link Follow}. */
  int GROUPS = 64;

  @Override
  default Lane lane() {
    return Lane.MEMBERS;
  }

  /** Every member may describe itself. The protocol checks who may forward other records. */
  @Override
  default @Nullable Right right() {
    return null;
  }

  /**
   * Carries records of the sender or of others.
   *
   * @param members in the first message of a connection, the number of healthy members with a
   *     record that the sender knows, including itself and without the receiver; otherwise 0
   */
  record Records(List<LabelRecord> records, long members) implements LabelMessage {
    public Records {
      records = List.copyOf(records);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("the number of records", records.size(), 0, MAX_RECORDS);
      check.count("members", members);
      records.forEach(record -> record.check(check));
    }
  }

  /**
   * Carries what differs from the record that the sender has sent before.
   *
   * @param changed the new version, with only the labels that are new or have another value
   * @param removed the labels that are gone
   * @param hash of all labels of the new version
   */
  record Change(LabelRecord changed, List<Name> removed, long hash) implements LabelMessage {
    /** Identifies a label within a record. */
    public record Name(LabelKind kind, String name) {}

    public Change {
      removed = List.copyOf(removed);
    }

    @Override
    public void check(MessageCheck check) {
      changed.check(check);
    }
  }

  /** Asks for the whole record of a node, because a {@link Change} did not lead to it. */
  record Missing(String node) implements LabelMessage {
    @Override
    public void check(MessageCheck check) {}
  }

  /**
   * Asks for the records of other members, now and when they change.
   *
   * @param known a hash of the sender's records for each group of names; groups without one differ
   */
  record Follow(LongList known) implements LabelMessage {
    @Override
    public void check(MessageCheck check) {
      check.range("the number of hashes", known.size(), 0, GROUPS);
    }
  }

  /** Ends a {@link Follow}. */
  record Unfollow() implements LabelMessage {
    @Override
    public void check(MessageCheck check) {}
  }
}
