package dev.starling.spring;

import static dev.starling.spring.internal.settings.Settings.letters;

import dev.starling.spring.internal.caches.CacheSettings;
import dev.starling.spring.internal.health.NodeHealth;
import dev.starling.spring.internal.settings.DiscoverySettings;
import dev.starling.spring.internal.settings.ForeignNames;
import dev.starling.spring.internal.settings.TagSettings;
import dev.starling.spring.internal.settings.TestIsolation;
import dev.starling.swarm.Swarm;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/** Finds properties under {@code starling} that nothing reads, or that have no effect. */
final class PropertyCheck {
  private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("starling");
  private static final List<Class<?>> RECORDS =
      List.of(
          SwarmProperties.class,
          NodeProperties.class,
          TlsProperties.class,
          HttpProperties.class,
          WorkProperties.class,
          CacheProperties.class);

  /** For a property, those of which one must be set, too. */
  private static final Map<String, List<String>> NEEDS =
      Map.of(
          "starling.lease",
          List.of("starling.voters", "starling.leases", "starling.quorum-size"),
          "starling.lease-name",
          List.of("starling.leases"),
          "starling.cache.group",
          List.of(CacheSettings.SWITCH),
          CacheSettings.EXEMPT,
          List.of(CacheSettings.SWITCH),
          "starling.fsync",
          List.of("starling.data-directory"));

  /** For a property, the one that is used in its place. */
  private static final Map<String, String> YIELDS_TO =
      Map.of(
          "starling.cookie-file", "starling.cookie",
          "starling.quorum-size", "starling.voters",
          "starling.http.token-file", "starling.http.token",
          "starling.http.read-token-file", "starling.http.read-token");

  /** The options of {@code starling node} that are not the name of a property. */
  static final Set<String> NODE_OPTIONS =
      Set.of(
          "authenticated-gossip",
          "broadcast-only",
          "data-dir",
          "gossip-port",
          "gossip-secret",
          "gossip-secret-file",
          "hosts",
          "http",
          "inbox",
          "log-format",
          "log-level",
          "multicast-addr",
          "multicast-if",
          "multicast-ttl",
          "node-basename",
          "poll-interval",
          "preset",
          "query",
          "raw-topology",
          "resolver",
          "strategy",
          "tag",
          "tag-filter",
          "tailscale-cli",
          "trace",
          "use-dns-names");

  private static final String ADDRESS = "starling.http.address";

  private final Environment environment;
  private final DiscoverySettings discovery;

  /** For each property, whether it is a map, whose keys are free. */
  private final Map<ConfigurationPropertyName, Boolean> known = new TreeMap<>();

  PropertyCheck(Environment environment, DiscoverySettings discovery) {
    this.environment = environment;
    this.discovery = discovery;
    for (Class<?> type : RECORDS) {
      add(type.getAnnotation(ConfigurationProperties.class).value(), type);
    }
    known.remove(ConfigurationPropertyName.of("starling.discovery.options"));
    discovery.options().forEach(option -> known.put(DiscoverySettings.property(option), false));
    known.put(ConfigurationPropertyName.of(TagSettings.PROPERTY), true);
    known.put(ConfigurationPropertyName.of(TestIsolation.PROPERTY), false);
    known.put(ConfigurationPropertyName.of(NodeHealth.NEEDS_MAJORITY), false);
  }

  /** Returns the names of all properties. */
  Set<String> names() {
    return known.keySet().stream().map(Object::toString).collect(Collectors.toSet());
  }

  private void add(String prefix, Class<?> type) {
    for (RecordComponent component : type.getRecordComponents()) {
      String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
      if (component.getType().isRecord()) {
        add(name, component.getType());
      } else {
        known.put(ConfigurationPropertyName.of(name), component.getType() == Map.class);
      }
    }
  }

