package dev.starling.journal;

import dev.starling.journal.Contents.Fault;
import dev.starling.journal.Contents.Repair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one snapshot or log up to the first invalid record, or around its damaged parts. */
final class FileReader {
  /**
   * Limit on the bytes that are checksummed in search of a valid record, in addition to the size of
   * the file.
   */
  private static final long SEARCH_BYTES_MAX = 64 << 20;

  private static final int COPY_BYTES = 64 << 10;

  private final FileName name;
  private final FileWindow source;
  private final Records.@Nullable Sink sink;
  private final ByteBuffer context = ByteBuffer.allocate(Format.CONTEXT_BYTES);
  private int records;
  private final List<Repair> repairs = new ArrayList<>();
  private long position;
  private boolean closed;

  /**
   * @param sink null if the records are only checked and counted
   */
  private FileReader(FileName name, FileWindow source, Records.@Nullable Sink sink) {
    this.sink = sink;
    this.name = name;
    this.source = source;
  }

  static Contents read(Storage storage, FileName name) throws JournalException {
    return read(storage, name, name);
  }

  /**
   * Reads a file that was renamed.
   *
   * @param writtenAs the original name, which the checksums cover
   */
  static Contents read(Storage storage, FileName file, FileName writtenAs) throws JournalException {
    try (StorageFile opened = storage.open(file.toString(), Storage.Mode.READ)) {
      return new FileReader(writtenAs, new FileWindow(opened), null).read();
    } catch (IOException e) {
      throw JournalException.of(storage, file.toString(), "cannot be read", e);
    }
  }

  /** Returns the first records of a file, which {@link #read} has found valid. */
  static Records firstRecords(Storage storage, FileName file, FileName writtenAs, int count) {
    return sink -> {
      try (StorageFile opened = storage.open(file.toString(), Storage.Mode.READ)) {
        FileReader reader = new FileReader(writtenAs, new FileWindow(opened), sink);
        Fault fault = reader.readHeader();
        while (fault == null && reader.records < count && !reader.closed) {
          fault = reader.readRecord();
        }
        if (reader.records < count) {
          throw new IOException(file + " has changed while it was read");
        }
      }
    };
  }

  /**
   * Adds every record with a valid checksum to {@code records}, including those after damaged data.
   *
   * @return whether the file is undamaged
   */
  static boolean readAllValidRecords(FileName name, StorageFile file, List<byte[]> records)
      throws IOException {
    FileReader reader = new FileReader(name, new FileWindow(file), records::add);
    boolean whole = reader.read().fault() == null;

    if (!whole) {
      reader.addRecordsBehindDamage(records);
    }
    return whole;
  }

  private void addRecordsBehindDamage(List<byte[]> found) throws IOException {
    long budget = SEARCH_BYTES_MAX + source.size();
    long last = source.size() - Format.RECORD_HEADER_BYTES;
    long offset = position;
    while (offset <= last && budget >= 0) {
      int length = source.at(offset, Integer.BYTES).getInt(0);
      int bytes = Format.contentsBytes(length);
      boolean fits = bytes >= 0 && bytes <= last - offset;
      if (fits && isValid(offset)) {
        if (length != Format.END_LENGTH) {
          byte[] contents = new byte[bytes];
          source.at(offset + Format.RECORD_HEADER_BYTES, bytes).get(contents);
          found.add(contents);
        }
        offset += Format.RECORD_HEADER_BYTES + bytes;
      } else {
        budget -= fits ? bytes : 0;
        offset++;
      }
    }
  }

  /** Passes on the valid records and the gaps of a file, in their order. */
  static void readAroundGaps(
      Storage storage, FileName file, Consumer<byte[]> reader, Consumer<Gap> gaps)
      throws JournalException {
    try (StorageFile opened = storage.open(file.toString(), Storage.Mode.READ)) {
      FileWindow source = FileWindow.skippingBadSectors(opened);
      Recovery.refuseIfNewer(storage, file, version(source));
      new FileReader(FileName.of(file.kind(), file.generation()), source, reader::accept)
          .readAroundGaps(gaps);
    } catch (JournalException e) {
      throw e;
    } catch (IOException e) {
      throw JournalException.of(storage, file.toString(), "cannot be read", e);
    }
  }

