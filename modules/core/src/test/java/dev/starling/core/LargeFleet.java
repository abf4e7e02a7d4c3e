package dev.starling.core;

import dev.starling.core.api.Rights;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A base, for which the test plays thousands of vehicles. They rarely ping. */
final class LargeFleet {
  final CoreBench base;

  LargeFleet(Rights rights) {
    base = new CoreBench(rights);
    base.maxWakesAtOneMoment = 2_000;
  }

  static Rights rights(String lines) {
    return Rights.parse("*@127.0.0.1 all\nunlisted refuse\n" + lines);
  }

  static String truck(int number) {
    return "truck" + number + "@fleet";
  }

  /** Lets restricted leaves call that subscribe to the topic {@code news}. */
  void call(int from, int to) {
    call(from, to, Map.of("news", ""));
  }

  void call(int from, int to, Map<String, String> topics) {
    List<String> features =
        List.of("comms", "topics", "labels", "leaves", "grants", "restricted", "pace");
    for (int i = from; i < to; i++) {
      LabelRecord labels =
          new LabelRecord(truck(i), 1, 1, Map.of(LabelKind.TOPIC, new TreeMap<>(topics)));
      base.connect(truck(i), 1);
      base.receive(
          truck(i),
          new SessionMessage.Hello(
              1, OptionalLong.empty(), "test", features, "", labels, LeafPace.SLOWEST));
    }
  }

  void joinBase(String node, String... features) {
    base.connect(node, 1);
    base.receive(
        node,
        new SessionMessage.Hello(
            1, OptionalLong.empty(), "test", List.of(features), "", null, null));
    base.pong(node);
  }

  /** Another base tells of its vehicles. */
  void list(String other, int from, int to) {
    for (int first = from; first < to; first += RosterMessage.MAX_ENTRIES) {
      List<RosterEntry> entries = new ArrayList<>();
      for (int i = first; i < Math.min(to, first + RosterMessage.MAX_ENTRIES); i++) {
        entries.add(
            new RosterEntry(
                truck(i), 1, 1, true, other, LeafPace.SLOWEST, RosterEntry.State.HEALTHY, null));
      }
      base.receive(other, new RosterMessage.Changes(entries));
    }
  }

  boolean reports(String code) {
    return base.core.problems().all().stream().anyMatch(problem -> problem.code().equals(code));
  }
}
