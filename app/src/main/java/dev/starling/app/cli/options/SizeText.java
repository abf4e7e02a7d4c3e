package dev.starling.app.cli.options;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses memory sizes in the form of JVM options: a whole number followed by k, m or g. */
public final class SizeText implements ITypeConverter<Long> {
  private static final Pattern FORM = Pattern.compile("(\\d{1,9})([kmg])");

  @Override
  public Long convert(String text) {
    Matcher form = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!form.matches()) {
      throw new TypeConversionException("a whole number with its unit k, m or g, such as 64m");
    }
    long amount = Long.parseLong(form.group(1));
    return switch (form.group(2)) {
      case "k" -> amount << 10;
      case "m" -> amount << 20;
      default -> amount << 30;
    };
  }
}
