package dev.starling.core.topic;

import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads from the labels who subscribes to a topic. */
final class Audience {
  static final long NONE = -1;

  private final LabelExchange labels;
  private final AbsentSubscribers absent;
  private final PeerView peers;

  /** Only for topics with a subscriber, so the labels bound its size. */
  private final Map<String, List<Subscriber>> cache = new HashMap<>();

  /**
   * Another process that subscribes.
   *
   * @param id differs after a restart, and after the process has unsubscribed in between
   */
  record Subscriber(String node, long id, Reach reach) {
    boolean live() {
      return reach == Reach.LIVE;
    }
  }

  /** Which messages a subscriber gets. It learns the number of the others once it is live again. */
  enum Reach {
    LIVE,
    /** It is one of the {@link AbsentSubscribers}. Only critical messages wait for it. */
    ABSENT,
    /** It has ended, or lacks the right. */
    NONE
  }

  private record Own(long id, long sinceNanos) {}

  /**
   * The subscriptions of this process, by topic, and the version of the labels that they follow.
   */
  private final Map<String, Own> own = new HashMap<>();

  private long ownVersion;

  /** Empty until {@link #startIndex}. Without it, each change has all records read again. */
  private final SubscriberIndex index = new SubscriberIndex();

  private boolean isIndexed;

  Audience(LabelExchange labels, AbsentSubscribers absent, PeerView peers) {
    this.peers = peers;
    this.labels = labels;
    this.absent = absent;
  }

  /** Labels, members or rights have changed. */
  void changed() {
    cache.clear();
  }

  /** From now on, each change of a node must be passed to {@link #update}. */
  void startIndex() {
    isIndexed = true;
    records().forEach(record -> update(record.node()));
  }

  boolean isIndexed() {
    return isIndexed;
  }

  /** Reads the labels of one node again. Returns the topics that it had or has. */
  Set<String> update(String node) {
    LabelRecord record = recordOf(node);
    Set<String> topics =
        index.put(node, record == null ? Set.of() : record.of(LabelKind.TOPIC).keySet());
    topics.forEach(cache::remove);
    return topics;
  }

  /** Returns the topics of a node as of its last {@link #update}. */
  Set<String> topicsOf(String node) {
    return index.topicsOf(node);
  }

  /** Returns null unless a node is one of the subscribers of a topic. */
  @Nullable Subscriber subscriber(String topic, String node) {
    LabelRecord record = recordOf(node);
    long id = record == null ? NONE : id(record, topic);
    return id != NONE && isGranted(node, topic) ? new Subscriber(node, id, reach(node)) : null;
  }

  private @Nullable LabelRecord recordOf(String node) {
    LabelRecord record = labels.announcedBy(node);
    return record == null ? absent.forgotten(node) : record;
  }

  /** Returns the id of the subscription of this process, or {@link #NONE}. */
  long ownId(String topic) {
    return id(labels.snapshot().own(), topic);
  }

  /** Notes when the subscriptions of this process begin. Call at the end of each input. */
  void noteOwn(Now now) {
    LabelRecord record = labels.snapshot().own();
    if (record.version() != ownVersion) {
      ownVersion = record.version();
      own.entrySet().removeIf(each -> each.getValue().id() != id(record, each.getKey()));
      for (String topic : record.of(LabelKind.TOPIC).keySet()) {
        own.computeIfAbsent(topic, first -> new Own(id(record, topic), now.nanos()));
      }
    }
  }

  /** Returns for how long this process has subscribed to a topic; -1 if it does not. */
  long ownAgeMillis(Now now, String topic) {
    Own subscription = own.get(topic);
    return subscription == null ? -1 : (now.nanos() - subscription.sinceNanos()) / 1_000_000;
  }

  /** Returns the other processes that subscribe. */
  List<Subscriber> of(String topic) {
    List<Subscriber> all = cache.get(topic);
    if (all == null) {
      all = new ArrayList<>();
      for (LabelRecord record : isIndexed ? recordsWith(topic) : records()) {
        long id = id(record, topic);
        if (id != NONE && isGranted(record.node(), topic)) {
          all.add(new Subscriber(record.node(), id, reach(record.node())));
        }
      }
      all.sort(Comparator.comparing(Subscriber::node));
      if (!all.isEmpty()) {
        cache.put(topic, all);
      }
    }
    return all;
  }

  /** Returns false for a restricted leaf that may not subscribe to a topic. */
  boolean isGranted(String node, String topic) {
    Grants grants = peers.grantsOf(node);
    return grants == null || grants.maySubscribe(topic);
  }

  private List<LabelRecord> recordsWith(String topic) {
    return index.nodesOf(topic).stream().map(this::recordOf).filter(Objects::nonNull).toList();
  }

  private Collection<LabelRecord> records() {
    List<LabelRecord> forgotten = absent.forgotten();
    if (forgotten.isEmpty()) {
      return labels.includingDown();
    }
    Map<String, LabelRecord> byNode = new HashMap<>();
    forgotten.forEach(record -> byNode.put(record.node(), record));
    labels.includingDown().forEach(record -> byNode.put(record.node(), record));
    return byNode.values();
  }

  private Reach reach(String node) {
    if (!peers.takesPartInMessages(node)) {
      return Reach.NONE;
    }
    return labels.snapshot().of(node) != null
        ? Reach.LIVE
        : absent.contains(node) ? Reach.ABSENT : Reach.NONE;
  }

  /** The value of the label counts the subscriptions of its process. */
  private static long id(LabelRecord record, String topic) {
    String value = record.of(LabelKind.TOPIC).get(topic);
    return value == null
        ? NONE
        : (record.creation() << 31) | (value.hashCode() & Integer.MAX_VALUE);
  }
}
