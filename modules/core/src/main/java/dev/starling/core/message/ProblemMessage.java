package dev.starling.core.message;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  private static final Pattern CODED = Pattern.compile("(?s)(.*) \\[([a-z][a-z0-9-]*)]");

  /**
   * A {@link Problem} with an age instead of a date, since the leaf's clock may be wrong.
   *
   * @param subject what it is about, followed by {@link #suffixOf}
   */
  public record Entry(long ageMillis, Problem.Kind kind, String subject, String text) {
    /** Returns the code in brackets, unless the kind tells it and the name ends like no code. */
    public static String suffixOf(Problem problem) {
      boolean isPlain = problem.code().equals(problem.kind().code());
      return isPlain && !CODED.matcher(problem.about()).matches()
          ? ""
          : " [" + problem.code() + "]";
    }

    public Problem toProblem(long receivedMillis) {
      Matcher coded = CODED.matcher(subject);
      return coded.matches()
          ? new Problem(receivedMillis - ageMillis, kind, coded.group(2), coded.group(1), text)
          : new Problem(receivedMillis - ageMillis, kind, kind.code(), subject, text);
    }
  }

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
