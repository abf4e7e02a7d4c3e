package dev.starling.core.message;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A protocol that a Starling node may not support, because its release is older. Each node
 * announces the names of its features in {@link SessionMessage.Hello}.
 */
public enum Feature {
  /** Shares state. */
  OVERLAY,
  /** Knows that entries of the shared state expire. Others keep them until they are removed. */
  EXPIRY,
  /** Reads {@linkplain OverlayMessage.Changes#packed packed} changes. */
  PACKED,
  /** Reads {@linkplain OverlayMessage.Summary summaries} of version vectors. */
  SUMMARIES,
  /** Takes over the shares in counters that a member leaves to it. */
  WILLS,

  /** Knows that the younger of two processes with one name is refused. */
  TWINS,

  /** Reads {@linkplain OverlayMessage.Range#packed packed} ranges. */
  PACKED_RANGES,
  /** {@linkplain OverlayMessage.Fetch Fetches} only what differs from a store. */
  CHECKSUMS,
  /**
   * {@linkplain OverlayMessage.Follow Names} the writers whose changes it wants forwarded, and
   * acknowledges {@linkplain OverlayMessage.Changes#casual casual} changes later.
   */
  FOLLOWS,

  /**
   * Exchanges long version vectors as {@linkplain OverlayMessage.Abridged differences}, and marks
   * {@linkplain OverlayMessage.State#unadoptable unadoptable} retirements.
   */
  OUTLINES,
  /** Retires no incarnation whose changes were overtaken by a later one, until they arrive. */
  GAPS,
  /** Receives and relays messages of users. */
  COMMS,
  /** Reads several {@linkplain CommsMessage.Critical critical messages} in one. */
  BATCHES,
  /** Receives and relays {@linkplain CommsMessage.Topical messages of topics}. */
  TOPICS,
  /** Reads {@linkplain CommsMessage.Dated dated messages}. */
  DATED,
  /** Takes part in elections. */
  TOPOLOGY,
  /** Replicates the records of members, and connects to only a few nodes of a large swarm. */
  VIEWS,
  /** Grants, stores and takes named locks. */
  LOCKS,
  /** Frees the lock of a holder at the request of another member. */
  FORCED_RELEASE,
  /** Repeats a release that is only {@linkplain LockMessage.Result#FREED noted} so far. */
  EARLY_RELEASE,
  /** Keeps a {@linkplain LockChanges#large large} table of locks, and follows its clock. */
  LARGE_TABLES,
  /** {@linkplain LockMessage.Renew Renews} the locks of a node together. */
  RENEWALS,
  /** Announces and forwards the labels of processes. */
  LABELS,
  /** Reads {@linkplain LabelMessage.Change changes} of labels. */
  RELABEL,
  /**
   * Knows leaves, exchanges {@linkplain RosterMessage rosters}, and receives the {@linkplain
   * StoredMessage messages of an outbox}. Also says when it begins to rely on casual changes that
   * were confirmed, so these may be synced to the disk later.
   */
  LEAVES,

  /** Knows restricted leaves, and exchanges {@linkplain FeedMessage grants and data} with them. */
  GRANTS,

  /** Is a restricted leaf. No other node announces this. */
  RESTRICTED,
  /** Reads the {@linkplain ProblemMessage problems} of its leaves. */
  PROBLEMS,
  /** Keeps to the pace of a leaf or of a crowded channel, and needs no ticks then. */
  PACE,
  /** Reads bundles of messages, and confirms their bytes. */
  BUNDLES,
  /** Reads bundles in short frames, and the packed forms of {@link StoredMessage}. */
  COMPACT,
  /** Repeats the number of a {@linkplain OverlayMessage.StateRequest#survey survey}. */
  SURVEYS,

  /** Has separate places for leaves, so that a large fleet cannot fill its list of members. */
  FLEETS,

  /**
   * Acknowledges awaited changes only when they are on its disk. Only a node with {@code
   * durableAcks} announces this.
   */
  DURABLE_ACKS;

  private final String wireName = name().toLowerCase(Locale.ROOT);

  /** Returns the name of this feature in {@link SessionMessage.Hello#features}. */
  public String wireName() {
    return wireName;
  }

  /** Returns the features with these names. Ignores the names of later releases. */
  public static Set<Feature> named(List<String> wireNames) {
    Set<Feature> named = EnumSet.noneOf(Feature.class);
    for (Feature feature : values()) {
      if (wireNames.contains(feature.wireName)) {
        named.add(feature);
      }
    }
    return named;
  }

  /** Returns the names of the features of an ordinary node of this release. */
  public static List<String> wireNames() {
    return Arrays.stream(values())
        .filter(each -> each != RESTRICTED && each != DURABLE_ACKS)
        .map(Feature::wireName)
        .toList();
  }
}
