package dev.starling.swarm.internal.outbox;

import dev.starling.journal.Storage;
import dev.starling.journal.StorageFile;
import dev.starling.swarm.internal.outbox.Change.Place;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The files with the bodies. Only the newest one grows, and only until its process ends or a write
 * fails. A file is deleted when no pending message has its body in it, unless it is marked to be
 * kept because of damage.
 */
final class BodyFiles implements Closeable {
  private static final Pattern NAME =
      Pattern.compile("bodies-([1-9]\\d{0,17})(\\.damaged|\\.cut)?");
  private static final String DAMAGED = ".damaged";
  private static final String CUT = ".cut";

  /** The ending of an empty file beside one that is renamed when it is no longer used. */
  private static final String MARK = "-mark";

  private final Storage storage;
  private final IntSupplier fileBytes;

  /** The size of each file. */
  private final Map<Long, Long> sizes = new TreeMap<>();

  private long newest;

  /** The newest file; null if the next body begins another. */
  private @Nullable StorageFile growing;

  private boolean unsynced;

  BodyFiles(Storage storage, IntSupplier fileBytes) {
    this.storage = storage;
    this.fileBytes = fileBytes;
  }

  private static String name(long file) {
    return "bodies-" + file;
  }

  /**
   * Finds the files of earlier processes.
   *
   * @param used those that the journal names
   */
  void open(Set<Long> used) throws IOException {
    newest = used.stream().reduce(0L, Math::max);
    for (String name : storage.list()) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()) {
        long file = Long.parseLong(parts.group(1));
        newest = Math.max(newest, file);
        if (parts.group(2) == null) {
          sizes.put(file, storage.size(name));
        }
      }
    }
  }

  /** Returns whether there is no file of bodies, apart from those that were renamed. */
  boolean isEmpty() {
    return sizes.isEmpty();
  }

  /** Keeps the files that have more bytes than their records explain. */
  void preserveBeyond(Map<Long, Long> namedBytes) {
    sizes.forEach((file, size) -> {
      if (size > namedBytes.getOrDefault(file, 0L)) {
        preserve(file);
      }
    });
  }

  /**
   * Keeps the files that a lost end of the log may have named, in place of those that were last
   * kept for this reason.
   */
  void preserveNewest(Map<Long, Long> namedBytes) throws IOException {
    for (String name : storage.list()) {
      if (name.startsWith("bodies-") && (name.endsWith(CUT) || name.endsWith(CUT + MARK))) {
        storage.delete(name);
      }
    }
    long lastNamed = namedBytes.keySet().stream().reduce(0L, Math::max);
    sizes.keySet().stream().filter(file -> file >= lastNamed).forEach(file -> mark(file, CUT));
  }

  /** Keeps a file after its last message has ended. */
  void preserve(long file) {
    mark(file, DAMAGED);
  }

  private void mark(long file, String why) {
    try {
      if (storage.size(name(file)) >= 0 && storage.size(name(file) + why + MARK) < 0) {
        storage.open(name(file) + why + MARK, Storage.Mode.CREATE).close();
        storage.syncDirectory();
      }
    } catch (IOException e) {
      // Delivering the other messages matters more.
    }
  }

  /** Returns those of the names that belong to preserved files, by their numbers. */
  static Map<Long, String> kept(List<String> names) {
    Map<Long, String> kept = new TreeMap<>();
    for (String name : names) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()
          && (parts.group(2) != null
              || names.contains(name + DAMAGED + MARK)
              || names.contains(name + CUT + MARK))) {
        kept.put(Long.parseLong(parts.group(1)), name);
      }
    }
    return kept;
  }

  /**
   * Writes bodies, and returns their places.
   *
   * @param copies whether the places get copies, which saves the sync
   */
  List<Place> write(List<byte[]> bodies, boolean copies) throws IOException {
    StorageFile file = growing;
    if (file == null
        || file.size() >= fileBytes.getAsInt()
        || file.size() != storage.size(name(newest))) {
      file = begin();
    }
    int start = (int) file.size();
    ByteBuffer all = ByteBuffer.allocate(bodies.stream().mapToInt(body -> body.length).sum());
    List<Place> places = new ArrayList<>();
    for (byte[] body : bodies) {
      places.add(
          new Place(
              newest, start + all.position(), body.length, checksum(body), copies ? body : null));
      all.put(body);
    }
    sizes.put(newest, (long) start + all.position());
    for (all.flip(); all.hasRemaining(); ) {
      file.write(all);
    }
    unsynced = true;
    if (!copies) {
      sync();
    }
    return places;
  }

  /** Makes the growing file durable. */
  void sync() throws IOException {
    if (growing != null && unsynced) {
      growing.force();
      unsynced = false;
    }
  }

  private StorageFile begin() throws IOException {
    close();
    sizes.put(++newest, 0L);
    StorageFile file = storage.open(name(newest), Storage.Mode.CREATE);
    growing = file;
    storage.syncDirectory();
    return file;
  }

  /** Returns the bodies at some places, except for those that are damaged. */
  Map<Place, byte[]> read(List<Place> places) throws IOException {
    Map<Place, byte[]> bodies = new HashMap<>();
    Map<Long, List<Place>> byFile = new HashMap<>();
    for (Place place : places) {
      byte[] copy = place.copy();
      if (copy == null) {
        byFile.computeIfAbsent(place.file(), file -> new ArrayList<>()).add(place);
      } else {
        bodies.put(place, copy);
      }
    }
    for (List<Place> inOne : byFile.values()) {
      String name = name(inOne.get(0).file());
      if (storage.size(name) >= 0) {
        try (StorageFile file = storage.open(name, Storage.Mode.READ)) {
          for (Place place : inOne) {
            read(file, place).ifPresent(body -> bodies.put(place, body));
          }
        }
      }
    }
    return bodies;
  }

  private static Optional<byte[]> read(StorageFile file, Place place) throws IOException {
    ByteBuffer body = ByteBuffer.allocate(place.length());
    while (body.hasRemaining()) {
      if (file.read(body, (long) place.offset() + body.position()) < 0) {
        return Optional.empty();
      }
    }
    return Optional.of(body.array()).filter(bytes -> checksum(bytes) == place.checksum());
  }

  static int checksum(byte[] body) {
    CRC32C sum = new CRC32C();
    sum.update(body);
    return (int) sum.getValue();
  }

  /** Deletes all files but these and the growing one. */
  void keepOnly(Set<Long> used) throws IOException {
    for (long file : List.copyOf(sizes.keySet())) {
      if (!used.contains(file) && !isGrowing(file)) {
        remove(name(file));
        sizes.remove(file);
      }
    }
  }

  private void remove(String name) throws IOException {
    for (String kept : List.of(name + DAMAGED, name + CUT)) {
      if (storage.size(kept + MARK) >= 0 && storage.size(name) >= 0) {
        storage.rename(name, kept);
        storage.syncDirectory();
        storage.delete(kept + MARK);
        return;
      }
    }
    storage.delete(name);
  }

  private boolean isGrowing(long file) {
    return growing != null && file == newest;
  }

  /** Returns the file with the smallest share of pending bodies, if most of all space is wasted. */
  Optional<Long> wasteful(Map<Long, Long> liveBytes) {
    if (sum(sizes) <= 2 * sum(liveBytes) + 4L * fileBytes.getAsInt()) {
      return Optional.empty();
    }
    return sizes.entrySet().stream()
        .filter(file -> !isGrowing(file.getKey()))
        .min(
            Comparator.comparingDouble(
                file -> (double) liveBytes.getOrDefault(file.getKey(), 0L) / file.getValue()))
        .map(Map.Entry::getKey);
  }

  private static long sum(Map<Long, Long> byFile) {
    return byFile.values().stream().mapToLong(bytes -> bytes).sum();
  }

  /** Ends the growing file. */
  @Override
  public void close() throws IOException {
    StorageFile file = growing;
    growing = null;
    if (file != null) {
      file.close();
    }
  }
}
