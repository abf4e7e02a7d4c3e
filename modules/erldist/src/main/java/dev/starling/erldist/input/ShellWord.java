package dev.starling.erldist.input;

/** Puts a user's text into a command that a message advises. */
public final class ShellWord {
  private ShellWord() {}

  /** Returns the text as one word for a POSIX shell, in quotes only if it needs them. */
  public static String of(Object text) {
    String word = text.toString();
    return word.matches("[\\w@+./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
