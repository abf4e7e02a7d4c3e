package dev.starling.core.register;

import dev.starling.core.leaf.PlainLine;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a base has seen of a leaf on their latest connection. Its times are monotonic, and become
 * dates only in an entry, so they stay right if the clock is set in between.
 */
final class SeenLeaf {
  private static final Pattern RELEASE = Pattern.compile("(.*)\\+([0-9a-f]{8})[0-9a-f]*");
  private static final int MAX_VERSION_BYTES = 48;

  final long creation;
  private final long connectedNanos;
  private final String release;
  final @Nullable LeafCertificate certificate;

  boolean isConnected = true;
  long heardNanos;
  Map<String, String> tags = Map.of();
  List<String> problems = List.of();

  /** Whether the entry may lack more than the time of the last contact. */
  boolean hasNews;

  /**
   * Whether its entry was removed after it was last heard. The connection of a vehicle that was
   * switched off lasts for a while, and its end must not bring a retired vehicle back.
   */
  boolean isRemoved;

  /** Before this time, the base does not write the entry again. */
  long quietUntilNanos;

  SeenLeaf(Now now, Greeting greeting, @Nullable LeafCertificate certificate) {
    this.creation = greeting.peer().creation();
    this.connectedNanos = now.elapsedNanos();
    this.heardNanos = connectedNanos;
    this.release = greeting.hello().release();
    this.certificate = certificate;
  }

  RegisterEntry toEntry(Now now, long nowMillis, String base) {
    Matcher build = RELEASE.matcher(release);
    boolean hasCommit = build.matches();
    return new RegisterEntry(
        new RegisterEntry.Contact(dateOf(heardNanos, now, nowMillis), base, tags, 0, problems),
        new RegisterEntry.Connection(
            dateOf(connectedNanos, now, nowMillis),
            PlainLine.of(hasCommit ? build.group(1) : release, MAX_VERSION_BYTES),
            hasCommit ? build.group(2) : null,
            certificate));
  }

  private static long dateOf(long elapsedNanos, Now now, long nowMillis) {
    return Math.max(0, nowMillis - (now.elapsedNanos() - elapsedNanos) / 1_000_000);
  }
}
