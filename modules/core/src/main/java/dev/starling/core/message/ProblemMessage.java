package dev.starling.core.message;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current problems of a leaf, for one of its bases. It replaces the previous one on its
 * connection, and is not passed on.
 *
 * @param more how many further problems the leaf has
 */
public record ProblemMessage(List<Entry> entries, long more) implements Message {
  public static final int MAX_ENTRIES = 8;
  public static final int MAX_MORE = 1_000;
  public static final int MAX_SUBJECT_BYTES = 160;
  public static final int MAX_TEXT_BYTES = 400;

  /** Ten years. */
  public static final long MAX_AGE_MILLIS = 3_650L * 86_400_000;

  /** A {@link Problem} with an age instead of a date, since the leaf's clock may be wrong. */
  public record Entry(long ageMillis, Problem.Kind kind, String subject, String text) {}

  public ProblemMessage {
    entries = List.copyOf(entries);
  }

  @Override
  public @Nullable Right right() {
    return null;
  }

  /** Not a lane of control, in which it would delay critical messages. */
  @Override
  public Lane lane() {
    return Lane.HIGH;
  }

  /** The codec checks the lengths of the texts. */
  @Override
  public void check(MessageCheck check) {
    check.range("the number of entries", entries.size(), 0, MAX_ENTRIES);
    check.range("more", more, 0, MAX_MORE);
    entries.forEach(entry -> check.range("age", entry.ageMillis(), 0, MAX_AGE_MILLIS));
  }
}
