package dev.starling.app.cli.options;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Converter for secrets. Error messages never contain the value of an option with this converter.
 */
public class Secret implements ITypeConverter<String> {
  /** Far above the size of any secret. Bounds the memory if the user names a wrong file. */
  private static final int MAX_BYTES = 1 << 16;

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
  abstract static class InFile implements ITypeConverter<String> {
    private final Secret secret;

    InFile(Secret secret) {
      this.secret = secret;
    }

    @Override
    public String convert(String file) {
      try (var in = Files.newInputStream(Path.of(file))) {
        ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(MAX_BYTES));
        String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        return secret.convert(withoutLineEnd(text));
      } catch (CharacterCodingException e) {
        throw new TypeConversionException("a file with UTF-8 text");
      } catch (IOException e) {
        throw new TypeConversionException("a file that can be read");
      } catch (TypeConversionException e) {
        throw new TypeConversionException("a file with " + e.getMessage());
      }
    }
  }

  public static final class TextFile extends InFile {
    TextFile() {
      super(new Secret());
    }
  }

  /** A file with tokens of a node, of which a client uses the first. */
  static final class TokenFile extends InFile {
    TokenFile() {
      super(new FirstToken());
    }
  }

  private static final class FirstToken extends Token {
    @Override
    public String convert(String text) {
      return super.convert(text.lines().findFirst().orElse(""));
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
