package dev.starling.server.json;

import dev.starling.core.api.Value;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts values to JSON, which {@link JsonValueReader} converts back. Sorts the keys of maps, so
 * that equal values have equal JSON on all nodes.
 */
public final class JsonValueWriter {
  private static final String ID = "id";

  /**
   * Values from peers may be nested more deeply than local ones, and a map can take three levels of
   * JSON.
   */
  private static final int MAX_DEPTH = 10_000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private JsonValueWriter() {}

  /** Returns the value as JSON in one line. */
  public static String write(Value value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = generator(text)) {
      write(value, out);
    }
    return text.toString();
  }

  /** Creates a generator for documents that are too large to build in memory. */
  public static JsonGenerator generator(OutputStream out) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
  }

  static JsonGenerator generator(Writer out) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
  }

  public static void write(Value value, JsonGenerator out) {
    switch (value) {
      case Value.Null _ -> out.writeNull();
      case Value.Bool bool -> out.writeBoolean(bool.value());
      case Value.Int integer -> out.writeNumber(integer.value());
      case Value.Real real -> {
        // Always has a decimal point, so that it is read as a float again.
        out.writeNumber(Double.toString(real.value()));
      }
      case Value.Text text -> out.writeString(text.value());
      case Value.Symbol symbol -> out.writeString(symbol.name());
      case Value.Bytes bytes -> {
        out.writeStartObject();
        out.writeName(JsonValueReader.BYTES);
        out.writeString(Base64.getEncoder().encodeToString(bytes.toByteArray()));
        out.writeEndObject();
      }
      case Value.Sequence list -> writeArray(list.elements(), out);
      case Value.Tuple tuple -> writeArray(tuple.elements(), out);
      case Value.Dictionary map -> {
        out.writeStartObject();
        if (isObject(map)) {
          writeEntries(map, out);
        } else {
          writePairs(map, out);
        }
        out.writeEndObject();
      }
    }
  }

  /** Writes a waypoint as an object with its id. Replaces an {@code id} in the map. */
  public static void writeWithId(String id, Value.Dictionary map, JsonGenerator out) {
    out.writeStartObject();
    out.writeName(ID);
    out.writeString(id);
    if (isObject(map)) {
      writeEntries(without(ID, map), out);
    } else {
      writePairs(map, out);
    }
    out.writeEndObject();
  }

  private static Value.Dictionary without(String name, Value.Dictionary map) {
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    map.entries()
        .forEach((key, value) -> {
          if (!name.equals(nameOf(key))) {
            keys.add(key);
            values.add(value);
          }
        });
    return Value.map(keys, values);
  }

  private static void writeEntries(Value.Dictionary map, JsonGenerator out) {
    SortedMap<String, Value> byName = new TreeMap<>();
    map.entries().forEach((key, element) -> byName.put(String.valueOf(nameOf(key)), element));
    byName.forEach((name, element) -> {
      out.writeName(name);
      write(element, out);
    });
  }

  private static void writeArray(List<Value> elements, JsonGenerator out) {
    out.writeStartArray();
    elements.forEach(element -> write(element, out));
    out.writeEndArray();
  }

  private static void writePairs(Value.Dictionary map, JsonGenerator out) {
    out.writeName(JsonValueReader.MAP);
    out.writeStartArray();
    map.entries().entrySet().stream()
        .sorted(Comparator.comparing(entry -> write(entry.getKey())))
        .forEach(entry -> writeArray(List.of(entry.getKey(), entry.getValue()), out));
    out.writeEndArray();
  }

  /**
   * Returns whether a JSON object can represent the map: all keys are distinct names, and the
   * object does not look like {@code $bytes} or {@code $map}.
   */
  private static boolean isObject(Value.Dictionary map) {
    Set<String> names = new HashSet<>();
    for (Map.Entry<Value, Value> entry : map.entries().entrySet()) {
      String name = nameOf(entry.getKey());
      if (name == null || !names.add(name)) {
        return false;
      }
    }
    boolean looksLikeAnother =
        names.size() == 1
            && (names.contains(JsonValueReader.BYTES) || names.contains(JsonValueReader.MAP));
    return !looksLikeAnother;
  }

  private static @Nullable String nameOf(Value key) {
    if (key instanceof Value.Text text) {
      return text.value();
    }
    return key instanceof Value.Symbol symbol ? symbol.name() : null;
  }
}
