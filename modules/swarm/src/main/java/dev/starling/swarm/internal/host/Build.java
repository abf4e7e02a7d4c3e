package dev.starling.swarm.internal.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a build of Starling.
 *
 * @param version the version of its Maven artifacts, which many builds can have in common
 * @param commit the first eight digits of its commit; null if they are not known
 */
public record Build(String version, @Nullable String commit) {
  private static final String FOLDER = "/dev/starling/swarm/internal/";
  private static final Pattern TEXT = Pattern.compile("(.*)\\+([0-9a-f]{8})[0-9a-f]*");

  /** The build of these classes. */
  public static final Build OWN =
      new Build(
          read("release.properties", "version"),
          parse("+" + read("commit.properties", "commit")).commit());

  /** Reads what {@link #text} returns. Any other text is a version without a commit. */
  public static Build parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches() ? new Build(parts.group(1), parts.group(2)) : new Build(text, null);
  }

  /** Returns the form for a hello, such as {@code 1.2.3+0123abcd}. */
  public String text() {
    return commit == null ? version : version + "+" + commit;
  }

  /** Returns the form for people, whose first word is the version. */
  public String describe() {
    return commit == null ? version : version + " (commit " + commit + ")";
  }

  private static String read(String resource, String key) {
    try (InputStream in = Build.class.getResourceAsStream(FOLDER + resource)) {
      Properties properties = new Properties();
      if (in != null) {
        properties.load(in);
      }
      return properties.getProperty(key, "unknown");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
