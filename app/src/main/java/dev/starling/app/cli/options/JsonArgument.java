package dev.starling.app.cli.options;

import dev.starling.core.value.OverlayLimits;
import dev.starling.erldist.input.ShellWord;
import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.internal.Causes;
import dev.starling.server.json.JsonValueReader;
import dev.starling.server.json.ValueJsonException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.StringNode;

/** A value given as JSON. It is validated before the request is sent. */
public final class JsonArgument {
  /** The help for an argument that {@link #readAny} reads. */
  public static final String ANY_VALUE =
      "Any JSON value, such as '\"hello\"' for text, 5 or '{\"cents\":5}'; - reads it from standard input.";

  private static final String AN_OBJECT = "'{\"label\":\"Alpha\"}'";
  private static final int MAX_QUOTED_CHARACTERS = 200;
  private static final String STANDARD_INPUT = "-";
  private static final JsonValueReader READER = new JsonValueReader(OverlayLimits.DEFAULT);
  private static final JsonValueReader MESSAGES = JsonValueReader.ofMessages();

  @Parameters(
      paramLabel = "JSON",
      description = "An object, such as " + AN_OBJECT + "; - reads it from standard input.")
  private String text = "";

  /**
   * Reads the argument and returns it unchanged.
   *
   * @throws IllegalArgumentException if a node would not accept it as an object
   */
  public byte[] read() {
    return read(text, READER, READER::readMap, string -> "{\"label\":" + string + "}");
  }

  /**
   * Reads the body of a message, from standard input if {@code text} is {@code -}, and returns it
   * unchanged.
   *
   * @throws IllegalArgumentException if a node would not accept it
   */
  public static byte[] readAny(String text) {
    return read(text, MESSAGES, MESSAGES::read, string -> string);
  }

  private static byte[] read(
      String text,
      JsonValueReader reader,
      Consumer<byte[]> check,
      UnaryOperator<String> holdingString) {
    byte[] json;
    if (text.equals(STANDARD_INPUT)) {
      try {
        json = TextFile.toUtf8(System.in).readNBytes(reader.maxBytes() + 1);
      } catch (CharacterCodingException e) {
        throw new IllegalArgumentException("standard input " + TextFile.NOT_TEXT, e);
      } catch (IOException e) {
        throw new IllegalArgumentException("standard input: " + Causes.describe(e), e);
      }
      if (IntStream.range(0, json.length).anyMatch(i -> json[i] == 0)) {
        throw new IllegalArgumentException("standard input " + TextFile.NOT_TEXT);
      }
    } else {
      json = text.getBytes(StandardCharsets.UTF_8);
    }
    try {
      check.accept(json);
      return json;
    } catch (IllegalArgumentException e) {
      String why = String.valueOf(e.getMessage());
      boolean isMalformed =
          e instanceof ValueJsonException bad && bad.kind() == ValueJsonException.Kind.MALFORMED;
      throw new IllegalArgumentException(
          "JSON: " + (isMalformed ? advice(text, why, holdingString) : why), e);
    }
  }

  /** Says how to write what was probably meant. The parser's reason helps only with broken JSON. */
  private static String advice(String text, String why, UnaryOperator<String> holdingString) {
    if (text.equals(STANDARD_INPUT)) {
      return why + "; text needs double quotes, as in " + holdingString.apply("\"hello\"");
    }
    if (text.matches("(?s)\\s*[{\\[\"].*")) {
      return why
          + "; keys and text need double quotes, and a shell needs single ones around it all: "
          + AN_OBJECT;
    }
    String shown = text.length() > MAX_QUOTED_CHARACTERS ? "your text" : text;
    String json = holdingString.apply(StringNode.valueOf(shown).toString());
    return "this is not JSON; to pass it as text, write " + ShellWord.of(json);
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
