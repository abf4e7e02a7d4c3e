package dev.starling.spring.internal.settings;

import java.util.List;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps a node from running unprotected because the variable for a guard is empty. A value that a
 * file leaves empty is no such mistake: that is how a profile takes back a property.
 */
public final class EmptyGuards {
  /** The properties of each guard. Any of them sets it, or fails for lack of the others. */
  private static final List<List<String>> GUARDS =
      List.of(
          List.of("tls.bundle", "tls.cert", "tls.key", "tls.ca", "tls.mode"),
          List.of("rights-file"),
          List.of("http.token", "http.token-file"),
          List.of("http.read-token", "http.read-token-file", "http.token", "http.token-file"),
          List.of("http.tls-cert", "http.tls-key"),
          List.of("discovery.options.gossip-secret"));

  private EmptyGuards() {}

  /** Throws an {@link IllegalArgumentException} if a guard has only empty variables. */
  public static void refuse(Environment environment) {
    boolean servesHttp = isSet("http.address", environment);
    for (List<String> guard : GUARDS) {
      if ((servesHttp || !guard.get(0).startsWith("http."))
          && guard.stream().noneMatch(name -> isSet(name, environment))) {
        for (String name : guard) {
          if (isFromVariable(name, environment)) {
            throw new IllegalArgumentException(
                "starling.%s comes from an empty variable; give that a value, or remove the setting to run without it"
                    .formatted(name));
          }
        }
      }
    }
  }

  private static boolean isSet(String name, Environment environment) {
    return Settings.isSet(
        Binder.get(environment).bind("starling." + name, String.class).orElse(""));
  }

  /** Asks the source that decides. A value that is written but ends up empty has a placeholder. */
  private static boolean isFromVariable(String name, Environment environment) {
    ConfigurationPropertyName whole = ConfigurationPropertyName.of("starling." + name);
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      ConfigurationProperty property = source.getConfigurationProperty(whole);
      if (property != null) {
        return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
            || Settings.isSet(property.getValue());
      }
    }
    return false;
  }
}
