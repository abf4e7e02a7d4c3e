package dev.starling.core.message;

import dev.starling.core.api.Right;
import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/** A message about named locks. See {@code docs/internals/protocols/locks.md}. */
public sealed interface LockMessage extends Message {
  @Override
  default Feature feature() {
    return Feature.LOCKS;
  }

  @Override
  default Lane lane() {
    return Lane.VOTES;
  }

  @Override
  default @Nullable Right right() {
    return Right.LEAD;
  }

  /** What a request asks for. */
  enum Action {
    /** The lock, if it is free. */
    TRY,
    /** The lock, or else a place in its queue. */
    WAIT,
    /** For how long the lease is still valid. Prolongs one without a maximum. */
    RENEW,
    /** Other holding times. */
    EXTEND,
    /** The end of the lease. Its minimum holding time continues. */
    RELEASE,
    /** The end of a place in the queue, and of a grant that no program has seen. */
    WITHDRAW,
    /** The locks whose names follow the one in the request; at most its maximum, unless 0. */
    LIST,
    /** The shards that this participant may own. Joins the group, or prolongs the lease. */
    SHARE,
    /** No more shards. Once the request names none, the participant has left. */
    LEAVE,
    /** Only an answer, after those to all earlier requests. */
    PING,
    /** The participants of a group of shards; with an empty name, those of all groups. */
    GROUPS,
    /** The end of another holder's lease and minimum. The owner is the sortable of its token. */
    FORCE,
    /** A survey of the voters. The answer names what the commander has after it. */
    SURVEY,
    /** An answer once a majority has the writes that the request names. */
    SECURE;

    /**
     * Returns whether it concerns shared data, and not the table. Only a commander that has sent
     * {@link Stamps} gets such a request.
     */
    public boolean isSyncViaLeader() {
      return this == SURVEY || this == SECURE;
    }

    private boolean onlyReads() {
      return this == LIST || this == GROUPS;
    }
  }

  /** What the commander answers. */
  enum Result {
    /** The request has had its effect. */
    DONE,
    /** The lock is not free, or the group has another count. */
    TAKEN,
    /**
     * A lock is free or shards must move, so the receiver asks again. Answers no particular
     * request.
     */
    TURN,
    /** The lock is free, but that is not stored yet. {@link #DONE} follows. */
    FREED,
    /** The lease has ended. With the number 0 it answers no request: it was freed by force. */
    GONE,
    /** There is no room in the table or the queues, or for further locks in a list. */
    FULL
  }

