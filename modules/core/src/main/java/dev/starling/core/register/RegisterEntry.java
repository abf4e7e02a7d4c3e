package dev.starling.core.register;

import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of one leaf in the register. Programs read its fields by name, so those are never
 * changed or removed.
 *
 * <p>It has two halves, because a leaf can be connected to several bases. One of them may have
 * heard it last, while another has the newer connection, and so has seen its renewed certificate.
 */
public record RegisterEntry(Contact contact, Connection connection) {
  static final int MAX_BYTES = 1_024;

  /**
   * What a base knew when it last heard the leaf.
   *
   * @param moreTags how many tags are left out
   * @param problems their codes
   */
  public record Contact(
      long millis, String base, Map<String, String> tags, long moreTags, List<String> problems) {}

  /** What the leaf has shown when it last connected. */
  public record Connection(
      long millis,
      String version,
      @Nullable String commit,
      @Nullable LeafCertificate certificate) {}

  /** Reads a value of the map; null if it is no entry. Ignores the fields of later releases. */
  public static @Nullable RegisterEntry read(Value value) {
    try {
      return new RegisterEntry(
          new Contact(
              value.integer("lastContactAt"),
              value.text("base"),
              value.get("tags").asMap(String.class),
              value.integer("moreTags"),
              value.get("problems").asList(String.class)),
          new Connection(
              value.integer("connectedAt"),
              value.text("version"),
              value.find("commit").map(text -> text.as(String.class)).orElse(null),
              value.find("certificate").map(LeafCertificate::read).orElse(null)));
    } catch (ValueException e) {
      return null;
    }
  }

  static @Nullable RegisterEntry ofStored(Value.@Nullable Dictionary stored) {
    SharedEntry entry = SharedEntry.of(stored);
    return entry == null ? null : read(entry.value());
  }

  /**
   * Returns the later of each half.
   *
   * @param limitMillis a stored time beyond this is that of a wrong clock, and would otherwise
   *     freeze the entry until that date
   */
  RegisterEntry over(@Nullable RegisterEntry stored, long limitMillis) {
    return stored == null
        ? this
        : new RegisterEntry(
            isLater(stored.contact.millis, contact.millis, limitMillis) ? stored.contact : contact,
            isLater(stored.connection.millis, connection.millis, limitMillis)
                ? stored.connection
                : connection);
  }

  private static boolean isLater(long storedMillis, long ownMillis, long limitMillis) {
    return storedMillis > ownMillis && storedMillis <= limitMillis;
  }

  /** Returns the form for the store, with as many problems and tags as fit. */
  Value.Dictionary toStored() {
    long roomBytes = MAX_BYTES - OverlayLimits.size(toStored(List.of(), Map.of()));
    List<Value> problems = new ArrayList<>();
    for (String code : contact.problems) {
      long bytes = OverlayLimits.size(Value.of(code));
      if (bytes <= roomBytes) {
        roomBytes -= bytes;
        problems.add(Value.of(code));
      }
    }
    Map<String, Value> tags = new HashMap<>();
    for (Map.Entry<String, String> tag : new TreeMap<>(contact.tags).entrySet()) {
      Value value = Value.of(tag.getValue());
      long bytes = OverlayLimits.size(Value.of(tag.getKey())) + OverlayLimits.size(value);
      if (bytes <= roomBytes) {
        roomBytes -= bytes;
        tags.put(tag.getKey(), value);
      }
    }
    return toStored(problems, tags);
  }

  private Value.Dictionary toStored(List<Value> problems, Map<String, Value> tags) {
    Map<String, Value> fields = new HashMap<>();
    fields.put("lastContactAt", Value.of(contact.millis));
    fields.put("base", Value.of(contact.base));
    fields.put("tags", Value.map(tags));
    fields.put("moreTags", Value.of(contact.moreTags + contact.tags.size() - tags.size()));
    fields.put("problems", new Value.Sequence(problems));
    fields.put("connectedAt", Value.of(connection.millis));
    fields.put("version", Value.of(connection.version));
    if (connection.commit != null) {
      fields.put("commit", Value.of(connection.commit));
    }
    if (connection.certificate != null) {
      fields.put("certificate", connection.certificate.toValue());
    }
    return new SharedEntry(Value.map(fields), 0).toStored();
  }
}
