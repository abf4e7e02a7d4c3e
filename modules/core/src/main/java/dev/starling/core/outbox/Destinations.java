package dev.starling.core.outbox;

import dev.starling.core.grant.Glob;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All names and patterns of an outbox. They are kept apart, since a name may contain a star. */
final class Destinations {
  final Map<String, Sender> senders = new LinkedHashMap<>();
  final Map<String, PatternSender> patterns = new LinkedHashMap<>();

  /** Returns where the messages wait that are addressed so. */
  @Nullable Destination get(String to) {
    return Glob.isPattern(to) ? patterns.get(to) : senders.get(to);
  }

  Stream<Destination> all() {
    return Stream.concat(senders.values().stream(), patterns.values().stream());
  }

  int size() {
    return senders.size() + patterns.size();
  }
}
