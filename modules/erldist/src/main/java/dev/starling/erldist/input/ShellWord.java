package dev.starling.erldist.input;

/** Puts a user's text into a command that a message advises. */
public final class ShellWord {
  private ShellWord() {}

  /**
   * Returns the text as one word for a shell, in quotes only if it needs them. Control characters
   * need the escapes of {@code $'…'}, which bash and zsh have.
   */
  public static String of(Object text) {
    String word = text.toString();
    if (word.chars().anyMatch(Controls::includes)) {
      return "$'" + Controls.escaped(word.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
    return word.matches("[\\w@+./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
