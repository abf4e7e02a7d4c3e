package dev.starling.spring.internal.settings;

import dev.starling.erldist.input.TypedValues;
import dev.starling.spring.SwarmProperties;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.discovery.DiscoveryProvider;
import dev.starling.swarm.internal.host.Providers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The strategies and their options. Spring does not relax the keys of a map, so this class asks for
 * each option that a strategy declares.
 */
public final class DiscoverySettings {
  private final Map<String, Set<String>> optionsByStrategy = new TreeMap<>();
  private final Map<String, String> values = new TreeMap<>();
  private final List<String> strategies;

  public DiscoverySettings(SwarmProperties.Discovery properties, Environment environment) {
    for (DiscoveryProvider provider : Providers.all()) {
      optionsByStrategy.put(provider.name(), provider.options());
    }
    for (String option : options()) {
      read(property(option), environment).ifPresent(value -> values.put(option, value));
    }
    strategies =
        TypedValues.list(String.join(",", properties.strategies())).stream()
            .filter(name -> !name.equalsIgnoreCase("none"))
            .map(this::strategyNamed)
            .toList();
  }

  public static ConfigurationPropertyName property(String option) {
    return ConfigurationPropertyName.adapt("starling.discovery.options." + option, '.');
  }

  /** Returns the options of all strategies that the application could use. */
  public List<String> options() {
    return optionsByStrategy.values().stream().flatMap(Set::stream).distinct().sorted().toList();
  }

  /** Returns the options that have a value, although no chosen strategy reads them. */
  public List<String> unusedOptions() {
    return values.keySet().stream()
        .filter(option -> strategiesWith(option).stream().noneMatch(strategies::contains))
        .toList();
  }

  public List<String> strategiesWith(String option) {
    return optionsByStrategy.entrySet().stream()
        .filter(strategy -> strategy.getValue().contains(option))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the options that have a value, as the command line would give them. */
  public Map<String, String> values() {
    return Map.copyOf(values);
  }

  public boolean isOff() {
    return strategies.isEmpty();
  }

  boolean uses(String strategy) {
    return strategies.contains(strategy);
  }

  public void applyTo(SwarmBuilder builder) {
    strategies.forEach(strategy -> builder.discovery(strategy, values()));
  }

  /** Leaves an unknown name to the builder, whose error lists the known ones. */
  private String strategyNamed(String name) {
    return optionsByStrategy.keySet().stream()
        .filter(known -> Settings.letters(known).equals(Settings.letters(name)))
        .findFirst()
        .orElse(name);
  }

  /** Takes a text or a list from the first source that has one of them. */
  private static Optional<String> read(ConfigurationPropertyName name, Environment environment) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      Binder binder =
          new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
      BindResult<String> value = binder.bind(name, Bindable.of(String.class));
      if (!value.isBound()) {
        value = binder.bind(name, Bindable.listOf(String.class)).map(all -> String.join(",", all));
      }
      if (value.isBound()) {
        return Optional.of(value.get());
      }
    }
    return Optional.empty();
  }
}
