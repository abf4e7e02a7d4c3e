package dev.starling.core.message;

/**
 * The timestamps that the holder of a lease may give its writes.
 *
 * @param floor above all writes of earlier holders that this one may not have seen
 * @param ceiling writes that would be later get one of the {@link #ROOM} timestamps from here on
 */
public record Stamps(long floor, long ceiling) {
  /** Writes of one key need different timestamps, by which their times to live are told apart. */
  public static final int ROOM = 1_024;
}