  /**
   * A member asks the commander. Repeating a request with a higher number is harmless.
   *
   * @param term the term of that commander
   * @param claim a random number that names the lease
   * @param number rises with each request of that claim
   * @param leaseMillis how long a renewal lasts
   * @param maxMillis 0 for a lease that is renewed
   * @param shards those that the sender still has, for {@code SHARE} and {@code LEAVE}
   * @param wrote for {@code RELEASE} and {@code WITHDRAW}, the writes of the holder, which a
   *     majority has; null if they are not known
   */
  record Request(
      long term,
      long claim,
      long number,
      Action action,
      String name,
      String owner,
      long leaseMillis,
      long minMillis,
      long maxMillis,
      @Nullable ShardSet shards,
      @Nullable VersionVector wrote)
      implements LockMessage {
    public Request {
      if (!(action.onlyReads() || action.isSyncViaLeader()) || !name.isEmpty()) {
        LockEntry.checkName(name);
      }
      LockEntry.checkOwner(owner);
      if ((action == Action.SHARE || action == Action.LEAVE) == (shards == null)) {
        throw new IllegalArgumentException("shards belong to the actions share and leave");
      }
    }

    /** Creates a request that names no writes. */
    public Request(
        long term,
        long claim,
        long number,
        Action action,
        String name,
        String owner,
        long leaseMillis,
        long minMillis,
        long maxMillis,
        @Nullable ShardSet shards) {
      this(
          term,
          claim,
          number,
          action,
          name,
          owner,
          leaseMillis,
          minMillis,
          maxMillis,
          shards,
          null);
    }

    /** Creates a request without shards. */
    public Request(
        long term,
        long claim,
        long number,
        Action action,
        String name,
        String owner,
        long leaseMillis,
        long minMillis,
        long maxMillis) {
      this(term, claim, number, action, name, owner, leaseMillis, minMillis, maxMillis, null);
    }

    @Override
    public @Nullable Right right() {
      return action.onlyReads() ? null : Right.WRITE;
    }

    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      check.count("seq", number);
      check.range("lease", leaseMillis, 1, 3 * MessageCheck.MAX_LEASE_MILLIS);
      check.range("min", minMillis, 0, LockEntry.MAX_MILLIS);
      check.range("max", maxMillis, 0, LockEntry.MAX_MILLIS);
      if (wrote != null) {
        check.vector(wrote);
      }
    }
  }

  /**
   * The commander answers a request.
   *
   * @param validMillis how long the lease lasts, counted from when the request was sent
   * @param locks the lock that was asked for, if somebody has it; or all, for a list
   * @param named with a grant, what its holder needs; null if the commander does not say
   * @param stamps with a grant, a renewal or a ping; null if the commander does not say
   * @param wanted with these, whether somebody else would take the lock or the shards
   */
  record Answer(
      long claim,
      long number,
      Result result,
      long validMillis,
      LockChanges locks,
      @Nullable NamedWrites named,
      @Nullable Stamps stamps,
      boolean wanted)
      implements LockMessage {
    /** Creates an answer that is no grant of a lock. */
    public Answer(long claim, long number, Result result, long validMillis, LockChanges locks) {
      this(claim, number, result, validMillis, locks, null, null, false);
    }

    /** Returns this answer as a grant. */
    public Answer with(NamedWrites left) {
      return new Answer(claim, number, result, validMillis, locks, left, stamps, wanted);
    }

    /** Returns this answer as one that begins or prolongs a lease. */
    public Answer with(Stamps allowed, boolean byOthers) {
      return new Answer(claim, number, result, validMillis, locks, named, allowed, byOthers);
    }

    @Override
    public Lane lane() {
      return locks.isBulky() ? Lane.MEMBERS : Lane.VOTES;
    }

    @Override
    public void check(MessageCheck check) {
      check.count("seq", number);
      check.range("valid", validMillis, 0, LockEntry.MAX_MILLIS);
      if (named != null) {
        check.count("failure", named.failure());
        check.vector(named.writes());
      }
      if (stamps != null) {
        check.stamp("ceiling", stamps.ceiling());
        check.range("floor", stamps.floor(), 0, stamps.ceiling());
      }
      locks.check(check);
    }
  }

  /** What a {@link Renew} prolongs. Each subject has its own sequence of rounds. */
  enum Subject {
    /** The leases of locks. */
    LOCKS,
    /** The places of waiters in the queues of locks. */
    PLACES,
    /** The leases in groups of shards. */
    SHARDS
  }

  /**
   * A member renews a set of its claims, which it describes by the difference to its last round.
   *
   * @param round names this request; not 0
   * @param since the round whose renewed claims are meant again; 0 for none
   * @param validMillis how long the sender will count on each lease
   */
  record Renew(
      long term,
      Subject subject,
      long round,
      long since,
      long validMillis,
      LongList added,
      LongList removed)
      implements LockMessage {
    public static final int MAX_CLAIMS = 4_096;

    @Override
    public Right right() {
      return Right.WRITE;
    }

    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      check.range("valid", validMillis, 1, 3 * MessageCheck.MAX_LEASE_MILLIS);
      check.range("the number of added claims", added.size(), 0, MAX_CLAIMS);
      check.range("the number of removed claims", removed.size(), 0, MAX_CLAIMS);
    }
  }

  /**
   * The commander answers a {@link Renew}.
   *
   * @param stamps null if it has renewed nothing, because it does not know the earlier round
   * @param refused the claims that have ended, or do not last as long as was asked
   * @param changed the claims that are renewed, but for which a request of their own has news
   */
  record Renewed(long round, @Nullable Stamps stamps, LongList refused, LongList changed)
      implements LockMessage {
    @Override
    public void check(MessageCheck check) {
      check.range("the number of refused claims", refused.size(), 0, Renew.MAX_CLAIMS);
      check.range("the number of changed claims", changed.size(), 0, Renew.MAX_CLAIMS);
      if (stamps != null) {
        check.stamp("ceiling", stamps.ceiling());
        check.range("floor", stamps.floor(), 0, stamps.ceiling());
      }
    }
  }

  /** A new commander asks for the receiver's table, if that is later than its own. */
  record Fetch(long term, long ownTerm, long ownVersion) implements LockMessage {
    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      check.term("own_term", ownTerm);
      check.count("own_version", ownVersion);
    }
  }

  /** The answer to the {@link Fetch} of a term. */
  record Copy(long term, LockChanges locks) implements LockMessage {
    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      locks.check(check);
    }
  }

  /**
   * The entries of a node in all groups of shards last for this time from now on.
   *
   * @param except the claims whose entries stay as they are
   */
  record Prolonged(String node, long holdMillis, LongList except) {}

  /**
   * The commander has changed the table.
   *
   * @param prolonged stands for the entries of the change, which the receiver finds in the version
   *     before it; null if the change lists them
   */
  record Store(LockChanges locks, @Nullable Prolonged prolonged) implements LockMessage {
    public Store {
      if (prolonged != null && (locks.whole() || !locks.entries().isEmpty())) {
        throw new IllegalArgumentException("only a change without entries can prolong shards");
      }
    }

    /** Creates a message that lists its entries. */
    public Store(LockChanges locks) {
      this(locks, null);
    }

    @Override
    public void check(MessageCheck check) {
      if (prolonged != null) {
        check.range("hold", prolonged.holdMillis(), 1, LockEntry.MAX_MILLIS);
        check.range(
            "the number of excepted claims", prolonged.except().size(), 0, Renew.MAX_CLAIMS);
      }
      locks.check(check);
    }
  }

  /**
   * Some entries of a whole table. All parts together stand for a {@link Copy} or a {@link Store}.
   *
   * @param fetch the term of the {@link Fetch} that is answered; 0 for a store
   * @param offset how many entries come before these
   * @param total how many the table has
   */
  record Part(long fetch, long offset, long total, LockChanges locks) implements LockMessage {
    @Override
    public Lane lane() {
      return Lane.MEMBERS;
    }

    @Override
    public void check(MessageCheck check) {
      check.term("fetch", fetch);
      check.count("total", total);
      check.range("offset", offset, 0, total - locks.entries().size());
      locks.check(check);
    }
  }

  /** The sender has stored this version of the table, or has one of a later term. */
  record Stored(long term, long version) implements LockMessage {
    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      check.count("version", version);
    }
  }
}
