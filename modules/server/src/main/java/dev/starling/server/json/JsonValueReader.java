package dev.starling.server.json;

import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.value.OverlayLimits;
import dev.starling.server.json.ValueJsonException.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Converts JSON to a {@link Value}. Inverse of {@link JsonValueWriter}, except that atoms become
 * text and tuples become lists. Thread-safe.
 */
public final class JsonValueReader {
  /**
   * Maximum size of the JSON. Larger than the limit for values, since escapes and whitespace take
   * space.
   */
  public static final int MAX_BYTES = 1 << 20;

  static final String BYTES = "$bytes";
  static final String MAP = "$map";

  /** Minimum cost of a value. The budget is twice the maximum size of a value on the wire. */
  private static final int MIN_VALUE_BYTES = 3;

  /** A map written as {@link #MAP} takes three levels of JSON. */
  private static final int LEVELS_OF_A_MAP = 3;

  /** Maximum size of the JSON of a message, which may have 1 MiB on the wire, and its receiver. */
  private static final int MAX_MESSAGE_BYTES = 2 << 20;

  /** Where Jackson's messages name one of its settings, which a client cannot change. */
  private static final Pattern SETTING =
      Pattern.compile(
          ": enable `\\w+Feature.*| \\((not recognized as one since|consider enabling) .*"
              + "|Source: REDACTED \\([^)]*\\); ");

