package dev.starling.app.cli.options;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a TCP port, 1 to 65535. */
public final class PortNumber implements ITypeConverter<Integer> {
  static final int MAX = 65_535;

  @Override
  public Integer convert(String text) {
    if (text.matches("\\d{1,5}")) {
      int port = Integer.parseInt(text);
      if (port >= 1 && port <= MAX) {
        return port;
      }
    }
    throw new TypeConversionException("a port, 1 to " + MAX);
  }
}
