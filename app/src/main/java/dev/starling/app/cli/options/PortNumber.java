package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a TCP port, 1 to 65535. */
public final class PortNumber implements ITypeConverter<Integer> {
  static final int MAX = 65_535;

  @Override
  public Integer convert(String text) {
    return TypedValues.whole(text, 1, MAX)
        .orElseThrow(() -> new TypeConversionException("a port, 1 to " + MAX));
  }
}
