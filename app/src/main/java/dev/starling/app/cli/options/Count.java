package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a whole number of at least 1. */
public final class Count implements ITypeConverter<Integer> {
  @Override
  public Integer convert(String text) {
    return TypedValues.whole(text, 1, 999_999_999)
        .orElseThrow(() -> new TypeConversionException("a whole number, 1 or more"));
  }
}
