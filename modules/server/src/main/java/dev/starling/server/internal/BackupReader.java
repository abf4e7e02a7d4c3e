package dev.starling.server.internal;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.erldist.connection.NodeName;
import dev.starling.server.backup.BackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a backup in format 1, 2 or 3, one entry at a time. Only {@link #read} knows, at its end,
 * whether the backup is whole: act on the entries after it has returned. Not thread-safe.
 */
public final class BackupReader {
  /** Format 2 with the field "owner". An older reader would skip it, and restore such an entry. */
  public static final int FORMAT_WITH_OWNERS = 3;

  /** Ends an endless input. A store has a million ids, and few concurrent writes. */
  private static final int MAX_RECORDS = 8 * OverlayLimits.DEFAULT.maxKeys();

  /** While it is read, and without its name. */
  private static final int BYTES_OF_A_WRITER = 200;

  /** An old fleet has a writer for each start. */
  private static final long MAX_WRITERS = Math.max(100_000, Runtime.getRuntime().maxMemory() / 512);

  /** Ends an endless history within seconds. A node warns of a tenth as many writers. */
  private static final long MAX_HISTORY_LINES = Math.max(2_500_000, MAX_WRITERS);

  /** A parser keeps each name of a field that it has seen, so it is replaced after this much. */
  private static final int BYTES_OF_A_PARSER = 2 << 20;

  // Nodes refuse higher numbers from their peers, so a restore must not bring them into a swarm.
  private static final long MAX_CHANGES = 1L << 53;
  private static final long MAX_STAMP = 1L << 62;
  private static final long MAX_INCARNATION_AHEAD_MICROS = TimeUnit.DAYS.toMicros(99 * 365);

  private final CheckedLines lines;
  private JsonParser json;
  private long parserStart;
  private final Map<Replica, Long> changes = new HashMap<>();
  private final Map<String, Long> retired = new HashMap<>();
  private final List<Replica> writers = new ArrayList<>();
  private @Nullable VersionVector history;
  private final long maxWriters;
  private long nameBytes;

  /** Whether the history is too long for the heap, so that only values are passed on. */
  private boolean skipsHistory;

  private int format;
  private String node = "";
  private long atMillis;
  private long entries;

  /** Receives the content of a backup. */
  public interface Content {
    /** Receives a value that readers see: an entity, waypoint, annotation, or map or set entry. */
    default void value(OverlayKey key, Value.Dictionary value) throws IOException {}

    /** Receives the value of a counter. */
    default void counter(String name, long value) throws IOException {}

    /** Receives the version vector, before all writes. Not called for format 1. */
    default void history(VersionVector vector) throws IOException {}

    /**
     * Receives a write of format 2. By default passes it to {@link #value} unless it is hidden.
     *
     * @param hidden whether it is a part of a counter, or lost against a concurrent write
     */
    default void write(Write<OverlayKey, Value.Dictionary> write, boolean hidden)
        throws IOException {
      if (!hidden) {
        value(write.key(), write.value());
      }
    }
  }

  /**
   * Reads the heading. The caller closes {@code in}.
   *
   * @throws BackupException if the input is no backup, or has a format that this release lacks
   */
  public BackupReader(InputStream in) throws IOException {
    this(in, MAX_WRITERS);
  }

  /** Same, and skips a history of more than {@code maxWriters} writers. */
  public BackupReader(InputStream in, long maxWriters) throws IOException {
    this.maxWriters = maxWriters;
    lines = new CheckedLines(in);
    json = parser(lines);
    long version;
    try {
      Line heading = required(next(), "backup");
      version = required(heading.backup, "backup");
      node = Objects.requireNonNullElse(heading.node, "");
      atMillis = heading.atMillis;
    } catch (JacksonIOException e) {
      throw e.getCause() instanceof BackupException ? noBackup() : e.getCause();
    } catch (JacksonException | IllegalArgumentException e) {
      throw noBackup();
    }
    if (version < 1 || version > FORMAT_WITH_OWNERS) {
      throw new BackupException(
          "is a backup in format " + version + ", but this release reads only formats 1 to 3");
    }
    format = (int) version;
  }

  private static JsonParser parser(InputStream in) {
    JsonFactory factory =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNumberLength(3 * OverlayLimits.DEFAULT.maxValueBytes())
                    .maxNameLength(CheckedLines.MAX_RECORD_BYTES)
                    .build())
            .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
            .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
            .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .build();
    return factory.createParser(ObjectReadContext.empty(), in);
  }

  private static BackupException noBackup() {
    return new BackupException(
        "is no backup: its first line is not {\"backup\":…}; unpack it if it is compressed,"
            + " or save it as UTF-8 if it is UTF-16 without a byte order mark");
  }

  /** Returns the format: 1 has only values, 2 also their causal history, 3 also owners. */
  public int format() {
    return format;
  }

  /** Returns when the backup was made; 0 if it does not tell. */
  public long atMillis() {
    return atMillis;
  }

  /** Returns the name of the node that wrote the backup. */
  public String node() {
    return node;
  }

  /**
   * Reads the rest of the input. The history need not fit the heap, unless the content overrides
   * {@link Content#history} or {@link Content#write}.
   *
   * @return the number of visible values and counters
   * @throws BackupException if the backup is damaged or incomplete
   */
  public long read(Content content) throws IOException {
    return read(content, needsHistory(content));
  }

  /** Such content would lose data silently if it got only the values. */
  private static boolean needsHistory(Content content) {
    return Arrays.stream(content.getClass().getMethods())
        .filter(method -> method.getDeclaringClass() != Content.class)
        .anyMatch(method -> method.getName().equals("history") || method.getName().equals("write"));
  }

  /** Returns why the history was left out; null if it was not. */
  public @Nullable String whyHistoryIsSkipped() {
    return skipsHistory
        ? "has more than "
            + maxWriters
            + " writers, which need a larger heap (-Xmx), or a restore with --values-only"
        : null;
  }

  public long read(Content content, boolean needsHistory) throws IOException {
    if (content instanceof SavedValues values) {
      values.madeAt(atMillis);
    }
    try {
      long ofHistory = 0;
      for (long records = 0; records < MAX_RECORDS + ofHistory; records++) {
        Line line = next();
        if (line == null) {
          throw incomplete();
        } else if (line.entries != null) {
          checkEnd(line);
          beginEntries(content);
          return entries;
        } else if (line.kind == null && format > 1) {
          readHistory(line);
          if (skipsHistory && needsHistory) {
            throw new BackupException(String.valueOf(whyHistoryIsSkipped()));
          }
          if (++ofHistory > MAX_HISTORY_LINES) {
            throw new BackupException(
                "has more than %s lines of history; if it is not damaged, it needs a larger heap (-Xmx)"
                    .formatted(MAX_HISTORY_LINES));
          }
        } else {
          readEntry(line, content);
        }
      }
      throw damaged("there are more than " + MAX_RECORDS + " lines");
    } catch (JacksonIOException e) {
      throw e.getCause();
    } catch (JacksonException e) {
      throw lines.hasEnded() ? incomplete() : damaged(e.getOriginalMessage());
    } catch (IllegalArgumentException e) {
      if (e instanceof OverlayException full && full.reason() == OverlayException.Reason.FULL) {
        throw e; // From the content, not from the backup.
      }
      throw damaged(e.getMessage());
    }
  }

  private static BackupException incomplete() {
    return new BackupException("is incomplete; it was not written to its end");
  }

  private BackupException damaged(@Nullable String why) {
    return new BackupException("is damaged in line " + lines.line() + ": " + why);
  }

  private void checkEnd(Line end) throws BackupException {
    long announced = required(end.entries, "entries");
    if (announced != entries) {
      throw new BackupException(
          "is incomplete or was edited: it has %s entries instead of %s"
              .formatted(entries, announced));
    }
    if (format > 1 && required(end.checksum, "checksum") != lines.checksumBeforeLine()) {
      throw new BackupException("is damaged or was edited: its checksum is wrong");
    }
    if (json.nextToken() != null) {
      throw damaged("something follows the end of the backup");
    }
  }

  private void readHistory(Line line) {
    long latest = 1_000 * System.currentTimeMillis() + MAX_INCARNATION_AHEAD_MICROS;
    long incarnation = inRange(required(line.incarnation, "incarnation"), latest, "incarnation");
    if (history != null && (line.retired != null || line.changes != 0)) {
      throw new IllegalArgumentException("the history must precede the entries");
    }
    if (skipsHistory) {
      return;
    }
    if (line.retired != null) {
      retired.put(nodeName(line.retired), incarnation);
      nameBytes += line.retired.length();
    } else {
      String name = nodeName(required(line.writer, "writer"));
      String previous = writers.isEmpty() ? "" : writers.get(writers.size() - 1).node();
      // The starts of a node share one copy of its name.
      Replica writer = Replica.of(name.equals(previous) ? previous : name, incarnation);
      nameBytes += name.equals(previous) ? 0 : name.length();
      writers.add(writer);
      changes.put(writer, inRange(line.changes, MAX_CHANGES, "changes"));
    }
    if (writers.size() + retired.size() + nameBytes / BYTES_OF_A_WRITER > maxWriters) {
      skipsHistory = true;
      history = null;
      writers.clear();
      changes.clear();
      retired.clear();
    }
  }

  private static String nodeName(String name) {
    return NodeName.parse(name).toString();
  }

  private void beginEntries(Content content) throws IOException {
    if (history == null && format > 1 && !skipsHistory) {
      history = VersionVector.of(changes, retired);
      content.history(history);
    }
  }

  private void readEntry(Line line, Content content) throws IOException {
    beginEntries(content);
    String kind = required(line.kind, "kind");
    Value value = required(line.value, "value");
    if (kind.equals("counter")) {
      String name = required(line.name, "name");
      OverlayLimits.checkId(name);
      if (!(value instanceof Value.Int count) || count.value().bitLength() >= Long.SIZE) {
        throw new IllegalArgumentException("the value of a counter is a 64-bit integer");
      }
      content.counter(name, count.value().longValue());
      entries++;
      return;
    }
    OverlayKey key = key(kind, line);
    OverlayLimits.checkId(key.id());
    Value stored =
        line.id == null ? new SharedEntry(value, line.ttlMillis, line.owner).toStored() : value;
    if (!(stored instanceof Value.Dictionary map)) {
      throw new IllegalArgumentException("the value is not an object");
    }
    if (line.id != null && SharedKey.isShared(key) && !isSavedById(key, map, line.hidden)) {
      throw SharedKey.reservedId();
    }
    if (history == null) {
      if (!skipsHistory || !line.hidden) {
        content.value(key, map);
      }
    } else {
      OverlayLimits.DEFAULT.checkValue(map);
      long[] by = required(line.by, "by");
      Replica writer = writers.get((int) inRange(by[0], writers.size() - 1L, "the writer"));
      Dot dot = new Dot(writer, inRange(by[1], MAX_CHANGES, "the change"));
      if (!history.contains(dot)) {
        throw new IllegalArgumentException("the history lacks the change " + dot);
      }
      content.write(
          new Write<>(dot, inRange(by[2], MAX_STAMP, "the stamp"), key, map), line.hidden);
    }
    if (content instanceof SavedValues values && !AtomicEntries.includes(key)) {
      long writtenMillis = line.by == null ? atMillis : HybridClock.millisOf(line.by[2]);
      values.saved(key, map, writtenMillis, line.hidden);
    }
    entries += line.hidden ? 0 : 1;
  }

  /**
   * Returns whether a node would have saved a reserved id in the line of an annotation. Besides
   * hidden entries, it does so for a value in a map or set that no line of those kinds can hold.
   */
  private boolean isSavedById(OverlayKey key, Value.Dictionary stored, boolean hidden) {
    SharedKey place = SharedKey.of(key);
    SharedEntry entry = SharedEntry.of(stored);
    boolean isOfAnotherForm =
        place != null
            && place.kind() != SharedKind.COUNTER
            && (entry == null || !entry.toStored().equals(stored));
    return format > 1 && (hidden || isOfAnotherForm);
  }

  private static OverlayKey key(String kind, Line line) {
    return switch (kind) {
      case "entity" -> new OverlayKey(OverlayKind.ENTITY, required(line.id, "id"));
      case "waypoint" -> new OverlayKey(OverlayKind.WAYPOINT, required(line.id, "id"));
      case "annotation" -> new OverlayKey(OverlayKind.ANNOTATION, required(line.id, "id"));
      case "map" -> sharedKey(SharedKind.MAP, line);
      case "set" -> sharedKey(SharedKind.SET, line);
      default -> throw new IllegalArgumentException("the kind is unknown");
    };
  }

  private static OverlayKey sharedKey(SharedKind kind, Line line) {
    String prefix = SharedKey.prefix(kind, required(line.name, "name"));
    return new OverlayKey(OverlayKind.ANNOTATION, prefix.concat(required(line.key, "key")));
  }

  private static <T> T required(@Nullable T value, String field) {
    if (value == null) {
      throw new IllegalArgumentException("\"" + field + "\" is missing");
    }
    return value;
  }

  private static long inRange(long number, long max, String what) {
    if (number < 0 || number > max) {
      throw new IllegalArgumentException(what + " must be 0 to " + max + ", but is " + number);
    }
    return number;
  }

  /** The fields of all types of lines. */
  private static final class Line {
    @Nullable Long backup;
    @Nullable String node;
    long atMillis;
    @Nullable String retired;
    @Nullable String writer;
    @Nullable Long incarnation;
    long changes;
    @Nullable String kind;
    @Nullable String id;
    @Nullable String name;
    @Nullable String key;
    @Nullable Value value;
    long ttlMillis;
    @Nullable Owner owner;
    long @Nullable [] by;
    boolean hidden;
    @Nullable Long entries;
    @Nullable Long checksum;
  }

  /** Returns the next line; null at the end of the input. */
  private @Nullable Line next() {
    if (lines.bytes() - parserStart > BYTES_OF_A_PARSER) {
      ByteArrayOutputStream unparsed = new ByteArrayOutputStream();
      json.releaseBuffered(unparsed);
      json =
          parser(new SequenceInputStream(new ByteArrayInputStream(unparsed.toByteArray()), lines));
      parserStart = lines.bytes();
    }
    lines.beginRecord();
    JsonToken first = json.nextToken();
    if (first == null) {
      return null;
    } else if (first != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException("this is not an object");
    }
    Line line = new Line();
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      json.nextToken();
      switch (field) {
        case "kind" -> line.kind = text();
        case "id" -> line.id = text();
        case "name" -> line.name = text();
        case "key" -> line.key = text();
        case "value" -> line.value = ExactJson.read(json, format);
        case "ttlMs" -> line.ttlMillis = inRange(integer(), SharedEntry.MAX_TTL.toMillis(), field);
        case "owner" -> line.owner = owner();
        case "by" -> line.by = threeIntegers();
        case "hidden" -> line.hidden = json.getBooleanValue();
        case "backup" -> line.backup = integer();
        case "node" -> line.node = text();
        case "at" -> line.atMillis = optionalInteger();
        case "retired" -> line.retired = text();
        case "writer" -> line.writer = text();
        case "incarnation" -> line.incarnation = integer();
        case "changes" -> line.changes = integer();
        case "entries" -> line.entries = integer();
        case "checksum" -> line.checksum = integer();
        default -> json.skipChildren();
      }
    }
    return line;
  }

  private Owner owner() {
    if (ExactJson.read(json, format) instanceof Value.Dictionary fields
        && fields.entries().get(Value.of("lock")) instanceof Value.Text lock
        && fields.entries().get(Value.of("token")) instanceof Value.Text token) {
      return new Owner(lock.value(), Token.parse(token.value()));
    }
    throw new IllegalArgumentException("an owner has a lock and a token");
  }

  private String text() {
    expect(JsonToken.VALUE_STRING, "a string");
    return json.getString();
  }

  /** Returns 0 for anything else, because an edited file must not fail on a mere hint. */
  private long optionalInteger() {
    json.skipChildren();
    return json.currentToken() == JsonToken.VALUE_NUMBER_INT
            && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER
        ? json.getLongValue()
        : 0;
  }

  private long integer() {
    expect(JsonToken.VALUE_NUMBER_INT, "an integer");
    return json.getLongValue();
  }

  private long[] threeIntegers() {
    expect(JsonToken.START_ARRAY, "an array");
    long[] numbers = new long[3];
    for (int i = 0; i < numbers.length; i++) {
      json.nextToken();
      numbers[i] = integer();
    }
    json.nextToken();
    expect(JsonToken.END_ARRAY, "the end of the array");
    return numbers;
  }

  private void expect(JsonToken token, String what) {
    if (json.currentToken() != token) {
      throw new IllegalArgumentException(what + " was expected");
    }
  }
}
