package dev.starling.spring.internal.settings;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads {@code starling.tags.*}. Spring's binder would drop characters from a key such as {@code
 * kubernetes.io/zone}, and would take keys that differ in case for the same.
 */
public final class TagSettings {
  public static final String PROPERTY = "starling.tags";

  private static final Pattern NAME =
      Pattern.compile("(?is)starling\\.tags(?:\\.?\\[(.*)\\]|\\.(.*))?");

  private TagSettings() {}

  /** Returns the tags without those whose value is empty. */
  public static Map<String, String> read(ConfigurableEnvironment environment) {
    Map<String, String> tags = new TreeMap<>();
    // From the lowest precedence up, so that a variable finds the key that it overrides.
    var sources = environment.getPropertySources().stream().toList();
    for (int i = sources.size() - 1; i >= 0; i--) {
      if (sources.get(i) instanceof EnumerablePropertySource<?> source) {
        for (String name : source.getPropertyNames()) {
          read(environment, source, name, tags);
        }
      }
    }
    tags.values().removeIf(String::isEmpty);
    return tags;
  }

  private static void read(
      ConfigurableEnvironment environment,
      PropertySource<?> source,
      String name,
      Map<String, String> tags) {
    boolean isVariable = source instanceof SystemEnvironmentPropertySource && !name.contains(".");
    Matcher matcher =
        NAME.matcher(isVariable ? name.toLowerCase(Locale.ROOT).replace('_', '.') : name);
    if (!matcher.matches()) {
      return;
    }
    String text = String.valueOf(source.getProperty(name));
    boolean isMissing =
        AbsentValues.isForDeployment(PROPERTY, environment) && !resolves(text, environment);
    String value = isMissing ? "" : environment.resolveRequiredPlaceholders(text);
    String key = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
    if (key != null && !name.endsWith("[0]")) {
      tags.put(isVariable ? overridden(key, tags) : key, value);
    } else if (!value.isEmpty()) {
      throw new IllegalArgumentException(
          name + ": each tag is a property of its own, such as starling.tags.zone=eu-1");
    }
  }

  private static boolean resolves(String text, ConfigurableEnvironment environment) {
    try {
      environment.resolveRequiredPlaceholders(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The name of a variable has no dashes or small letters, so it matches such a key loosely. */
  private static String overridden(String key, Map<String, String> tags) {
    return tags.containsKey(key)
        ? key
        : tags.keySet().stream()
            .filter(known -> Settings.letters(known).equals(Settings.letters(key)))
            .findFirst()
            .orElse(key);
  }
}
