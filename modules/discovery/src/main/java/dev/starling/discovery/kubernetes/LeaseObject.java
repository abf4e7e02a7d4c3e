package dev.starling.discovery.kubernetes;

import dev.starling.core.api.StoredLease;
import dev.starling.discovery.internal.JsonReader;
import dev.starling.discovery.internal.OneLine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * One version of a {@code Lease} of {@code coordination.k8s.io/v1}, and its JSON. Annotations hold
 * what the standard fields cannot. The times in the standard fields are written for people and
 * never read.
 *
 * @param transitions how often the lease went to another holder
 */
record LeaseObject(StoredLease lease, int transitions) {
  static final LeaseObject ABSENT = new LeaseObject(StoredLease.ABSENT, 0);

  /** The longest duration that {@code leaseDurationSeconds} can express. */
  static final Duration MAX_DURATION = Duration.ofSeconds(Integer.MAX_VALUE);

  private static final String TERM = "starling.dev/term";

  /** The exact duration; {@code leaseDurationSeconds} has whole seconds. */
  private static final String DURATION = "starling.dev/duration";

  /**
   * A copy of {@code holderIdentity}. Whoever clears that field by hand does not stop the holder,
   * so the lease must not look free.
   */
  private static final String HOLDER = "starling.dev/holder";

  /**
   * The version that a write replaced. The API server keeps the version if a write changes nothing,
   * and {@code renewTime} repeats if the clock stands still.
   */
  private static final String REPLACES = "starling.dev/replaces";

  private static final String LOCKS = "starling.dev/locks";

  private static final JsonFactory JSON = new JsonFactory();

  /** The API server accepts exactly six decimals. */
  private static final DateTimeFormatter MICRO_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

  /**
   * Reads an answer of the API server.
   *
   * @throws IOException if it is not a lease, or an annotation is invalid
   */
  static LeaseObject parse(byte[] answer) throws IOException {
    Fields fields = new Fields();
    JsonReader.readObject(new ByteArrayInputStream(answer), fields::read);
    if (!fields.kind.equals("Lease") || fields.version.isEmpty()) {
      throw new IOException("the answer of the API server is not a Lease with a resourceVersion");
    }
    return new LeaseObject(fields.lease(), fields.transitions);
  }

  /**
   * Returns the JSON that replaces this version by {@code next}. It is both a complete object and a
   * merge patch, which leaves all other fields, labels and annotations as they are.
   */
  byte[] changeTo(StoredLease next, String name, Instant now) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
      json.writeStartObject();
      json.writeStringProperty("apiVersion", "coordination.k8s.io/v1");
      json.writeStringProperty("kind", "Lease");
      json.writeObjectPropertyStart("metadata");
      json.writeStringProperty("name", name);
      if (!lease.version().isEmpty()) {
        json.writeStringProperty("resourceVersion", lease.version());
      }
      json.writeObjectPropertyStart("annotations");
      json.writeStringProperty(HOLDER, next.holder());
      json.writeStringProperty(TERM, Long.toString(next.term()));
      json.writeStringProperty(DURATION, next.duration().toString());
      json.writeStringProperty(REPLACES, lease.version());
      if (!next.locks().isEmpty() || !lease.locks().isEmpty()) {
        json.writeStringProperty(LOCKS, next.locks());
      }
      json.writeEndObject();
      json.writeEndObject();
      json.writeObjectPropertyStart("spec");
      writeSpec(json, next, MICRO_TIME.format(now));
      json.writeEndObject();
      json.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private void writeSpec(JsonGenerator json, StoredLease next, String now) {
    json.writeStringProperty("holderIdentity", next.holder());
    long roundedUp = next.duration().plusNanos(999_999_999).toSeconds();
    json.writeNumberProperty("leaseDurationSeconds", Math.max(1, roundedUp));
    json.writeStringProperty("renewTime", now);
    if (!next.holder().isEmpty() && !next.holder().equals(lease.holder())) {
      json.writeStringProperty("acquireTime", now);
      long count = lease.version().isEmpty() ? 0 : transitions + 1L;
      json.writeNumberProperty("leaseTransitions", Math.min(count, Integer.MAX_VALUE));
    }
  }

  private static final class Fields {
    private final Map<String, String> annotations = new HashMap<>();
    private String kind = "";
    private String version = "";
    private String holderIdentity = "";
    private int seconds;
    private int transitions;

    void read(JsonReader json, String name) {
      switch (name) {
        case "kind" -> kind = text(json);
        case "metadata" -> json.object(field -> metadata(json, field));
        case "spec" -> json.object(field -> spec(json, field));
        default -> {}
      }
    }

    private void metadata(JsonReader json, String name) {
      switch (name) {
        case "resourceVersion" -> version = text(json);
        case "annotations" -> json.object(key -> annotations.put(key, text(json)));
        default -> {}
      }
    }

    private void spec(JsonReader json, String name) {
      switch (name) {
        case "holderIdentity" -> holderIdentity = text(json);
        case "leaseDurationSeconds" -> seconds = Math.max(0, json.integer(0));
        case "leaseTransitions" -> transitions = Math.max(0, json.integer(0));
        default -> {}
      }
    }

    private static String text(JsonReader json) {
      return Objects.requireNonNullElse(json.text(), "");
    }

    StoredLease lease() throws IOException {
      String copy = annotations.getOrDefault(HOLDER, "");
      String holder = holderIdentity.isEmpty() ? copy : holderIdentity;
      Duration duration = duration();
      Duration standard = Duration.ofSeconds(seconds);
      // Another program that takes the lease leaves the annotations of the earlier holder.
      boolean exact = holder.equals(copy) && annotations.containsKey(DURATION);
      if (!exact && standard.compareTo(duration) > 0) {
        duration = standard;
      }
      return new StoredLease(
          version, holder, term(), duration, annotations.getOrDefault(LOCKS, ""));
    }

    private long term() throws IOException {
      long term;
      try {
        term = Long.parseLong(annotations.getOrDefault(TERM, "0"));
      } catch (NumberFormatException e) {
        term = -1;
      }
      if (term < 0) {
        throw invalid(TERM, "a number from 0");
      }
      return term;
    }

    private Duration duration() throws IOException {
      Duration duration;
      try {
        duration = Duration.parse(annotations.getOrDefault(DURATION, "PT0S"));
      } catch (DateTimeParseException e) {
        duration = Duration.ofSeconds(-1);
      }
      if (duration.isNegative() || duration.compareTo(MAX_DURATION) > 0) {
        throw invalid(DURATION, "a duration such as PT1.5S");
      }
      return duration;
    }

    private IOException invalid(String key, String expected) {
      return new IOException(
          "the annotation %s is '%s', not %s; remove it with kubectl annotate"
              .formatted(key, OneLine.of(annotations.getOrDefault(key, "")), expected));
    }
  }
}
