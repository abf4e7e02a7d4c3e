package dev.starling.server.http.endpoint;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.internal.host.OutboxListing;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A sent message as it is now, stored or not.
 *
 * @param body null unless it is in memory
 * @param stored null unless it is in the outbox
 */
record SentRow(
    Place place,
    String to,
    Priority priority,
    Outcome outcome,
    SendOutcome.@Nullable Reason reason,
    long bytes,
    @Nullable String key,
    @Nullable Value body,
    @Nullable OutboxMessage stored) {

  /** The final outcomes of both kinds of message. */
  enum Outcome {
    PENDING,
    DELIVERED,
    SENT,
    DROPPED,
    REJECTED,
    EXPIRED,
    CANCELED,
    DAMAGED
  }

  /** Where a message is in the list. This stays usable when the message is forgotten. */
  record Place(long atMillis, String id) {
    /** An id ends with a rising number, so the longer one of a series is newer. */
    static final Comparator<Place> NEWEST_FIRST =
        Comparator.comparingLong(Place::atMillis)
            .thenComparingInt(place -> place.id().length())
            .thenComparing(Place::id)
            .reversed();

    String text() {
      return atMillis + "." + id;
    }

    static Place parse(String text) {
      if (!text.matches("-?\\d{1,18}\\..+")) {
        throw Query.unusable("after", "the value that the previous page has named");
      }
      int dot = text.indexOf('.');
      return new Place(Long.parseLong(text.substring(0, dot)), text.substring(dot + 1));
    }
  }

  static SentRow of(SentMessages.Plain message) {
    SendOutcome last = message.last().getNow(SendOutcome.QUEUED);
    return new SentRow(
        new Place(message.atMillis(), message.id()),
        message.to(),
        message.priority(),
        switch (last.kind()) {
          case QUEUED -> Outcome.PENDING;
          case SENT -> Outcome.SENT;
          case DELIVERED -> Outcome.DELIVERED;
          case DROPPED -> Outcome.DROPPED;
          case REJECTED -> Outcome.REJECTED;
        },
        last.reason(),
        message.bytes(),
        null,
        message.body(),
        null);
  }

  static SentRow of(OutboxMessage message, SentMessages.@Nullable Stored kept) {
    return new SentRow(
        new Place(message.acceptedAtMillis(), message.id()),
        message.to(),
        Priority.CRITICAL,
        switch (message.state()) {
          case PENDING -> Outcome.PENDING;
          case DELIVERED -> Outcome.DELIVERED;
          case EXPIRED -> Outcome.EXPIRED;
          case CANCELED -> Outcome.CANCELED;
          case DAMAGED -> Outcome.DAMAGED;
        },
        null,
        message.bytes(),
        kept == null ? null : kept.key(),
        kept == null ? null : kept.body(),
        message);
  }

  String id() {
    return place.id();
  }

  boolean hasBodyOnlyOnDisk() {
    return body == null && stored != null && outcome == Outcome.PENDING;
  }

  /** Returns the fields for a client, without the body. */
  Map<String, Object> fields(OutboxListing outbox) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", id());
    fields.put("to", to);
    fields.put("priority", JsonNames.of(priority));
    fields.put("stored", stored != null);
    fields.put("bytes", bytes);
    fields.put("acceptedAt", place.atMillis());
    fields.put("outcome", JsonNames.of(outcome));
    if (reason != null) {
      fields.put("reason", JsonNames.of(reason));
    }
    if (key != null) {
      fields.put("key", key);
    }
    if (stored != null) {
      fields.putAll(OutboxReading.fields(outbox, stored));
    }
    return fields;
  }
}
