package dev.starling.discovery.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a JSON document as a stream. Values that the caller does not read are skipped, and values
 * of an unexpected type are treated as absent, because servers add fields in new releases.
 */
public final class JsonReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(100).maxStringLength(1 << 20).build())
          .build();

  private final JsonParser parser;

  private JsonReader(JsonParser parser) {
    this.parser = parser;
  }

  /**
   * Reads a document that must be an object.
   *
   * @param field called for each field; may read its value from the reader or ignore it
   * @throws IOException if the document is not a JSON object or cannot be read
   */
  public static void readObject(InputStream in, FieldReader field) throws IOException {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), in)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("the answer is not a JSON object");
      }
      JsonReader reader = new JsonReader(parser);
      reader.object(name -> field.read(reader, name));
    } catch (JacksonIOException e) {
      throw e.getCause();
    } catch (JacksonException e) {
      throw new IOException("the answer is not JSON: " + e.getOriginalMessage(), e);
    }
  }

  /** Reads a field of the outermost object. */
  public interface FieldReader {
    void read(JsonReader reader, String name);
  }

  /** Calls {@code field} with the name of each field of an object; the reader is at its value. */
  public void object(Consumer<String> field) {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      return;
    }
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      parser.nextToken();
      field.accept(name);
      // Has no effect if the value was read.
      parser.skipChildren();
    }
  }

  /** Calls {@code element} for each element of an array; the reader is at that element. */
  public void array(Runnable element) {
    if (parser.currentToken() != JsonToken.START_ARRAY) {
      return;
    }
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      element.run();
      parser.skipChildren();
    }
  }

  /** Returns a string, or null if the value has another type. */
  public @Nullable String text() {
    return parser.currentToken() == JsonToken.VALUE_STRING ? parser.getString() : null;
  }

  /** Returns the strings in an array. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>();
    array(() -> {
      String text = text();
      if (text != null) {
        texts.add(text);
      }
    });
    return texts;
  }

  /** Returns an integer of 32 bits, or {@code absent} if the value is anything else. */
  public int integer(int absent) {
    return parser.currentToken() == JsonToken.VALUE_NUMBER_INT
            && parser.getNumberType() == JsonParser.NumberType.INT
        ? parser.getIntValue()
        : absent;
  }

  /** Returns whether the value is an integer of any size other than 0. */
  public boolean isNonZero() {
    return parser.currentToken() == JsonToken.VALUE_NUMBER_INT && integer(1) != 0;
  }

  /** Returns a boolean, or {@code absent} if the value has another type. */
  public boolean bool(boolean absent) {
    return switch (parser.currentToken()) {
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> absent;
    };
  }
}
