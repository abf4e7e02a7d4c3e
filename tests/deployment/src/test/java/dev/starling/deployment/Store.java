package dev.starling.deployment;

import dev.starling.core.api.Ack;
import dev.starling.server.backup.BackupWriter;
import dev.starling.server.backup.Restore;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.CompletionStage;

/** The shared data of the {@link Service}: lasting entries, sessions that expire, and a counter. */
final class Store {
  /** The life of a session. */
  static final int SESSION_LEASES = 3;

  private final Swarm swarm;
  private final Duration sessionLife;
  private final SharedMap<Integer, String> entries;
  private final SharedMap<Integer, String> sessions;
  private final SharedCounter counter;

  /** Opens the data. Its writes wait for a majority. */
  Store(Swarm swarm, Duration lease) {
    this.swarm = swarm;
    sessionLife = lease.multipliedBy(SESSION_LEASES);
    entries = swarm.map("entries", Integer.class, String.class).withAck(Ack.MAJORITY, lease);
    sessions = swarm.map("sessions", Integer.class, String.class).withAck(Ack.MAJORITY, lease);
    counter = swarm.counter("count").withAck(Ack.MAJORITY, lease);
  }

  CompletionStage<?> write(String operation, int key) {
    return switch (operation) {
      case "put" -> entries.put(key, value(key));
      case "remove" -> entries.remove(key);
      case "session" -> sessions.put(key, value(key), sessionLife);
      case "add" -> counter.add(1);
      default -> throw new IllegalArgumentException("unknown operation " + operation);
    };
  }

  /** Returns the count, the keys of the entries, and the keys of the sessions. */
  String read() {
    return counter.value() + " " + keys(entries) + " " + keys(sessions);
  }

  void backUp(Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      BackupWriter.write(swarm, out);
    }
  }

  void restore(Path file) throws IOException, InterruptedException {
    try (InputStream in = Files.newInputStream(file)) {
      Restore.read(swarm, in).apply(Restore.Mode.MERGE, (done, total) -> {});
    }
  }

  /** Leaves out keys with a wrong value, which then count as lost. */
  private static String keys(SharedMap<Integer, String> map) {
    BitSet keys = new BitSet();
    map.entries().forEach((key, value) -> keys.set(key, value.equals(value(key))));
    return Numbers.format(keys);
  }

  private static String value(int key) {
    return ("value of " + key + " ").repeat(10);
  }
}