  /** An escape, or two that form a surrogate pair. The group has the digits of a half alone. */
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}"
              + "|u([dD][89a-fA-F]\\p{XDigit}{2})|.)");

  private final OverlayLimits limits;
  private final int maxBytes;
  private final JsonFactory factory;
  private final int maxDepth;

  /**
   * Creates a reader for overlay values.
   *
   * @param limits values that must exceed these limits are rejected before they are built
   */
  public JsonValueReader(OverlayLimits limits) {
    this(limits, MAX_BYTES);
  }

  /** Creates a reader for messages, which may be larger than overlay values. */
  public static JsonValueReader ofMessages() {
    return new JsonValueReader(
        new OverlayLimits(
            CommsConfig.DEFAULT.maxMessageBytes(), OverlayLimits.DEFAULT.maxDepth(), 0),
        MAX_MESSAGE_BYTES);
  }

  private JsonValueReader(OverlayLimits limits, int maxBytes) {
    this.limits = limits;
    this.maxBytes = maxBytes;
    this.maxDepth = LEVELS_OF_A_MAP * limits.maxDepth() + 2;
    // A decimal digit has more than three bits.
    int maxDigits = limits.maxValueBytes() / 3 * 8;
    this.factory =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNumberLength(maxDigits)
                    .maxNameLength(maxBytes)
                    .maxNestingDepth(maxDepth)
                    .build())
            .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
            // Python writes NaN and Infinity without quotes.
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            // Keys are untrusted: do not keep them in a shared symbol table.
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();
  }

  /** Returns the maximum size of the JSON. Larger input is rejected without parsing. */
  public int maxBytes() {
    return maxBytes;
  }

  /**
   * Reads an object, such as an entity, a waypoint or an annotation.
   *
   * @param json in UTF-8
   * @throws ValueJsonException if {@code json} is not an object
   */
  public Value.Dictionary readMap(byte[] json) {
    Value value = read(json);
    if (value instanceof Value.Dictionary map) {
      return map;
    }
    throw new ValueJsonException(
        Kind.NOT_ACCEPTED,
        "an object is accepted, such as {\"label\":\"Alpha\"}; this is " + nameOf(value));
  }

  /**
   * Reads any value.
   *
   * @param json in UTF-8
   * @throws ValueJsonException if {@code json} is not a value
   */
  public Value read(byte[] json) {
    if (json.length > maxBytes) {
      throw new ValueJsonException(
          Kind.TOO_LARGE, "JSON may have at most " + maxBytes + " bytes, this has more");
    }
    String text = decode(json);
    if (text.isBlank()) {
      throw new ValueJsonException(
          Kind.MALFORMED, "there is no JSON; send an object such as {\"label\":\"Alpha\"}");
    }
    return parse(text, null);
  }

  /**
   * @param hidden the first escape of half a surrogate pair, if all such were replaced in the text
   */
  private Value parse(String text, @Nullable MatchResult hidden) {
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
      return new Reading(parser, hidden).document();
    } catch (JacksonException e) {
      // Jackson takes such a half in a key for bad syntax. It must get the answer of any text.
      MatchResult half =
          ESCAPE.matcher(text).results().filter(it -> it.group(1) != null).findFirst().orElse(null);
      if (half != null) {
        return parse(
            ESCAPE.matcher(text).replaceAll(it -> it.group(1) == null ? "$0" : "\\\\ufffd"), half);
      }
      throw new ValueJsonException(
          Kind.MALFORMED,
          "this is not JSON: %s at %s"
              .formatted(
                  SETTING.matcher(e.getOriginalMessage()).replaceAll(""), where(e.getLocation())));
    }
  }

  /** Rejects malformed UTF-8, which would otherwise be replaced silently. */
  private static String decode(byte[] json) {
    ByteBuffer bytes = ByteBuffer.wrap(json);
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      // Some editors start files with a byte order mark.
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw new ValueJsonException(
          Kind.MALFORMED, "JSON must be UTF-8; byte " + bytes.position() + " is not");
    }
  }

  private static String nameOf(Value value) {
    if (value instanceof Value.Sequence) {
      return "an array";
    }
    if (value instanceof Value.Text) {
      return "a string";
    }
    if (value instanceof Value.Int || value instanceof Value.Real) {
      return "a number";
    }
    return value instanceof Value.Bytes
        ? "bytes"
        : value instanceof Value.Null ? "null" : "a boolean";
  }

  private static String where(TokenStreamLocation location) {
    return "line %s, column %s".formatted(location.getLineNr(), location.getColumnNr());
  }

  /** Parses one document. */
  private final class Reading {
    private final JsonParser parser;
    private final @Nullable MatchResult hidden;
    private long budgetBytes = 2L * limits.maxValueBytes();

    Reading(JsonParser parser, @Nullable MatchResult hidden) {
      this.parser = parser;
      this.hidden = hidden;
    }

    Value document() {
      try {
        Value value = value(parser.nextToken());
        if (parser.nextToken() != null) {
          throw fault(Kind.MALFORMED, "this is not JSON: something follows the value");
        }
        return value;
      } catch (StreamConstraintsException e) {
        throw tooLarge();
      }
    }

    private ValueJsonException tooLarge() {
      return fault(
          Kind.TOO_LARGE,
          "a value has at most %s bytes on the wire and is nested at most %s deep; this goes beyond"
              .formatted(limits.maxValueBytes(), limits.maxDepth()));
    }

    /**
     * Rejects a value as soon as it must exceed the limits, since large maps are expensive to
     * build.
     */
    private void reserve(long bytes) {
      budgetBytes -= bytes;
      if (budgetBytes < 0) {
        throw tooLarge();
      }
    }

    private Value value(JsonToken token) {
      reserve(MIN_VALUE_BYTES);
      return switch (token) {
        case START_OBJECT -> object();
        case START_ARRAY -> array();
        case VALUE_STRING -> Value.of(text(parser.getString()));
        case VALUE_NUMBER_INT -> new Value.Int(parser.getBigIntegerValue());
        case VALUE_NUMBER_FLOAT -> real();
        case VALUE_TRUE -> Value.TRUE;
        case VALUE_FALSE -> Value.FALSE;
        case VALUE_NULL -> Value.NULL;
        default -> throw new AssertionError("JSON has no " + token);
      };
    }

    private Value real() {
      double value = parser.getDoubleValue();
      if (!Double.isFinite(value) && !parser.isNaN()) {
        throw fault(
            Kind.NOT_ACCEPTED, "a number with a fraction or an exponent is at most 1.8e308");
      }
      return Value.of(value);
    }

    private Value array() {
      List<Value> elements = new ArrayList<>();
      for (JsonToken next = parser.nextToken();
          next != JsonToken.END_ARRAY;
          next = parser.nextToken()) {
        elements.add(value(next));
      }
      return new Value.Sequence(elements);
    }

    private Value object() {
      // Keyed by strings, which are comparable: hash collisions chosen by an attacker stay cheap.
      Map<String, Value> entries = new LinkedHashMap<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String name = text(parser.currentName());
        if (entries.containsKey(name)) {
          throw fault(
              Kind.NOT_ACCEPTED, "the key \"" + name + "\" is given twice; once is accepted");
        }
        entries.put(name, value(parser.nextToken()));
      }
      if (entries.size() == 1) {
        Value bytes = entries.get(BYTES);
        if (bytes != null) {
          return bytes(bytes);
        }
        Value map = entries.get(MAP);
        if (map != null) {
          return map(map);
        }
      }
      return Value.map(entries);
    }

    private Value bytes(Value content) {
      if (content instanceof Value.Text base64) {
        try {
          return new Value.Bytes(Base64.getDecoder().decode(base64.value()));
        } catch (IllegalArgumentException e) {
          // Rejected below, like any other content.
        }
      }
      throw fault(Kind.NOT_ACCEPTED, "{\"$bytes\": …} holds bytes as base64 (RFC 4648, section 4)");
    }

    private Value map(Value content) {
      if (!(content instanceof Value.Sequence pairs)) {
        throw fault(Kind.NOT_ACCEPTED, "{\"$map\": …} holds an array of pairs [key, value]");
      }
      List<Value> keys = new ArrayList<>();
      List<Value> values = new ArrayList<>();
      for (Value element : pairs.elements()) {
        if (element instanceof Value.Sequence pair && pair.elements().size() == 2) {
          keys.add(pair.elements().get(0));
          values.add(pair.elements().get(1));
        } else {
          throw noPairs();
        }
      }
      try {
        return Value.map(keys, values);
      } catch (IllegalArgumentException e) {
        throw noPairs();
      }
    }

    private ValueJsonException noPairs() {
      return fault(Kind.NOT_ACCEPTED, "{\"$map\": …} holds pairs [key, value], each key once");
    }

    /** Rejects unpaired surrogates, which JSON escapes can express but UTF-8 cannot. */
    private String text(String text) {
      reserve(text.length());
      if (hidden != null && parser.currentLocation().getCharOffset() >= hidden.end()) {
        throw halfOfAPair(Integer.parseInt(hidden.group(1), 16));
      }
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        if (Character.isSurrogate(c)) {
          if (Character.isLowSurrogate(c)
              || i + 1 == text.length()
              || !Character.isLowSurrogate(text.charAt(i + 1))) {
            throw halfOfAPair(c);
          }
          i++;
        }
      }
      return text;
    }

    private ValueJsonException halfOfAPair(int half) {
      return fault(
          Kind.NOT_ACCEPTED,
          "text is Unicode; \\u%04x is half of a surrogate pair".formatted(half));
    }

    private ValueJsonException fault(Kind kind, String what) {
      return new ValueJsonException(kind, what + ", at " + where(parser.currentTokenLocation()));
    }
  }
}
