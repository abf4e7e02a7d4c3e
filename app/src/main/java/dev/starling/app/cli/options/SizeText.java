package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses memory sizes, such as {@code 64m}. */
public final class SizeText implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    return TypedValues.size(text).orElseThrow(() -> new TypeConversionException(TypedValues.SIZES));
  }
}
