package dev.starling.journal;

import org.jspecify.annotations.Nullable;

/**
 * A difference between the files that recovery found and those that a clean close leaves.
 *
 * @param file the path of the file
 * @param offset of the first byte concerned
 * @param records the number of records that were read from the file
 * @param bytes the number of bytes that were not read
 * @param detail what was expected at the offset, or what was repaired there
 * @param setAside the name of the file that now holds the unread bytes or the whole file, or of the
 *     empty file that stands for a missing one; null if there is none
 */
public record Finding(
    Kind kind,
    String file,
    long offset,
    long records,
    long bytes,
    String detail,
    @Nullable String setAside) {
  /** The kind of a finding. */
  public enum Kind {
    /** A log without an end mark: the process was killed, or the end of the file was lost. */
    NOT_CLOSED,
    /** The last write to a log was cut short. No valid record follows. */
    TORN,
    /** A snapshot, or a log before its last record, does not contain what was written. */
    DAMAGED,
    /** One byte was wrong and has been corrected. No record is lost. */
    REPAIRED
  }

  @Override
  public String toString() {
    boolean isEmpty = records == 0 && offset + bytes == 0;
    String aside = setAside == null ? "" : (isEmpty ? "; noted as " : "; kept as ") + setAside;
    return switch (kind) {
      case NOT_CLOSED ->
          file
              + " was not closed after its "
              + counted(records)
              + ", at offset "
              + offset
              + ": the process was killed, or the end of the file was lost";
      case TORN ->
          file
              + ": the last write was cut short at offset "
              + offset
              + ": expected "
              + detail
              + "; read "
              + counted(records)
              + ", cut off "
              + bytes
              + " bytes"
              + aside;
      case DAMAGED ->
          file
              + " is damaged at offset "
              + offset
              + ": expected "
              + detail
              + "; used "
              + counted(records)
              + ", not used "
              + bytes
              + " bytes"
              + aside;
      case REPAIRED ->
          file + ": one byte was wrong at offset " + offset + " and was corrected: " + detail;
    };
  }

  static String counted(long records) {
    return records == 1 ? "1 record" : records + " records";
  }
}
