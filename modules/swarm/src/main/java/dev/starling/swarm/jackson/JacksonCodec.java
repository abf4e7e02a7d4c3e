package dev.starling.swarm.jackson;

import dev.starling.core.api.Codec;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A {@link Codec} for whatever a Jackson mapper converts: JavaBeans, classes with Jackson's
 * annotations, and Kotlin data classes if the mapper has the Kotlin module. Needs {@code
 * tools.jackson.core:jackson-databind}. With Spring Boot 3.5, also declare the version of {@code
 * jackson-annotations} that it needs; see {@code docs/guides/spring-boot.md}.
 *
 * <pre>{@code
 * SharedMap<String, Customer> customers =
 *     swarm.map("customers", String.class, JacksonCodec.of(mapper, Customer.class));
 * }</pre>
 *
 * <p>Values have the structure of the JSON that the mapper writes, so other programs can read them.
 * A {@code BigDecimal} and a float that is not finite become text. Properties that the class does
 * not have are ignored when it is read, and kept when it is written.
 *
 * <p>If you rename a property with {@code @JsonAlias}, a {@code put} drops the field with the old
 * name where it would change what the writer reads back, as when you clear the property. Versions
 * that know only the old name then miss it.
 */
@SuppressWarnings("exports") // Only programs that use this class need Jackson.
public final class JacksonCodec<T> implements Codec<T> {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final ObjectReader reader;
  private final ObjectWriter writer;

  private JacksonCodec(ObjectMapper mapper, Type type) {
    JavaType resolved = mapper.constructType(type);
    this.reader =
        mapper.readerFor(resolved).without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    this.writer =
        mapper.writerFor(resolved).without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
  }

  /** Returns the codec for a class. */
  public static <T> JacksonCodec<T> of(ObjectMapper mapper, Class<T> type) {
    return new JacksonCodec<>(mapper, type);
  }

  /** Returns the codec for a generic type. */
  public static <T> JacksonCodec<T> of(ObjectMapper mapper, TypeRef<T> type) {
    return new JacksonCodec<>(mapper, type.type());
  }

  @Override
  public Value encode(T object) {
    try {
      return toValue(writer.valueToTree(object));
    } catch (JacksonException e) {
      throw new ValueException(e.getOriginalMessage(), e);
    }
  }

  @Override
  public T decode(Value value) {
    T object;
    try {
      object = reader.readValue(toNode(value));
    } catch (JacksonException e) {
      throw new ValueException(e.getOriginalMessage(), e);
    }
    if (object == null) {
      throw new ValueException(
          "found null; accepted: " + reader.getValueType().toCanonical(), null);
    }
    return object;
  }

  private static Value toValue(JsonNode node) {
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> property : node.properties()) {
        keys.add(Value.of(property.getKey()));
        values.add(toValue(property.getValue()));
      }
      return Value.map(keys, values);
    } else if (node.isArray()) {
      node.forEach(element -> values.add(toValue(element)));
      return new Value.Sequence(values);
    } else if (node.isIntegralNumber()) {
      return new Value.Int(node.bigIntegerValue());
    } else if (node.isBigDecimal()) {
      return Value.of(node.decimalValue().toString());
    } else if (node.isNumber()) {
      return Value.of(node.numberValue().doubleValue());
    } else if (node.isBoolean()) {
      return Value.of(node.booleanValue());
    } else if (node.isString()) {
      return Value.of(node.stringValue());
    } else if (node.isBinary()) {
      return new Value.Bytes(node.binaryValue());
    } else if (node.isNull() || node.isMissingNode()) {
      return Value.NULL;
    }
    throw new ValueException("found raw content; accepted: what JSON can express", null);
  }

  private static JsonNode toNode(Value value) {
    return switch (value) {
      case Value.Dictionary map -> {
        ObjectNode object = NODES.objectNode();
        map.entries().forEach((key, each) -> object.set(key.as(String.class), toNode(each)));
        yield object;
      }
      case Value.Sequence _, Value.Tuple _ -> {
        ArrayNode array = NODES.arrayNode();
        value.asList(Value.class).forEach(element -> array.add(toNode(element)));
        yield array;
      }
      case Value.Int integer -> {
        int bits = integer.value().bitLength();
        if (bits < Integer.SIZE) {
          yield NODES.numberNode(integer.value().intValue());
        }
        yield bits < Long.SIZE
            ? NODES.numberNode(integer.value().longValue())
            : NODES.numberNode(integer.value());
      }
      case Value.Real real -> NODES.numberNode(real.value());
      case Value.Bool bool -> NODES.booleanNode(bool.value());
      case Value.Bytes bytes -> NODES.binaryNode(bytes.toByteArray());
      case Value.Null _ -> NODES.nullNode();
      case Value.Text _, Value.Symbol _ -> NODES.stringNode(value.as(String.class));
    };
  }
}
