package dev.starling.core.message;

import dev.starling.core.api.Right;
import java.util.List;

/** Messages that replicate the records of members, and close connections that nobody needs. */
public sealed interface ViewMessage extends Message {
  /** Maximum number of records that one message offers, requests or contains. */
  int MAX_RECORDS = 256;

  @Override
  default Feature feature() {
    return Feature.VIEWS;
  }

  @Override
  default Lane lane() {
    return Lane.MEMBERS;
  }

  /** A record can name a commander. */
  @Override
  default Right right() {
    return Right.LEAD;
  }

  /** A hash of the sender's records. A receiver with other records offers all of them. */
  record Digest(long digest) implements ViewMessage {
    @Override
    public void check(MessageCheck check) {}
  }

  /** The sender has these versions of records. An id is the {@link NameHash} of a member. */
  record Offer(LongList ids, LongList versions) implements ViewMessage {
    @Override
    public void check(MessageCheck check) {
      check.range("the number of ids", ids.size(), 0, MAX_RECORDS);
      check.range("the number of versions", versions.size(), ids.size(), ids.size());
      for (int i = 0; i < versions.size(); i++) {
        check.incarnation("version", versions.get(i));
      }
    }
  }

  /** Asks for records that were offered. */
  record Request(LongList ids) implements ViewMessage {
    @Override
    public void check(MessageCheck check) {
      check.range("the number of ids", ids.size(), 0, MAX_RECORDS);
    }
  }

  /** Answers a {@link Request}, or announces that the sender leaves. */
  record Records(List<MemberRecord> records) implements ViewMessage {
    public Records {
      records = List.copyOf(records);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("the number of records", records.size(), 0, MAX_RECORDS);
      records.forEach(record -> record.check(check));
    }
  }

  /** The sender does not need this connection. The receiver closes it, or answers {@link Keep}. */
  record Close() implements ViewMessage {
    @Override
    public void check(MessageCheck check) {}
  }

  /** Answers {@link Close}: the sender still needs this connection. */
  record Keep() implements ViewMessage {
    @Override
    public void check(MessageCheck check) {}
  }
}
