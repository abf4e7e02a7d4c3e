package dev.starling.server.internal;

import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.server.json.JsonValueWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Converts values to JSON and back without loss. Extends the JSON of the HTTP API by tags for atoms
 * and tuples, and keeps the order of keys.
 */
public final class ExactJson {
  private static final String BYTES = "$bytes";
  private static final String MAP = "$map";
  private static final String ATOM = "$atom";
  private static final String TUPLE = "$tuple";
  private static final Set<String> TAGS_OF_FORMAT_1 = Set.of(BYTES, MAP);
  private static final Set<String> TAGS = Set.of(BYTES, MAP, ATOM, TUPLE);

  /** No stored value has as many, and a line of 1 MiB could fill a small heap with them. */
  private static final int MAX_PARTS = 2 * OverlayLimits.DEFAULT.maxValueBytes();

  private final JsonParser in;
  private final int format;
  private int parts;

  private ExactJson(JsonParser in, int format) {
    this.in = in;
    this.format = format;
  }

  public static void write(Value value, JsonGenerator out) {
    if (value instanceof Value.Dictionary map) {
      writeMap(map.entries(), out);
    } else if (value instanceof Value.Sequence list) {
      writeArray(list.elements(), out);
    } else if (value instanceof Value.Tuple tuple) {
      out.writeStartObject().writeName(TUPLE);
      writeArray(tuple.elements(), out);
      out.writeEndObject();
    } else if (value instanceof Value.Symbol atom) {
      out.writeStartObject().writeStringProperty(ATOM, atom.name()).writeEndObject();
    } else {
      JsonValueWriter.write(value, out);
    }
  }

  private static void writeArray(List<Value> elements, JsonGenerator out) {
    out.writeStartArray();
    elements.forEach(element -> write(element, out));
    out.writeEndArray();
  }

  private static void writeMap(Map<Value, Value> entries, JsonGenerator out) {
    out.writeStartObject();
    if (isObject(entries.keySet())) {
      entries.forEach((key, value) -> write(value, out.writeName(((Value.Text) key).value())));
    } else {
      out.writeName(MAP).writeStartArray();
      entries.forEach((key, value) -> writeArray(List.of(key, value), out));
      out.writeEndArray();
    }
    out.writeEndObject();
  }

  private static boolean isObject(Set<Value> keys) {
    for (Value key : keys) {
      if (!(key instanceof Value.Text name) || (keys.size() == 1 && TAGS.contains(name.value()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads the value that begins with the parser's current token.
   *
   * @param format in format 1, {@code $atom} and {@code $tuple} are ordinary keys
   * @throws IllegalArgumentException if a tag has the wrong content, or a key occurs twice
   */
  static Value read(JsonParser in, int format) {
    return new ExactJson(in, format).read();
  }

  private Value read() {
    if (++parts > MAX_PARTS) {
      throw new IllegalArgumentException("the value has more than " + MAX_PARTS + " parts");
    }
    return switch (in.currentToken()) {
      case START_OBJECT -> readObject();
      case START_ARRAY -> readArray();
      case VALUE_STRING -> Value.of(in.getString());
      case VALUE_NUMBER_INT -> new Value.Int(in.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> Value.of(in.getDoubleValue());
      case VALUE_TRUE -> Value.TRUE;
      case VALUE_FALSE -> Value.FALSE;
      case VALUE_NULL -> Value.NULL;
      default -> throw new IllegalArgumentException("a value is missing");
    };
  }

  private Value readArray() {
    List<Value> elements = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(read());
    }
    return new Value.Sequence(elements);
  }

  private Value readObject() {
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    String last = "";
    while (in.nextToken() != JsonToken.END_OBJECT) {
      last = in.currentName();
      keys.add(Value.of(last));
      in.nextToken();
      values.add(read());
    }
    boolean isTag = keys.size() == 1 && (format == 1 ? TAGS_OF_FORMAT_1 : TAGS).contains(last);
    return isTag ? tagged(last, values.get(0), format) : Value.map(keys, values);
  }

  private static Value tagged(String tag, Value content, int format) {
    if (tag.equals(BYTES) && content instanceof Value.Text base64) {
      return new Value.Bytes(Base64.getDecoder().decode(base64.value()));
    } else if (tag.equals(ATOM) && content instanceof Value.Text name) {
      return Value.atom(name.value());
    } else if (tag.equals(TUPLE) && content instanceof Value.Sequence list) {
      return new Value.Tuple(list.elements());
    } else if (tag.equals(MAP) && content instanceof Value.Sequence pairs) {
      return pairs(pairs.elements(), format);
    }
    throw new IllegalArgumentException(tag + " has content of the wrong type");
  }

  private static Value pairs(List<Value> pairs, int format) {
    Set<String> seen = new HashSet<>();
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (Value element : pairs) {
      if (!(element instanceof Value.Sequence pair) || pair.elements().size() != 2) {
        throw new IllegalArgumentException(MAP + " holds pairs [key, value]");
      }
      Value key = pair.elements().get(0);
      // In format 1, an atom and a text of the same name have become the same key.
      if (format > 1 || seen.add(JsonValueWriter.write(key))) {
        keys.add(key);
        values.add(pair.elements().get(1));
      }
    }
    return Value.map(keys, values);
  }
}