  /** Fails for unknown properties, since the application would run without what they ask for. */
  void refuseUnknown() {
    Set<String> unknown = unknown();
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          String.join(" ", unknown)
              + " Correct or remove each of these properties or environment variables, and give"
              + " those of your own another prefix");
    }
  }

  /** Returns a sentence for each unknown property. None contains a value, which may be a secret. */
  Set<String> unknown() {
    ForeignNames foreign = new ForeignNames(environment);
    Set<String> sentences = new TreeSet<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        boolean isVariable =
            source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
        names.stream()
            .filter(name -> ROOT.isAncestorOf(name) && !isKnown(name, isVariable))
            .filter(name -> !foreign.includes(name, isVariable))
            .filter(name -> !isVariable || isMeantForNode(name))
            // Spring drops a part without Latin letters or digits, except from the text.
            .filter(name -> !name.toString().startsWith(TagSettings.PROPERTY + "."))
            .forEach(
                name -> sentences.add(name + " is not known; did you mean " + nearest(name) + "?"));
      }
    }
    return sentences;
  }

  /** In the name of an environment variable, an underscore stands for a dot or a dash. */
  private boolean isKnown(ConfigurationPropertyName name, boolean isVariable) {
    int size = name.getNumberOfElements();
    ConfigurationPropertyName whole = name.isNumericIndex(size - 1) ? name.chop(size - 1) : name;
    return known.entrySet().stream()
        .anyMatch(each ->
            each.getKey().equals(whole)
                || (each.getValue() && each.getKey().isAncestorOf(name))
                || (isVariable && letters(each.getKey()).equals(letters(whole))));
  }

  /**
   * All programs of a machine share its variables, and images set such as {@code STARLING_VERSION}.
   * So one counts only if it is an option of {@code starling node}, or near a property.
   */
  private boolean isMeantForNode(ConfigurationPropertyName variable) {
    String typed = letters(variable.subName(1));
    return NODE_OPTIONS.stream().anyMatch(option -> letters(option).equals(typed))
        || known.keySet().stream().anyMatch(property -> isNear(variable, property));
  }

  /** The same first word, as in STARLING_TLS_FILE; an abbreviation; or a slip. */
  private static boolean isNear(
      ConfigurationPropertyName variable, ConfigurationPropertyName property) {
    String typed = letters(variable.subName(1));
    String meant = letters(property.subName(1));
    String firstWord = property.getElement(1, Form.DASHED).replaceFirst("-.*", "");
    // Two letters tell "home" from "name", and "release" from "lease".
    int slips = meant.regionMatches(0, typed, 0, 1) ? Math.max(2, meant.length() / 4) : 1;
    return (variable.getNumberOfElements() > 2
            && variable.getElement(1, Form.UNIFORM).equals(firstWord))
        || meant.startsWith(typed)
        || distance(typed, meant) <= slips;
  }

  /** Returns a warning for each property that has no effect with the others. */
  Set<String> ineffective() {
    Set<String> warnings = new TreeSet<>();
    for (ConfigurationPropertyName property : known.keySet()) {
      String name = property.toString();
      List<String> needs = name.startsWith("starling.http.") ? List.of(ADDRESS) : NEEDS.get(name);
      if (needs != null && isSet(name) && needs.stream().noneMatch(this::isSet)) {
        warnings.add(name + " has no effect without " + String.join(" or ", needs));
      }
    }
    YIELDS_TO.forEach((name, other) -> {
      if (isSet(name) && isSet(other)) {
        warnings.add(name + " has no effect beside " + other);
      }
    });
    for (String option : discovery.unusedOptions()) {
      warnings.add(
          "%s has no effect unless starling.discovery.strategies has %s"
              .formatted(
                  DiscoverySettings.property(option),
                  String.join(" or ", discovery.strategiesWith(option))));
    }
    if (isSet(ADDRESS)
        && !ClassUtils.isPresent("dev.starling.server.SwarmServer", Swarm.class.getClassLoader())) {
      warnings.add(ADDRESS + " has no effect without the artifact starling-server");
    }
    return warnings;
  }

  private boolean isSet(String name) {
    return !Binder.get(environment).bind(name, String.class).orElse("").isEmpty();
  }

  /** An abbreviation, such as the command line's {@code data-dir}, counts before a slip. */
  private ConfigurationPropertyName nearest(ConfigurationPropertyName name) {
    String typed = letters(name);
    return known.keySet().stream()
        .min(
            Comparator.comparing(
                    (ConfigurationPropertyName each) -> !letters(each).startsWith(typed))
                .thenComparingInt(each -> distance(typed, letters(each))))
        .orElseThrow();
  }

  /** Returns the Levenshtein distance. */
  private static int distance(String a, String b) {
    int[] previous = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int[] row = new int[b.length() + 1];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replace = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replace, Math.min(previous[j], row[j - 1]) + 1);
      }
      previous = row;
    }
    return previous[b.length()];
  }
}
