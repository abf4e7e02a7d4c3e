package dev.starling.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.fuzz.Parts;
import dev.starling.fuzz.Target;
import dev.starling.testkit.disk.VirtualDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * The files of a journal, as {@link Parts}: the name of each, and its content. A directory of a
 * later release is refused and unchanged. Any other opens if a number is left for its next file,
 * and then keeps its records and new ones.
 *
 * <p>If a name begins with {@link #REPAIR}, each checksum in the input is the difference to the
 * right one. So a changed record stays valid, and its checksum can still be damaged.
 */
public final class JournalFilesTarget implements Target {
  private static final String REPAIR = "+";
  private static final byte[] RECORD = {1, 2, 3};

  @Override
  public List<byte[]> seeds() throws JournalException {
    List<byte[]> seeds = new ArrayList<>();
    VirtualDisk disk = disk(Map.of());
    try (Journal journal = Journal.open(disk, Options.DEFAULT).journal()) {
      journal.append(RECORD);
      journal.append(new byte[0]);
      journal.sync();
      Map<String, byte[]> generations = new TreeMap<>(disk.files());
      addSeeds(generations, seeds);
      journal.checkpoint(List.of(RECORD, RECORD));
      journal.writeAside(List.of(RECORD, RECORD));
      journal.append(RECORD);
      journal.sync();
      generations.putAll(disk.files());
      addSeeds(generations, seeds);
    }
    addSeeds(new TreeMap<>(disk.files()), seeds);
    return seeds;
  }

  private static void addSeeds(Map<String, byte[]> files, List<byte[]> seeds) {
    for (String prefix : List.of("", REPAIR)) {
      List<byte[]> parts = new ArrayList<>();
      files.forEach((name, content) -> {
        parts.add((prefix + name).getBytes(ISO_8859_1));
        parts.add(prefix.isEmpty() ? content : toggleChecksums(name, content));
      });
      seeds.add(Parts.join(parts));
    }
  }

  @Override
  public boolean check(byte[] input) throws JournalException {
    Map<String, byte[]> files = files(input);
    VirtualDisk disk = disk(files);
    OpenedJournal first;
    try {
      first = Journal.open(disk, Options.DEFAULT);
    } catch (JournalException e) {
      if (!e.getMessage().contains("highest possible number")) {
        assertEquals(JournalException.Reason.NEWER_FORMAT, e.reason(), e.getMessage());
        assertEquals(text(files), text(disk.files()));
      }
      return false;
    }
    List<byte[]> expected = new ArrayList<>(first.records());
    assertEquals(expected.size(), first.report().records());
    try (Journal journal = first.journal()) {
      journal.append(RECORD);
      expected.add(RECORD);
    }
    OpenedJournal second = Journal.open(disk, Options.DEFAULT);
    assertEquals(text(expected), text(second.records()));
    assertEquals(List.of(), second.report().findings());
    assertTrue(second.report().setAside().containsAll(first.report().setAside()));
    assertEquals(
        second.report().setAside().size(),
        SetAsideFile.in(disk).stream().mapToInt(group -> group.files().size()).sum());
    return first.report().records() > 0;
  }

  private static Map<String, byte[]> files(byte[] input) {
    Map<String, byte[]> files = new TreeMap<>();
    List<byte[]> parts = Parts.split(input);
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      String name = new String(parts.get(i), ISO_8859_1);
      byte[] content = parts.get(i + 1);
      if (name.startsWith(REPAIR)) {
        name = name.substring(REPAIR.length());
        content = toggleChecksums(name, content);
      }
      files.put(name, content);
    }
    return files;
  }

  /** Returns a file in which each checksum is combined with the right one by exclusive or. */
  private static byte[] toggleChecksums(String file, byte[] content) {
    FileName name = FileName.parse(file);
    if (name == null || content.length < Format.HEADER_BYTES) {
      return content;
    }
    ByteBuffer bytes = ByteBuffer.wrap(content.clone());
    int checked = Format.HEADER_BYTES - Long.BYTES;
    bytes.putLong(checked, bytes.getLong(checked) ^ Format.checksum(bytes.slice(0, checked)));
    for (int at = Format.HEADER_BYTES; at + Format.RECORD_HEADER_BYTES <= content.length; ) {
      int start = at + Format.RECORD_HEADER_BYTES;
      int length = Format.contentsBytes(bytes.getInt(at));
      if (length < 0 || length > content.length - start) {
        break;
      }
      ByteBuffer context =
          Format.context(name.kind(), name.generation(), bytes.getInt(at), bytes.getInt(at + 4));
      long checksum = Format.checksum(context, bytes.slice(start, length));
      bytes.putLong(at + 8, bytes.getLong(at + 8) ^ checksum);
      at = start + length;
    }
    return bytes.array();
  }

  private static VirtualDisk disk(Map<String, byte[]> files) {
    VirtualDisk disk = new VirtualDisk(new Random(1), 512);
    disk.restore(files);
    return disk;
  }

  private static List<String> text(List<byte[]> records) {
    return records.stream().map(HexFormat.of()::formatHex).toList();
  }

  private static Map<String, String> text(Map<String, byte[]> files) {
    Map<String, String> text = new TreeMap<>();
    files.forEach((name, content) -> text.put(name, HexFormat.of().formatHex(content)));
    return text;
  }

  /** Each file that is opened has a buffer. */
  @Override
  public long maxAllocatedBytes(int length) {
    return 4_000_000 + 20_000L * length;
  }
}
