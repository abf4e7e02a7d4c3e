package dev.starling.app.cli.options;

import dev.starling.core.api.OverlayLimits;
import dev.starling.erldist.input.Encodings;
import dev.starling.erldist.internal.Causes;
import dev.starling.server.json.JsonValueReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** A value given as JSON. It is validated before the request is sent. */
public final class JsonArgument {
  private static final String STANDARD_INPUT = "-";
  private static final JsonValueReader READER = new JsonValueReader(OverlayLimits.DEFAULT);
  private static final JsonValueReader MESSAGES = JsonValueReader.ofMessages();

  @Parameters(
      paramLabel = "JSON",
      description = "An object, such as {\"label\":\"Alpha\"}; - reads it from standard input.")
  private String text = "";

  /**
   * Reads the argument and returns it unchanged.
   *
   * @throws IllegalArgumentException if a node would not accept it as an object
   */
  public byte[] read() {
    return read(text, READER, READER::readMap);
  }

  /**
   * Reads the body of a message, from standard input if {@code text} is {@code -}, and returns it
   * unchanged.
   *
   * @throws IllegalArgumentException if a node would not accept it
   */
  public static byte[] readAny(String text) {
    return read(text, MESSAGES, MESSAGES::read);
  }

  private static byte[] read(String text, JsonValueReader reader, Consumer<byte[]> check) {
    byte[] json;
    if (text.equals(STANDARD_INPUT)) {
      try {
        json = Encodings.toUtf8(System.in).readNBytes(reader.maxBytes() + 1);
      } catch (IOException e) {
        throw new IllegalArgumentException("standard input: " + Causes.describe(e), e);
      }
    } else {
      json = text.getBytes(StandardCharsets.UTF_8);
    }
    try {
      check.accept(json);
      return json;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("JSON: " + e.getMessage(), e);
    }
  }

  /** Validates the id of an entity, waypoint or annotation. */
  public static final class Id implements ITypeConverter<String> {
    @Override
    public String convert(String id) {
      try {
        OverlayLimits.checkId(id);
        return id;
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
