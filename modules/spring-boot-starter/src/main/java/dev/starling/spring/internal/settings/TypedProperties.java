package dev.starling.spring.internal.settings;

import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.input.TypedValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/**
 * Accepts the forms of the command line, such as {@code 1h30m} and {@code 64Mi}, where Spring
 * refuses a value, and warns of values with parts that were hardly meant. Concerns only properties
 * under {@code starling}.
 */
public final class TypedProperties extends AbstractBindHandler {
  private final Consumer<String> warnings;

  public TypedProperties(BindHandler parent, Consumer<String> warnings) {
    super(parent);
    this.warnings = warnings;
  }

  @Override
  public @Nullable Object onFailure(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
      throws Exception {
    Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(target.getType().toClass());
    Optional<?> value = text(name, context).flatMap(text -> parse(type, text));
    return value.isPresent() ? value.get() : super.onFailure(name, target, context, error);
  }

  @Override
  public @Nullable Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    text(name, context).flatMap(text -> warning(name.toString(), text, result)).ifPresent(warnings);
    return super.onSuccess(name, target, context, result);
  }

  static Optional<String> text(ConfigurationPropertyName name, BindContext context) {
    ConfigurationProperty property = context.getConfigurationProperty();
    if (property == null
        || !property.getName().equals(name)
        || !name.toString().startsWith("starling.")) {
      return Optional.empty();
    }
    // The binder resolves placeholders.
    return Optional.of(
        property.getValue() instanceof CharSequence
            ? String.valueOf(context.getBinder().bind(name, Bindable.of(String.class)).orElse(""))
            : String.valueOf(property.getValue()));
  }

  private static Optional<?> parse(Class<?> type, String text) {
    if (type == Duration.class) {
      return TypedValues.duration(text);
    } else if (type == DataSize.class) {
      return TypedValues.size(text).map(DataSize::ofBytes);
    } else if (type == Integer.class) {
      return TypedValues.whole(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    } else if (type == Boolean.class) {
      return TypedValues.flag(text);
    } else if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .filter(constant -> TypedValues.isName(((Enum<?>) constant).name(), text))
          .findFirst();
    }
    return Optional.empty();
  }

  private static Optional<String> warning(String name, String text, Object value) {
    if (value instanceof Duration && text.strip().matches("[1-9]\\d?")) {
      return Optional.of(name + " has no unit, so it is " + text.strip() + " milliseconds");
    }
    if ((value instanceof String || value instanceof Path) && Placeholders.areIn(text)) {
      // Without the placeholder, since a real secret can look like one.
      return Optional.of(
          Doubts.warning(name + ": the value", "has a variable that was not expanded")
              + ". Define the property or variable that its placeholder names");
    }
    // A strategy parses its other options itself.
    boolean isFree = !name.startsWith("starling.discovery.") || name.contains("secret");
    Optional<String> doubt =
        value instanceof Path
            ? Doubts.aboutPath(text)
            : value instanceof String && isFree ? Doubts.about(text) : Optional.empty();
    return doubt.map(each -> Doubts.warning(name + ": the value", each));
  }
}
