package dev.starling.server.json;

import dev.starling.core.api.Value;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Converts responses and events to JSON: records, maps, lists, {@link Value}s, text, numbers and
 * null. Fields keep their order, and one with an empty {@link Optional} or {@link OptionalLong} is
 * left out.
 */
public final class Json {
  private static final ClassValue<RecordComponent[]> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
          RecordComponent[] components = type.getRecordComponents();
          for (RecordComponent component : components) {
            // The records of this module are not public.
            component.getAccessor().setAccessible(true);
          }
          return components;
        }
      };

  private Json() {}

  /**
   * Returns the JSON in one line.
   *
   * @throws IllegalArgumentException if no JSON is defined for a class
   */
  public static String text(@Nullable Object value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JsonValueWriter.generator(text)) {
      write(value, out);
    }
    return text.toString();
  }

  private static void write(@Nullable Object value, JsonGenerator out) {
    if (value == null) {
      out.writeNull();
    } else if (value instanceof String text) {
      out.writeString(text);
    } else if (value instanceof Value shared) {
      JsonValueWriter.write(shared, out);
    } else if (value instanceof Boolean bool) {
      out.writeBoolean(bool);
    } else if (value instanceof Double real) {
      out.writeNumber(real);
    } else if (value instanceof Long || value instanceof Integer) {
      out.writeNumber(((Number) value).longValue());
    } else if (value instanceof Map<?, ?> map) {
      out.writeStartObject();
      map.forEach((name, field) -> writeField(String.valueOf(name), field, out));
      out.writeEndObject();
    } else if (value instanceof Iterable<?> list) {
      out.writeStartArray();
      list.forEach(element -> write(element, out));
      out.writeEndArray();
    } else if (value instanceof Record fields) {
      out.writeStartObject();
      for (RecordComponent component : COMPONENTS.get(fields.getClass())) {
        writeField(component.getName(), read(component.getAccessor(), fields), out);
      }
      out.writeEndObject();
    } else {
      throw new IllegalArgumentException("no JSON is defined for " + value.getClass());
    }
  }

  private static void writeField(String name, @Nullable Object value, JsonGenerator out) {
    if (value instanceof OptionalLong optional) {
      optional.ifPresent(number -> out.writeNumberProperty(name, number));
    } else if (value instanceof Optional<?> optional) {
      optional.ifPresent(present -> writeField(name, present, out));
    } else {
      out.writeName(name);
      write(value, out);
    }
  }

  private static @Nullable Object read(Method accessor, Record fields) {
    try {
      return accessor.invoke(fields);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("a field of " + fields.getClass() + " is unreadable", e);
    }
  }
}
