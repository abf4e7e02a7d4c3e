package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.swarm.internal.outbox.Change.Place;
import dev.starling.swarm.internal.outbox.Change.Row;
import dev.starling.swarm.internal.outbox.Requests.Addition;
import dev.starling.swarm.internal.wire.OutboxCodec;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The new messages of one round: which of them fit, their bodies and their records. */
final class Intake {
  private final List<Addition> additions;
  private final Map<LetterId, OutboxException> refusals;

  /** The messages that leave as soon as they are stored. */
  private final Set<LetterId> leaving = new HashSet<>();

  /** Adds each refusal to the given map. */
  Intake(List<Addition> additions, Map<LetterId, OutboxException> refusals) {
    this.additions = additions;
    this.refusals = refusals;
  }

  /** Decides anew which messages fit behind the pending ones. Returns whether all do. */
  boolean admit(Usage usage) {
    refusals.clear();
    leaving.clear();
    List<Letter> fitting = new ArrayList<>();
    for (Addition each : additions) {
      Letter letter = each.letter();
      OutboxException refusal = usage.refusal(letter);
      if (refusal != null) {
        refusals.put(letter.id(), refusal);
        continue;
      }
      if (each.isExpected() && !usage.hasBacklog(letter.to())) {
        leaving.add(letter.id());
      }
      usage.count(letter, 1);
      fitting.add(letter);
    }
    fitting.forEach(letter -> usage.count(letter, -1));
    return refusals.isEmpty();
  }

  /** Writes the bodies of the admitted messages, and returns their records. */
  List<Change> writeBodies(OutboxFiles files) throws IOException {
    List<Addition> fitting = new ArrayList<>();
    List<byte[]> bodies = new ArrayList<>();
    for (Addition each : additions) {
      byte[] body = OutboxCodec.toBytes(ValueCodec.toExactTerm(each.body()));
      if (body.length > Letter.MAX_BYTES) {
        String text = "the body has " + body.length + " bytes; accepted: " + Letter.MAX_BYTES;
        refusals.put(each.letter().id(), new OutboxException(Reason.TOO_LARGE, text));
      } else if (!refusals.containsKey(each.letter().id())) {
        fitting.add(each);
        bodies.add(body);
      }
    }
    return fitting.isEmpty()
        ? List.of()
        : recordsOf(fitting, files.writeBodies(bodies, leaving.size() == additions.size()));
  }

  /** The clocks come first, since a crash may keep only the first records. */
  private List<Change> recordsOf(List<Addition> fitting, List<Place> places) {
    Map<Long, Change> clocks = new LinkedHashMap<>();
    fitting.forEach(each -> clocks.put(each.clock().series(), new Change.Clock(each.clock())));
    List<Change> records = new ArrayList<>(clocks.values());
    for (int i = 0; i < fitting.size(); i++) {
      Addition each = fitting.get(i);
      boolean leaves = leaving.contains(each.letter().id());
      records.add(new Row(each.letter(), State.PENDING, leaves, places.get(i), each.key()));
    }
    return records;
  }
}
