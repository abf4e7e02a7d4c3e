package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converter for values such as addresses, to which quotes, blanks and comments cannot belong. */
public final class Word implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    String word = TypedValues.word(text);
    if (word.isEmpty()) {
      throw new TypeConversionException("a value that is not empty; or leave the option out");
    }
    return word;
  }
}
