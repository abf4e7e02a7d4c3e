package dev.starling.swarm.internal.label;

import dev.starling.core.message.LabelKind;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TagUpdate;
import dev.starling.swarm.TaggedMember;
import dev.starling.swarm.internal.events.EventHub;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds and watches members by their tags. */
public final class Tags {
  private final Labels labels;
  private final EventHub events;
  private final Runnable onQuery;

  /** Creates a view whose listeners run like those of {@code events}. */
  public Tags(Labels labels, EventHub events) {
    this(labels, events, () -> {});
  }

  /** The same with an action that runs before each question about other nodes. */
  public Tags(Labels labels, EventHub events, Runnable onQuery) {
    this.onQuery = onQuery;
    this.labels = labels;
    this.events = events;
  }

  /** Returns the tags of a node, which may be this one. */
  public Map<String, String> of(String node) {
    if (!labels.isSelf(node)) {
      onQuery.run();
    }
    return labels.tagsOf(node);
  }

  /** Returns the members that have tags and whose tags match, sorted by name. */
  public List<TaggedMember> find(Predicate<Map<String, String>> filter) {
    onQuery.run();
    return labels.snapshot().all().stream()
        .filter(record -> !record.of(LabelKind.TAG).isEmpty())
        .filter(record -> filter.test(record.of(LabelKind.TAG)))
        .map(record -> new TaggedMember(record.node(), record.creation(), record.of(LabelKind.TAG)))
        .sorted(Comparator.comparing(TaggedMember::node))
        .toList();
  }

  /** Calls a listener with the result of {@link #find}, now and whenever it has changed. */
  public Subscription watch(
      Predicate<Map<String, String>> filter, Consumer<? super TagUpdate> listener) {
    Watch watch = new Watch(filter, Objects.requireNonNull(listener));
    onQuery.run();
    Runnable signal = events.coalescing(watch::update);
    Subscription changes = labels.listen(signal);
    signal.run();
    return events.watches.add(() -> {
      watch.closed = true;
      changes.close();
    });
  }

  /** Compares snapshots, so a slow listener needs no queue and misses no lasting change. */
  private final class Watch {
    private final Predicate<Map<String, String>> filter;
    private final Consumer<? super TagUpdate> listener;
    private @Nullable List<TaggedMember> reported;
    private volatile boolean closed;

    Watch(Predicate<Map<String, String>> filter, Consumer<? super TagUpdate> listener) {
      this.filter = filter;
      this.listener = listener;
    }

    void update() {
      List<TaggedMember> before = reported;
      List<TaggedMember> members = find(filter);
      if (!closed && !members.equals(before)) {
        reported = members;
        listener.accept(difference(before == null ? List.of() : before, members));
      }
    }
  }

  private static TagUpdate difference(List<TaggedMember> before, List<TaggedMember> members) {
    Map<String, TaggedMember> removed = new LinkedHashMap<>();
    before.forEach(member -> removed.put(member.node(), member));
    List<TaggedMember> added = new ArrayList<>();
    List<TaggedMember> changed = new ArrayList<>();
    for (TaggedMember member : members) {
      TaggedMember known = removed.get(member.node());
      if (known == null || known.creation() != member.creation()) {
        added.add(member);
      } else {
        removed.remove(member.node());
        if (!known.equals(member)) {
          changed.add(member);
        }
      }
    }
    return new TagUpdate(members, List.copyOf(removed.values()), added, changed);
  }
}
