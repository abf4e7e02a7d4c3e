package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.fuzz.Samples;
import dev.starling.fuzz.Target;
import dev.starling.server.internal.BackupReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A backup. It is read as it is, and again with a last line that has the right number of entries
 * and checksum. The only error is {@link BackupException}, and the data survives another backup.
 */
public final class BackupTarget implements Target {
  private static final Path FORMAT_1 =
      Path.of("../compat/src/test/resources/stored/df483cd7/backup");

  /** Collects a backup as a restore does. */
  private static final class Data implements BackupReader.Content {
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> writes =
        new CausalStore.SnapshotBuilder<>(VersionVector.EMPTY);
    final Map<String, Long> counters = new TreeMap<>();
    long entries;

    @Override
    public void history(VersionVector vector) {
      writes = new CausalStore.SnapshotBuilder<>(vector);
    }

    @Override
    public void write(Write<OverlayKey, Value.Dictionary> write, boolean hidden) {
      writes.add(write);
      entries += hidden ? 0 : 1;
    }

    @Override
    public void value(OverlayKey key, Value.Dictionary value) {
      entries++;
    }

    @Override
    public void counter(String name, long value) {
      counters.put(name, value);
      entries++;
    }

    void read(byte[] backup) throws IOException {
      long read = new BackupReader(new ByteArrayInputStream(backup)).read(this);
      assertEquals(entries, read);
    }
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>(List.of(Files.readAllBytes(FORMAT_1)));
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (Delta<OverlayKey, Value.Dictionary> delta : Samples.changes()) {
      store = store.apply(delta);
      seeds.add(seed(store));
    }
    store =
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(
                VersionVector.of(Map.of(), Map.of("old@h", 4L)))
            .toStore();
    for (SharedKind kind : SharedKind.values()) {
      OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, SharedKey.prefix(kind, "c") + "k");
      Value.Dictionary value = new SharedEntry(Value.TRUE, 1_000).toStored();
      store = store.apply(store.put(Replica.of("a@h", 5), 7, key, value));
    }
    seeds.add(seed(store));
    seeds.add(new String(seed(store), UTF_8).getBytes(UTF_16));
    return seeds;
  }

  /** Returns a backup without the current time. */
  private static byte[] seed(CausalStore<OverlayKey, Value.Dictionary> store) throws IOException {
    String text = new String(write(store, Map.of("hits", 3L)), UTF_8);
    byte[] timeless = text.replaceFirst("\"at\":\\d+", "\"at\":1").getBytes(UTF_8);
    Data data = new Data();
    accepts(timeless, data);
    return withEnd(timeless, data.entries);
  }

  @Override
  public boolean check(byte[] input) throws IOException {
    Data data = new Data();
    if (!accepts(input, data)) {
      byte[] repaired = withEnd(input, data.entries);
      data = new Data();
      if (!accepts(repaired, data)) {
        return false;
      }
    }
    CausalStore<OverlayKey, Value.Dictionary> store = data.writes.toStore();
    Data again = new Data();
    again.read(write(store, data.counters));
    assertEquals(store, again.writes.toStore());
    assertEquals(data.counters, again.counters);
    return true;
  }

  private static boolean accepts(byte[] backup, Data data) throws IOException {
    try {
      data.read(backup);
      return true;
    } catch (BackupException e) {
      return false;
    }
  }

  /** Replaces the last line. */
  private static byte[] withEnd(byte[] backup, long entries) {
    String text = new String(backup, ISO_8859_1);
    String before = text.substring(0, text.lastIndexOf('\n', text.length() - 2) + 1);
    CRC32C checksum = new CRC32C();
    checksum.update(before.replace("\n", "").replace("\r", "").getBytes(ISO_8859_1));
    String end = "{\"entries\":" + entries + ",\"checksum\":" + checksum.getValue() + "}\n";
    return (before + end).getBytes(ISO_8859_1);
  }

  private static byte[] write(
      CausalStore<OverlayKey, Value.Dictionary> store, Map<String, Long> counters)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write("a@h", store, counters, out);
    return out.toByteArray();
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 1_000_000 + 2_000L * length;
  }
}
