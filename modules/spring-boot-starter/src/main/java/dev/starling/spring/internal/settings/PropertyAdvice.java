package dev.starling.spring.internal.settings;

import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.LockAdvice;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewords the advice of a node, which names flags and commands, for a Spring application. */
public final class PropertyAdvice implements UnaryOperator<String> {
  private static final List<Map.Entry<String, String>> PHRASES =
      List.of(
          Map.entry("Quorum.majorityOf (--voters)", "--voters"),
          Map.entry("quorum(Quorum.majorityOf(3)) (--voters=3)", "--voters=3"),
          Map.entry("quorum(Quorum.ONE) (--quorum-size=1)", "--quorum-size=1"),
          Map.entry("swarmName (--swarm)", "--swarm"),
          Map.entry("dataDirectory (--data-dir)", "starling.data-directory"),
          Map.entry("formerSwarmName (--former-swarm)", "--former-swarm"),
          Map.entry("grantsCarryData(false)", "--grants-carry-data=false"),
          Map.entry("waitForAbsent (--wait-for-absent)", "--wait-for-absent=true"),
          Map.entry("--voters, or Quorum.majorityOf,", "--voters"),
          Map.entry("hidden(true) or --hidden", "starling.hidden=true"),
          Map.entry(LockAdvice.FOR_PROGRAM, LockAdvice.FOR_CLIENT),
          Map.entry("--inbox=false", "starling.http.inbox=false"),
          Map.entry("--tls-mode prefer", "starling.tls.mode=prefer"),
          Map.entry("(join-only)", "(--join-only)"),
          Map.entry("(store-memory)", "(--store-memory)"),
          Map.entry("more store-memory", "more --store-memory"),
          Map.entry("--strategy epmd --hosts", "starling.discovery.strategies=epmd and --hosts"),
          Map.entry("--strategy", "starling.discovery.strategies"),
          Map.entry(
              "run \"starling voters reset\" on one node",
              "send POST /actuator/starling/reset-voters to one instance, which needs"
                  + " management.endpoint.starling.access=unrestricted"),
          Map.entry("\"starling voters\"", "the health indicator starlingQuorum"));

  /** An Erlang node that is to get a name keeps its flags. */
  private static final Pattern FLAG =
      Pattern.compile("(?<![\\w-])--([a-z][a-z-]*+)(?! or --sname)( (?=\\S+@))?");

  /** An error of the builder begins with the name of the setting. */
  private static final Pattern SETTING = Pattern.compile("^([a-zA-Z-]+): ");

  private final Set<String> properties;

  /** Takes the names of all properties. */
  public PropertyAdvice(Set<String> properties) {
    this.properties = properties;
  }

  @Override
  public String apply(String text) {
    String reworded = text;
    for (Map.Entry<String, String> phrase : PHRASES) {
      reworded = reworded.replace(phrase.getKey(), phrase.getValue());
    }
    return FLAG.matcher(reworded)
        .replaceAll(flag -> {
          String name = property(flag.group(1));
          return name.isEmpty() ? "$0" : name + (flag.group(2) == null ? "" : "=");
        });
  }

  /** Returns the property for an option of the command line; empty if there is none. */
  private String property(String option) {
    return List.of(
            "starling." + (option.equals("majorityOf") ? "voters" : option),
            "starling.discovery.options." + option)
        .stream()
        .filter(properties::contains)
        .findFirst()
        .orElse("");
  }

  /** Returns an error of the start that names the property, with the original as its cause. */
  public RuntimeException explain(RuntimeException error) {
    String original = String.valueOf(error.getMessage());
    Matcher setting = SETTING.matcher(original);
    String name = setting.find() ? property(setting.group(1)) : "";
    String text = apply(name.isEmpty() ? original : name + original.substring(setting.end(1)));
    if (text.equals(original)) {
      return error;
    } else if (error instanceof SwarmException) {
      return new SwarmException(text, error);
    }
    return error instanceof IllegalArgumentException
        ? new IllegalArgumentException(text, error)
        : error;
  }
}
