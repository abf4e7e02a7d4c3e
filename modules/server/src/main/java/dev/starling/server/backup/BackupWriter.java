package dev.starling.server.backup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.server.internal.BackupGuard;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.ExactJson;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.internal.SavedValues;
import dev.starling.server.json.Json;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.OwnerJson;
import dev.starling.swarm.Swarm;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import tools.jackson.core.JsonGenerator;

/**
 * Writes a backup: the live writes of a snapshot with their dots, and its version vector. Needs no
 * copy of the data.
 */
public final class BackupWriter {
  /** The format that this class writes, unless an entry ends with a lease. Then it is 3. */
  public static final int FORMAT = 2;

  /** Longer than the default search of a first node whose partners do not answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private static final int WRITES_AT_ONCE = 256;
  private static final int MANY_WRITERS = 10_000;

  private final OutputStream out;
  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final CRC32C checksum = new CRC32C();

  /** The positions of the writers. Of a long vector, only those with a live write are kept. */
  private final Map<Replica, Integer> writers = new HashMap<>();

  private int nextPosition;
  private long entries;

  private BackupWriter(OutputStream out, CausalStore<OverlayKey, Value.Dictionary> store) {
    this.out = out;
    this.store = store;
  }

  /**
   * Writes all shared data that a node has now. Blocks until {@code out} has taken it, and does not
   * close {@code out}. Opening a file empties it, so give each backup a new file.
   *
   * <p>A node that has just begun empty first ends its search for other nodes. This method waits up
   * to 20 s for that.
   *
   * @throws BackupException if the node has begun empty, and still waits for the data of its swarm
   *     or for the history of its restricted leaves, or if only a leader could tell whether its
   *     last atomic calls count. Nothing is written then
   */
  public static void write(Swarm swarm, OutputStream out) throws IOException {
    write(swarm, out, false);
  }

  /**
   * Same as {@link #write(Swarm, OutputStream)}.
   *
   * @param incomplete whether to save at once what the node has, even if it still waits for data
   */
  public static void write(Swarm swarm, OutputStream out, boolean incomplete) throws IOException {
    String lack = incomplete ? null : BackupGuard.lack(swarm, PATIENCE);
    if (lack != null) {
      throw new BackupException(
          ("%s %s, so its backup would be incomplete; to save it anyway, call"
                  + " BackupWriter.write(swarm, out, true) or \"starling backup --incomplete\"")
              .formatted(swarm.self().name(), lack));
    }
    OverlaySnapshot snapshot = swarm.overlay().snapshot();
    write(swarm.self().name(), snapshot.store(), swarm.overlay().raw().counters(snapshot), out);
  }

  static void write(
      String node,
      CausalStore<OverlayKey, Value.Dictionary> store,
      Map<String, Long> counters,
      OutputStream out)
      throws IOException {
    BackupWriter writer = new BackupWriter(new BufferedOutputStream(out), store);
    writer.writeHeading(node);
    writer.writeHistory();
    writer.writeEntries();
    writer.writeCounters(counters);
    writer.writeEnd();
  }

  private void writeHeading(String node) throws IOException {
    int format = hasOwners() ? BackupReader.FORMAT_WITH_OWNERS : FORMAT;
    writeLine(json ->
        json.writeNumberProperty("backup", format)
            .writeStringProperty("node", node)
            .writeNumberProperty("at", System.currentTimeMillis()));
  }

  private boolean hasOwners() {
    boolean[] found = {false};
    store.forEachKey(key ->
        store.writes(key).forEach(write -> found[0] |= SavedValues.isOwned(key, write.value())));
    return found[0];
  }

