package dev.starling.server.http.view;

/** Orders the names of nodes as browsers do for people: truck9 before Truck10. */
final class NameOrder {
  /** These come before digits and letters. */
  private static final String PUNCTUATION = "_-:.@";

  /** The digits of the largest long. Longer numbers are compared digit by digit. */
  private static final int PADDED_DIGITS = 19;

  private NameOrder() {}

  /** Returns a text whose natural order is that of the names. */
  static String key(String name) {
    StringBuilder key = new StringBuilder();
    int at = 0;
    while (at < name.length()) {
      int start = at;
      while (at < name.length() && Character.isDigit(name.charAt(at))) {
        at++;
      }
      if (at > start) {
        key.append("0".repeat(Math.max(0, PADDED_DIGITS - (at - start)))).append(name, start, at);
      } else {
        char letter = name.charAt(at++);
        int place = PUNCTUATION.indexOf(letter);
        key.append(place < 0 ? Character.toLowerCase(letter) : (char) place);
      }
    }
    return key.toString();
  }
}
