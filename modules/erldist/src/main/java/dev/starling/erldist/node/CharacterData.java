package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;

/** Converts text from other nodes for the log, with a bounded length. */
final class CharacterData {
  static final int MAX_CHARACTERS = 1_000;

  private CharacterData() {}

  /** Returns {@code term} as text, or in Erlang syntax if it is not character data. */
  static String text(Term term) {
    try {
      String text = Terms.text(term);
      return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "...";
    } catch (IllegalArgumentException e) {
      return Terms.toErlang(term, MAX_CHARACTERS);
    }
  }
}