  private void writeHistory() throws IOException {
    for (Map.Entry<String, Long> retired : new TreeMap<>(store.vector().retired()).entrySet()) {
      writeLine(json ->
          json.writeStringProperty("retired", retired.getKey())
              .writeNumberProperty("incarnation", retired.getValue()));
    }
    Set<Replica> live = new HashSet<>();
    boolean isLong = store.vector().size() > MANY_WRITERS;
    if (isLong) {
      store.forEachKey(key -> store.writes(key).forEach(write -> live.add(write.dot().replica())));
    }
    for (VersionVector ofNode : store.vector().byNode().values()) {
      for (Map.Entry<Replica, Long> writer : ofNode.toMap().entrySet()) {
        writeWriter(writer.getKey(), writer.getValue());
        if (isLong && !live.contains(writer.getKey())) {
          writers.remove(writer.getKey());
        }
      }
    }
  }

  private void writeWriter(Replica writer, long changes) throws IOException {
    writers.put(writer, nextPosition++);
    writeLine(json ->
        json.writeStringProperty("writer", writer.node())
            .writeNumberProperty("incarnation", writer.incarnation())
            .writeNumberProperty("changes", changes));
  }

  private void writeEntries() throws IOException {
    int from = 0;
    do {
      List<Write<OverlayKey, Value.Dictionary>> range = store.range(from, WRITES_AT_ONCE);
      for (Write<OverlayKey, Value.Dictionary> write : range) {
        if (!writers.containsKey(write.dot().replica())) {
          writeWriter(write.dot().replica(), 0); // It is retired.
        }
        writeLine(json -> writeEntry(write, json));
      }
      from = range.isEmpty() ? 0 : CausalStore.hash(range.get(range.size() - 1).key()) + 1;
    } while (from != 0);
  }

  private void writeEntry(Write<OverlayKey, Value.Dictionary> write, JsonGenerator json) {
    OverlayKey key = write.key();
    SharedKey place = SharedKey.of(key);
    boolean isInternal = isInternal(key);
    SharedEntry entry = isInternal ? null : SharedEntry.of(write.value());
    if (place != null && entry != null && entry.toStored().equals(write.value())) {
      json.writeStringProperty("kind", JsonNames.of(place.kind()))
          .writeStringProperty("name", place.collection())
          .writeStringProperty("key", place.key());
      ExactJson.write(entry.value(), json.writeName("value"));
      if (entry.ttlMillis() > 0) {
        json.writeNumberProperty("ttlMs", entry.ttlMillis());
      }
      OwnerJson.of(entry.owner())
          .ifPresent(owner -> json.writeName("owner").writeRawValue(Json.text(owner)));
    } else {
      json.writeStringProperty("kind", JsonNames.of(key.kind()))
          .writeStringProperty("id", key.id());
      ExactJson.write(write.value(), json.writeName("value"));
    }
    long[] by = {
      writers.getOrDefault(write.dot().replica(), 0), write.dot().counter(), write.stamp()
    };
    json.writeName("by").writeArray(by, 0, by.length);
    if (isInternal || !write.dot().equals(Objects.requireNonNull(store.write(key)).dot())) {
      json.writeBooleanProperty("hidden", true);
    } else {
      entries++;
    }
  }

  /** Returns whether a key belongs to a part of a counter, or to the node's own bookkeeping. */
  static boolean isInternal(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return place == null ? SharedKey.isShared(key) : place.kind() == SharedKind.COUNTER;
  }

  private void writeCounters(Map<String, Long> counters) throws IOException {
    for (Map.Entry<String, Long> counter : counters.entrySet()) {
      entries++;
      writeLine(json ->
          json.writeStringProperty("kind", "counter")
              .writeStringProperty("name", counter.getKey())
              .writeNumberProperty("value", counter.getValue()));
    }
  }

  private void writeEnd() throws IOException {
    writeLine(json ->
        json.writeNumberProperty("entries", entries)
            .writeNumberProperty("checksum", checksum.getValue()));
    out.flush();
  }

  private void writeLine(Consumer<JsonGenerator> fields) throws IOException {
    line.reset();
    try (JsonGenerator json = JsonValueWriter.generator(line)) {
      fields.accept(json.writeStartObject());
      json.writeEndObject();
    }
    byte[] bytes = line.toByteArray();
    checksum.update(bytes);
    out.write(bytes);
    out.write('\n');
  }
}
