package dev.starling.journal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one file.
 *
 * @param records the number of records before the first that cannot be read
 * @param end the offset after the last of them
 * @param closed whether an end mark follows them
 * @param size the size of the file, in bytes
 * @param fault why reading stopped early, or null if the whole file was read
 * @param repairs the records and headers that were read although one byte was wrong
 */
record Contents(
    int records, long end, boolean closed, long size, @Nullable Fault fault, List<Repair> repairs) {

  /**
   * The reason why reading stopped.
   *
   * @param offset of the first byte that was not used
   * @param expected what should be at the offset
   * @param torn whether no valid record follows, as after a write that was cut short
   */
  record Fault(long offset, String expected, boolean torn) {}

  /**
   * A repaired record or header.
   *
   * @param offset where the record or header starts
   * @param what which part had the wrong byte
   */
  record Repair(long offset, String what) {}
}
