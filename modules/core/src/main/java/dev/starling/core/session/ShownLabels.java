package dev.starling.core.session;

import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.message.CommsMessage.TopicSync;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.SessionMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The labels that a base has shown to one restricted leaf. A subscription such as {@code
 * alarms/truck7} names another leaf, so the leaf gets only the topics to which it may publish, and
 * no version that changes nothing else.
 */
final class ShownLabels {
  /**
   * The last record of a node that was sent.
   *
   * @param upTo the latest version that looks the same to the leaf
   * @param repeat whether the leaf may have discarded it
   */
  private record Shown(LabelRecord record, long upTo, boolean repeat) {}

  private final Supplier<LabelSnapshot> known;
  private final Predicate<String> isOrdinary;
  private final Predicate<String> mayPublish;
  private final Map<String, Shown> shown = new TreeMap<>();
  private boolean greeted;

  ShownLabels(
      Supplier<LabelSnapshot> known, Predicate<String> isOrdinary, Predicate<String> mayPublish) {
    this.known = known;
    this.isOrdinary = isOrdinary;
    this.mayPublish = mayPublish;
  }

  private LabelRecord visible(LabelRecord record) {
    return record.only((kind, name) -> kind == LabelKind.TAG || mayPublish.test(name));
  }

  SessionMessage.Hello toLeaf(SessionMessage.Hello hello) {
    LabelRecord labels = hello.labels();
    return new SessionMessage.Hello(
        hello.protocol(),
        hello.incarnation(),
        hello.seen(),
        hello.release(),
        hello.features(),
        hello.swarm(),
        labels == null ? null : visible(labels),
        hello.leaf());
  }

  @Nullable LabelMessage toLeaf(LabelMessage.Change change) {
    LabelRecord whole = known.get().of(change.changed().node());
    return whole == null ? null : toLeaf(new LabelMessage.Records(List.of(whole), 0));
  }

  @Nullable LabelMessage toLeaf(LabelMessage.Records message) {
    shown.keySet().removeIf(node -> known.get().of(node) == null);
    List<LabelRecord> news = new ArrayList<>();
    for (LabelRecord record : message.records()) {
      if (isOrdinary.test(record.node())) {
        addIfNew(visible(record), news);
      }
    }
    boolean isNeeded = !greeted || !news.isEmpty();
    greeted = true;
    return isNeeded ? new LabelMessage.Records(news, message.members()) : null;
  }

  /** The same version comes again when its node returns, which the leaf may have forgotten. */
  private void addIfNew(LabelRecord record, List<LabelRecord> news) {
    Shown before = shown.get(record.node());
    if (before != null
        && !before.repeat
        && before.upTo < record.version()
        && before.record.creation() == record.creation()
        && before.record.labels().equals(record.labels())) {
      shown.put(record.node(), new Shown(before.record, record.version(), false));
    } else {
      shown.put(record.node(), new Shown(record, record.version(), false));
      news.add(record);
    }
  }

  TopicSync toLeaf(String from, TopicSync sync) {
    Shown last = shown.get(from);
    return last == null || sync.version() > last.upTo
        ? sync
        : new TopicSync(
            Math.min(sync.version(), last.record.version()),
            sync.knownCreation(),
            sync.knownVersion(),
            sync.asks());
  }

  TopicSync fromLeaf(String to, TopicSync sync) {
    Shown last = shown.get(to);
    return last == null
            || sync.knownCreation() != last.record.creation()
            || sync.knownVersion() < last.record.version()
        ? sync
        : new TopicSync(
            sync.version(),
            sync.knownCreation(),
            Math.max(sync.knownVersion(), last.upTo),
            sync.asks());
  }

  /** The leaf may drop the record of a node that has left its roster. */
  void forget(String node) {
    shown.remove(node);
  }

  /** The leaf asks for the records of the nodes behind this one. */
  void repeatAll() {
    shown.replaceAll(
        (node, last) -> new Shown(last.record, last.upTo, !node.equals(known.get().own().node())));
  }

  /** Returns the records that look different to the leaf after a change of its grants. */
  List<LabelRecord> outdated() {
    List<LabelRecord> outdated = new ArrayList<>();
    shown.forEach((node, last) -> {
      LabelRecord current = known.get().of(node);
      if (current != null && !visible(current).labels().equals(last.record.labels())) {
        outdated.add(current);
      }
    });
    return outdated;
  }
}