  private void readAroundGaps(Consumer<Gap> gaps) throws IOException {
    for (Fault fault = read().fault(); fault != null; fault = readRecords()) {
      long next = closed ? -1 : nextValidRecord();
      if (next < 0 || !isValid(next)) {
        boolean endsLog = fault.torn() && name.kind() == FileKind.LOG;
        if (!endsLog || !isUnfinishedWrite()) {
          gaps.accept(new Gap(name.toString(), position, mayRecordsFollow() ? 1 : 0, endsLog));
        }
        return;
      }
      int index = source.at(next, Format.RECORD_HEADER_BYTES).getInt(4);
      gaps.accept(new Gap(name.toString(), position, index - records, false));
      position = next;
      records = index;
    }
  }

  /** Returns false if the rest has just the size of a header or an end mark. */
  private boolean mayRecordsFollow() {
    long left = source.size() - Math.max(position, Format.HEADER_BYTES);
    return !closed && left != Format.END_BYTES && (left != 0 || name.kind() == FileKind.SNAPSHOT);
  }

  /**
   * Returns whether the invalid end of a log is the work of a crash: the file ends within the
   * record, or zeros begin with the record in the middle of a sector. A bad sector has no intact
   * first part.
   */
  private boolean isUnfinishedWrite() throws IOException {
    long left = source.size() - position - Format.RECORD_HEADER_BYTES;
    if (left < 0) {
      return true;
    }
    ByteBuffer header = source.at(position, Format.RECORD_HEADER_BYTES);
    if (header.getInt(0) != 0) {
      return header.getInt(4) == records && Format.contentsBytes(header.getInt(0)) > left;
    }
    int before = (int) (position % FileWindow.SECTOR_BYTES);
    return before + Integer.BYTES <= FileWindow.SECTOR_BYTES
        && differences(source.at(position - before, before), ByteBuffer.allocate(before)) > 0;
  }

  static void copy(StorageFile from, long start, long end, StorageFile to) throws IOException {
    FileWindow source = new FileWindow(from);
    for (long at = start; at < end; ) {
      ByteBuffer part = source.at(at, (int) Math.min(COPY_BYTES, end - at));
      at += part.remaining();
      RecordWriter.writeAll(part, to);
    }
  }

  /** Returns the format version in the header, or 0 if the header is damaged or missing. */
  static int version(Storage storage, FileName name) throws JournalException {
    try (StorageFile file = storage.open(name.toString(), Storage.Mode.READ)) {
      return version(new FileWindow(file));
    } catch (IOException e) {
      throw JournalException.of(storage, name.toString(), "cannot be read", e);
    }
  }

  private static int version(FileWindow source) throws IOException {
    return source.size() < Format.HEADER_BYTES
        ? 0
        : Format.versionOf(source.at(0, Format.HEADER_BYTES));
  }

  private Contents read() throws IOException {
    Fault fault = readHeader();
    if (fault == null) {
      fault = readRecords();
    }
    return new Contents(records, position, closed, source.size(), fault, repairs);
  }

  private @Nullable Fault readRecords() throws IOException {
    Fault fault = null;
    while (fault == null && position < source.size() && !closed) {
      fault = readRecord();
    }
    if (fault == null && position < source.size()) {
      fault = new Fault(position, "the end of the file", false);
    }
    if (fault == null && !closed && name.kind() == FileKind.SNAPSHOT) {
      fault = new Fault(position, "an end mark", false);
    }
    return fault;
  }

