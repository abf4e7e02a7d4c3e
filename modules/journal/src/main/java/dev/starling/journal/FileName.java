package dev.starling.journal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a journal file: {@code snapshot-7} or {@code log-7}. The suffix is {@code .tmp} while
 * the file is being written, and {@code .damaged-1}, {@code .cut-1}, {@code .torn-1}, {@code
 * .superseded-1} or {@code .stale-1} after it was set aside.
 */
record FileName(FileKind kind, long generation, String suffix) {
  private static final String TEMPORARY = ".tmp";
  private static final Pattern FORM =
      Pattern.compile(
          "(snapshot|log)-([1-9][0-9]{0,17})(|\\.tmp|(\\.(damaged|cut|torn|stale|superseded)-[1-9][0-9]{0,8})(|\\.tmp))");

  static FileName of(FileKind kind, long generation) {
    return new FileName(kind, generation, "");
  }

  /** Returns null if {@code name} is not the name of a journal file. */
  static @Nullable FileName parse(String name) {
    Matcher matcher = FORM.matcher(name);
    if (!matcher.matches()) {
      return null;
    }
    FileKind kind = matcher.group(1).equals("log") ? FileKind.LOG : FileKind.SNAPSHOT;
    return new FileName(kind, Long.parseLong(matcher.group(2)), matcher.group(3));
  }

  /** Returns this name for a new file, unless the next recovery would ignore that file. */
  FileName checked(Storage storage) throws JournalException {
    if (parse(toString()) == null) {
      throw new JournalException(
          JournalException.Reason.IO,
          storage.path(toString()),
          "cannot be created, because another file has the highest possible number",
          null);
    }
    return this;
  }

  FileName temporary() {
    return new FileName(kind, generation, suffix + TEMPORARY);
  }

  FileName setAside(String why, int number) {
    return new FileName(kind, generation, "." + why + "-" + number);
  }

  /** Returns the number under which this file was set aside for a reason, or 0 if it was not. */
  int numberSetAside(String why) {
    String start = "." + why + "-";
    return isSetAside() && suffix.startsWith(start)
        ? Integer.parseInt(suffix.substring(start.length()))
        : 0;
  }

  boolean isLive() {
    return suffix.isEmpty();
  }

  boolean isTemporary() {
    return suffix.endsWith(TEMPORARY);
  }

  boolean isSetAside() {
    return !isLive() && !isTemporary();
  }

  @Override
  public String toString() {
    return (kind == FileKind.LOG ? "log-" : "snapshot-") + generation + suffix;
  }
}
