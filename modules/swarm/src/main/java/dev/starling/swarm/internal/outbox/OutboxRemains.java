package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.Value;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.Gap;
import dev.starling.journal.SetAsideFile;
import dev.starling.journal.Storage;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.outbox.Change.Row;
import dev.starling.swarm.internal.wire.ValueCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * What an outbox has kept of a damaged file, for {@code starling recover}.
 *
 * @param file its path in the data directory
 * @param lostRecords how many records of a snapshot or log are lost at least
 * @param bodies the readable ones whose record is gone, because it is lost or because the message
 *     had ended before the last snapshot
 */
public record OutboxRemains(String file, long lostRecords, List<Value> bodies) {
  private static final Pattern RECORDS =
      Pattern.compile("(snapshot|log)-[1-9]\\d{0,17}\\.(damaged|cut)-[1-9]\\d{0,8}");

  /**
   * Passes on one file at a time. Changes nothing, and is safe while a node uses the directory.
   *
   * @throws SwarmException if a file cannot be read
   */
  public static void in(Path dataDirectory, Consumer<OutboxRemains> reader) {
    Path directory = dataDirectory.resolve(OutboxThread.FOLDER);
    try {
      if (Files.isDirectory(directory)) {
        read(directory, reader);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new SwarmException("cannot read the outbox: " + e.getMessage(), e);
    }
  }

  private static void read(Path directory, Consumer<OutboxRemains> reader) throws IOException {
    Storage storage = DirectoryStorage.at(directory);
    List<String> names = storage.list().stream().sorted().toList();
    Map<Long, Map<Integer, Integer>> lengths = new HashMap<>();
    Consumer<byte[]> notePlace =
        record -> {
          if (ChangeFormat.decode(record) instanceof Row row) {
            lengths
                .computeIfAbsent(row.place().file(), file -> new HashMap<>())
                .put(row.place().offset(), row.place().length());
          }
        };
    long allLost = 0;
    for (String name : names.stream().filter(RECORDS.asMatchPredicate()).toList()) {
      List<Gap> gaps = new ArrayList<>();
      SetAsideFile.scan(storage, name, notePlace, gaps::add);
      long lost = gaps.stream().mapToLong(Gap::records).sum();
      allLost += lost;
      reader.accept(new OutboxRemains(OutboxThread.FOLDER + "/" + name, lost, List.of()));
    }
    for (Map.Entry<Long, String> kept : BodyFiles.kept(names).entrySet()) {
      Map<Integer, Integer> named = lengths.getOrDefault(kept.getKey(), Map.of());
      List<Value> bodies =
          allLost == 0 ? List.of() : bodiesBeside(named, directory.resolve(kept.getValue()));
      reader.accept(new OutboxRemains(OutboxThread.FOLDER + "/" + kept.getValue(), 0, bodies));
    }
  }

  private static List<Value> bodiesBeside(Map<Integer, Integer> lengthByOffset, Path file)
      throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    TreeMap<Integer, Integer> named = new TreeMap<>(lengthByOffset);
    named.put(bytes.length, 0);
    List<Value> bodies = new ArrayList<>();
    int start = 0;
    for (Map.Entry<Integer, Integer> next : named.headMap(bytes.length, true).entrySet()) {
      if (start < next.getKey()) {
        decode(Unpooled.wrappedBuffer(bytes, start, next.getKey() - start), bodies);
      }
      start = next.getKey() + next.getValue();
    }
    return bodies;
  }

  private static void decode(ByteBuf terms, List<Value> bodies) {
    try {
      while (terms.isReadable()) {
        bodies.add(ValueCodec.fromExactTerm(new TermDecoder(TermLimits.DEFAULT).decode(terms)));
      }
    } catch (TermFormatException | IllegalArgumentException e) {
      // Without a record, nothing tells where the next body begins.
    }
  }
}