  private @Nullable Fault readHeader() throws IOException {
    ByteBuffer expected = Format.header(name.kind(), name.generation());
    if (source.size() < Format.HEADER_BYTES) {
      return new Fault(0, "a header of " + Format.HEADER_BYTES + " bytes", false);
    }
    ByteBuffer found = source.at(0, Format.HEADER_BYTES);
    if (!found.equals(expected)) {
      if (differences(found, expected) > 1) {
        return new Fault(0, "the header of " + name, false);
      }
      repairs.add(new Repair(0, "header"));
    }
    position = Format.HEADER_BYTES;
    return null;
  }

  private static int differences(ByteBuffer a, ByteBuffer b) {
    int count = 0;
    for (int i = 0; i < a.limit(); i++) {
      count += a.get(i) == b.get(i) ? 0 : 1;
    }
    return count;
  }

  private @Nullable Fault readRecord() throws IOException {
    long left = source.size() - position - Format.RECORD_HEADER_BYTES;
    if (left < 0) {
      return fault("a record of at least " + Format.RECORD_HEADER_BYTES + " bytes");
    }
    int index = records;
    int length = source.intAt(position);
    int bytes = Format.contentsBytes(length);
    if (bytes >= 0 && bytes <= left && source.intAt(position + 4) == index && isValid(position)) {
      take(length, source.at(position + Format.RECORD_HEADER_BYTES, bytes));
      return null;
    }
    OneByteRepair.Repaired repaired = new OneByteRepair(name, source, position, index).find();
    if (repaired != null) {
      repairs.add(new Repair(position, repaired.what));
      take(repaired.length, ByteBuffer.wrap(repaired.contents));
      return null;
    }
    if (bytes < 0) {
      return fault("a length of at most " + Journal.MAX_RECORD_BYTES);
    }
    return fault(
        bytes > left
            ? "a record of " + bytes + " bytes, but only " + left + " bytes follow"
            : "record " + index + " with a valid checksum");
  }

  private void take(int length, ByteBuffer contents) throws IOException {
    position += Format.RECORD_HEADER_BYTES + contents.remaining();
    if (length == Format.END_LENGTH) {
      closed = true;
      return;
    }
    records++;
    if (sink != null) {
      byte[] record = new byte[contents.remaining()];
      contents.get(record);
      sink.accept(record);
    }
  }

  /**
   * Returns whether the record at an offset has a valid checksum. Its length must fit into the
   * file.
   */
  private boolean isValid(long offset) throws IOException {
    int contents = Format.contentsBytes(source.intAt(offset));
    ByteBuffer record = source.at(offset, Format.RECORD_HEADER_BYTES + contents);
    Format.context(context, name.kind(), name.generation(), record.getInt(0), record.getInt(4));
    return Format.checksum(context, record.position(Format.RECORD_HEADER_BYTES))
        == record.getLong(8);
  }

  private Fault fault(String expected) throws IOException {
    return new Fault(position, expected, nextValidRecord() < 0);
  }

  /**
   * Returns the next offset at which a valid record of this file starts, or -1. Data that looks
   * like a record header costs a checksum. When the limit is reached, the method assumes that a
   * valid record follows, and the caller then keeps the whole file.
   */
  private long nextValidRecord() throws IOException {
    long budget = SEARCH_BYTES_MAX + source.size();
    long last = source.size() - Format.RECORD_HEADER_BYTES;
    for (long offset = position + 1; offset <= last; offset++) {
      ByteBuffer header = source.at(offset, Format.RECORD_HEADER_BYTES);
      int contents = Format.contentsBytes(header.getInt(0));
      long more = header.getInt(4) - (long) records;
      if (contents < 0
          || contents > last - offset
          || more < 0
          || more > (offset - position) / Format.RECORD_HEADER_BYTES + 1) {
        continue;
      }
      budget -= contents;
      if (budget < 0 || isValid(offset)) {
        return offset;
      }
    }
    return -1;
  }
}
