package dev.starling.discovery.kubernetes;

import dev.starling.discovery.internal.Options;
import java.util.regex.Pattern;

/** Selects the pods that run nodes. */
sealed interface PodQuery {

  String ACCEPTED =
      "service:NAME, pods:LABEL=VALUE (+LABEL=VALUE for more labels), or what the strategy dns"
          + " looks up, such as NAME or srv:NAME,";

  /** The ready endpoints of a service. */
  record Service(String name) implements PodQuery {
    static final String PREFIX = "service:";

    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    public Service {
      check(NAME, name, PREFIX + name);
    }
  }

  /** The running pods with these labels. */
  record Pods(String labelSelector) implements PodQuery {
    static final String PREFIX = "pods:";

    private static final String LABEL =
        "([a-z0-9][a-z0-9.-]*/)?[A-Za-z0-9][A-Za-z0-9._-]*=([A-Za-z0-9][A-Za-z0-9._-]*)?";
    private static final Pattern LABELS = Pattern.compile(LABEL + "(," + LABEL + ")*");

    public Pods {
      check(LABELS, labelSelector, PREFIX + labelSelector);
    }
  }

  /** A lookup in cluster DNS, in the syntax of the strategy {@code dns}. */
  record Dns(String text) implements PodQuery {}

  /** Parses a value of {@code --query}. */
  static PodQuery parse(String text) {
    if (text.startsWith(Service.PREFIX)) {
      return new Service(text.substring(Service.PREFIX.length()));
    }
    if (text.startsWith(Pods.PREFIX)) {
      // On the command line, a comma separates queries.
      return new Pods(text.substring(Pods.PREFIX.length()).replace('+', ','));
    }
    return new Dns(text);
  }

  private static void check(Pattern pattern, String value, String query) {
    if (!pattern.matcher(value).matches()) {
      throw Options.invalidValue(Options.QUERY, query, ACCEPTED);
    }
  }
}
