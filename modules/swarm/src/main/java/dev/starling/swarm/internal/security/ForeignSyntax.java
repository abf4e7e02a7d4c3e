package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.erldist.callback.BackgroundLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds rights that are written in the syntax of a message broker, a shell or a firewall. They are
 * valid, since a key may contain any character, but they match only that literal text. Such a rule
 * grants nothing, and a restricted leaf erases the keys that it may no longer read.
 */
public final class ForeignSyntax {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** A generated file can repeat one mistake for each vehicle. */
  static final int MAX_WARNINGS = 100;

  /** Networks, character classes, regular expressions and negations, in the first word. */
  private static final Pattern IN_NODES =
      Pattern.compile(
          "\\h*(!|[^\\h#@]*@[^\\h,=]*[/\\[?\\\\^$(|{+#>%;]|(?!#)[^\\h@]*[\\[?\\\\^(|{+#>%][^\\h@]*@).*");

  private static final Pattern PORT_IN_NODES = Pattern.compile("\\h*[^\\h#@]*@[^\\h:]+:\\d+\\h.*");

  /** The borders of a segment of a key, a topic or a node name. */
  private static final String BEGIN = "(?<![^/.:@])";

  private static final String END = "(?![^/.:@])";

  private record Correction(Pattern typed, String meant) {
    static Correction of(String typed, String meant) {
      return new Correction(Pattern.compile(typed), Matcher.quoteReplacement(meant));
    }
  }

  /** Applied in this order to what follows the colon of a grant. */
  private static final List<Correction> CORRECTIONS =
      List.of(
          Correction.of("[\"'`\u2018\u2019\u201c\u201d]|;$|(?<=[*}])[.:]$|^\\^|\\$$", ""),
          Correction.of(";", " "),
          Correction.of("(?i)%2F", "/"),
          Correction.of(BEGIN + "(%[uc]|\\$\\w+|<\\w+>)" + END + "|(?<=/):\\w+" + END, "{name}"),
          Correction.of("(?<=/)\\.[*+]|\\.{3}$|\u2026|(?<=\\*)#.*|[#%]$", "*"),
          Correction.of("(\\[[^\\]]*]?|\\([^)]*\\|[^)]*\\)|\\\\[dw])[+*]?|\\?", "*"),
          Correction.of(BEGIN + "[#+>]" + END + "|(?<=/)$", "*"),
          Correction.of("\\*+", "*"));

  private static final Pattern PORT = Pattern.compile("(@[^:]+):\\d+$");

  private ForeignSyntax() {}

  /** Logs the doubtful grants of rights that a program has made. */
  public static void warnOf(Rights rights) {
    doubts(rights).stream().limit(MAX_WARNINGS).forEach(ForeignSyntax::warn);
  }

  static void warn(String warning) {
    LOG.log(Level.WARNING, warning);
  }

  /** Returns a warning for each doubtful line of a text that {@link Rights#parse} accepts. */
  static List<String> warnings(String source, String text) {
    List<String> warnings = new ArrayList<>();
    List<Integer> further = new ArrayList<>();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      List<String> doubts = doubts(line);
      if (!doubts.isEmpty() && warnings.size() < MAX_WARNINGS) {
        warnings.add(source + ", line " + number + ": " + String.join(". ", doubts));
      } else if (!doubts.isEmpty()) {
        further.add(number);
      }
    }
    if (!further.isEmpty()) {
      warnings.add(
          source
              + ": these lines have such patterns, too: "
              + further.stream().map(String::valueOf).collect(Collectors.joining(", ")));
    }
    return warnings;
  }

  private static List<String> doubts(String line) {
    List<String> doubts = new ArrayList<>();
    if (IN_NODES.matcher(line).matches()) {
      doubts.add("the pattern hardly matches a node; * is its only special character");
    } else if (PORT_IN_NODES.matcher(line).matches()) {
      doubts.add("the pattern matches no node; write name@host without a port");
    }
    doubts.addAll(doubts(Rights.parse(line)));
    return doubts;
  }

  private static List<String> doubts(Rights rights) {
    List<String> doubts = new ArrayList<>();
    for (String grant : RightsAccess.of(rights).allGrants()) {
      String meant = meant(grant);
      if (meant != null) {
        doubts.add(
            "the grant %s is taken literally, because only * and {name} are special; you probably mean %s"
                .formatted(grant, meant));
      }
    }
    return doubts;
  }

  /** Returns the grant in Starling's syntax; null if it has no other. */
  private static @Nullable String meant(String grant) {
    String kind = grant.substring(0, grant.indexOf(':') + 1);
    String typed = grant.substring(kind.length());
    String pattern = typed;
    for (Correction correction : CORRECTIONS) {
      pattern = correction.typed.matcher(pattern).replaceAll(correction.meant);
    }
    if (kind.equalsIgnoreCase("to:")) {
      pattern = PORT.matcher(pattern).replaceFirst("$1");
    }
    return pattern.equals(typed.replaceAll("\\*+", "*")) ? null : kind + pattern;
  }
}
