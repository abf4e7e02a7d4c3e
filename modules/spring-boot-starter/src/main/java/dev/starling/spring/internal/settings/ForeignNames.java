package dev.starling.spring.internal.settings;

import static dev.starling.spring.internal.settings.Settings.letters;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The names under {@code starling} that are meant for another reader than the starter. */
public final class ForeignNames {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)");

  /** Matches {@code NAME=value} of what Kubernetes sets for each service in the namespace. */
  private static final Pattern OF_SERVICE =
      Pattern.compile(
          "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

  /** The commands that call a node read these, and {@code starling lock} sets the last. */
  private static final List<String> OF_COMMANDS =
      List.of(
          "STARLING_URL",
          "STARLING_TOKEN",
          "STARLING_TOKEN_FILE",
          "STARLING_CACERT",
          "STARLING_LOCK_TOKEN");

  private final Set<String> variables = new HashSet<>();
  private final Set<String> inPlaceholders = new HashSet<>();

  public ForeignNames(Environment environment) {
    for (var each : ConfigurationPropertySources.get(environment)) {
      if (each.getUnderlyingSource() instanceof EnumerablePropertySource<?> listed) {
        for (String name : listed.getPropertyNames()) {
          add(listed, name, String.valueOf(listed.getProperty(name)));
        }
      }
    }
  }

  private void add(PropertySource<?> source, String name, String value) {
    if (source instanceof SystemEnvironmentPropertySource
        && (OF_COMMANDS.contains(name) || OF_SERVICE.matcher(name + "=" + value).matches())) {
      variables.add(letters(name));
    }
    PLACEHOLDER
        .matcher(value)
        .results()
        .map(placeholder -> letters(placeholder.group(1)))
        // In starling.data-dir=${STARLING_DATA_DIR}, nothing reads either name.
        .filter(other -> !other.equals(letters(name)))
        .forEach(inPlaceholders::add);
  }

  /** Returns whether a property or an environment variable has another reader. */
  public boolean includes(Object name, boolean isVariable) {
    return inPlaceholders.contains(letters(name))
        || (isVariable && variables.contains(letters(name)));
  }
}
