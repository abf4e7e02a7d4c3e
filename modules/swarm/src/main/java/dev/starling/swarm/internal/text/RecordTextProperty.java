package dev.starling.swarm.internal.text;

/**
 * Refuses the system property with which release 0.10 chose the text of a {@code Value}. Programs
 * build keys from that text, so ignoring it would rename their locks and hide their stored keys.
 */
public final class RecordTextProperty {
  private static final String NAME = "dev.starling.values.recordText";

  private static final String FOR_FALSE =
      "a single value v, build the same text with Value.list(v).toString().replaceAll(\"^.|.$\","
          + " \"\")";

  private static final String FOR_TRUE =
      "a whole list, tuple or map v, build the same text with \"Sequence[elements=\" +"
          + " v.elements() + \"]\", \"Tuple[elements=\" + v.elements() + \"]\" or"
          + " \"Dictionary[entries=\" + v.entries() + \"]\", and likewise for those within it";

  private RecordTextProperty() {}

  /** Throws an {@link IllegalArgumentException} that names the cure if the property is set. */
  public static void refuse() {
    String setting = System.getProperty(NAME);
    if (setting != null) {
      throw new IllegalArgumentException(
          "the system property %s is not supported, and ignoring it could rename locks and hide stored keys. Where your program makes a key or the name of a lock from %s. Then remove the property"
              .formatted(NAME, setting.equalsIgnoreCase("false") ? FOR_FALSE : FOR_TRUE));
    }
  }
}
