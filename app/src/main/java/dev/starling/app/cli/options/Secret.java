package dev.starling.app.cli.options;

import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.input.TokenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Converter for secrets. Error messages never contain the value of an option with this converter.
 */
public class Secret implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    if (text.isEmpty()) {
      throw new TypeConversionException("a value that is not empty; or leave the option out");
    }
    return text;
  }

  /** Returns whether the value of an option is secret. */
  public static boolean is(ArgSpec option) {
    return option.converters().length > 0 && option.converters()[0] instanceof Secret;
  }

  /** Converter for tokens of the HTTP interface, which must be valid in a header. */
  public static class Token extends Secret {
    @Override
    public String convert(String text) {
      if (!text.matches("[\\x21-\\x7e]+")) {
        throw new TypeConversionException("visible ASCII characters without blanks");
      }
      return text;
    }
  }

  /**
   * Converter for files that contain a secret, as orchestrators mount them. Ignores line breaks at
   * the end.
   */
  public static final class InFile implements ITypeConverter<String> {
    @Override
    public String convert(String file) {
      try {
        String text =
            withoutLineEnd(decode(file, TextFile.bytes(Path.of(file), TextFile.MAX_SECRET_BYTES)));
        if (text.isEmpty()) {
          throw new IOException(file + " is empty");
        }
        return text;
      } catch (IOException e) {
        throw new TypeConversionException("a file with the secret, but " + e.getMessage());
      }
    }

    /**
     * Valid UTF-8 is the secret as it is, even with a byte order mark: running nodes have read the
     * same file that way, and would not hear this one otherwise.
     */
    private static String decode(String file, byte[] content) throws IOException {
      try {
        return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      } catch (CharacterCodingException e) {
        return TextFile.of(file, content).text();
      }
    }
  }

  /** A file with tokens of a node, of which a client uses the first. */
  static final class FirstToken implements ITypeConverter<String> {
    @Override
    public String convert(String file) {
      try {
        return TokenFile.read(Path.of(file)).tokens().get(0);
      } catch (IOException e) {
        throw new TypeConversionException("a file with a token, but " + e.getMessage());
      }
    }
  }

  public static String withoutLineEnd(String value) {
    int end = value.length();
    while (end > 0 && (value.charAt(end - 1) == '\n' || value.charAt(end - 1) == '\r')) {
      end--;
    }
    return value.substring(0, end);
  }
}
