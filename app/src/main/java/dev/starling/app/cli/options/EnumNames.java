package dev.starling.app.cli.options;

import dev.starling.erldist.input.TypedValues;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the constants of an enum, in upper or lower case. */
public abstract class EnumNames<E extends Enum<E>> implements ITypeConverter<E> {
  private final E[] constants;

  public EnumNames(Class<E> type) {
    this.constants = type.getEnumConstants();
  }

  @Override
  public E convert(String text) {
    for (E constant : constants) {
      if (TypedValues.isName(constant.name(), text)) {
        return constant;
      }
    }
    throw new TypeConversionException(allNames());
  }

  private String allNames() {
    return Arrays.stream(constants).map(EnumNames::lowerCase).collect(Collectors.joining(", "));
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
