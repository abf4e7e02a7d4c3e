package dev.starling.server.http.transport;

import java.util.Locale;

/** Checks whether an {@code Accept} header (RFC 9110, section 12.5.1) allows a media type. */
public final class MediaTypes {
  public static final String ANY = "*/*";

  private MediaTypes() {}

  /** Returns whether the most specific range that matches {@code type} has a weight above zero. */
  public static boolean accepts(String accept, String type) {
    String family = type.substring(0, type.indexOf('/')) + "/*";
    String[] entries = accept.toLowerCase(Locale.ROOT).replace(" ", "").split(",", -1);
    for (String range : new String[] {type, family, ANY}) {
      for (String entry : entries) {
        if (entry.equals(range) || entry.startsWith(range + ";")) {
          return !entry.matches(".*;q=0(\\.0{0,3})?(;.*)?");
        }
      }
    }
    return false;
  }

  /**
   * Returns whether a header says nothing of the type of a success. Clients that are generated from
   * OpenAPI send such a one if only the errors of a call are JSON.
   */
  public static boolean namesOnlyErrors(String accept) {
    return accept.equalsIgnoreCase(ProblemJson.MEDIA_TYPE);
  }
}
