package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.server.backup.Restore.Counts;
import dev.starling.server.backup.Restore.Mode;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.CheckedLines;
import dev.starling.server.json.RandomValue;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves and restores the data of real nodes. */
@Tag("slow")
class BackupTest {
  private static final int ROUNDS = Boolean.getBoolean("starling.long") ? 30_000 : 500;
  private static final Value.Dictionary EXACT =
      Value.map(
          List.of(Value.atom("state"), Value.of("state")),
          List.of(Value.tuple(Value.atom("ok"), Value.NULL), new Value.Bytes(new byte[] {0, -1})));

  private final List<Swarm> nodes = new ArrayList<>();
  private int epmdPort;

  @TempDir private Path folder;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void stop() {
    nodes.forEach(Swarm::close);
  }

  private Swarm node(String name) {
    return node(name, builder -> {});
  }

  private Swarm node(String name, Consumer<SwarmBuilder> settings) {
    SwarmBuilder builder = Swarm.builder().name(name + "@127.0.0.1").cookie("x").epmdPort(epmdPort);
    settings.accept(builder);
    Swarm node = builder.start();
    nodes.add(node);
    return node;
  }

  private static void done(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }

  private static SharedMap<String, Value> map(Swarm node) {
    return node.map("m", String.class, Value.class);
  }

  private static String backup(Swarm node) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write(node, out);
    return out.toString(UTF_8);
  }

  private static Restore.Summary restore(Swarm node, String backup, Mode mode) throws Exception {
    return Restore.read(node, new ByteArrayInputStream(backup.getBytes(UTF_8)))
        .apply(mode, (done, total) -> {});
  }

  private static Map<OverlayKey, Value.Dictionary> values(Swarm node) {
    Map<OverlayKey, Value.Dictionary> values = new HashMap<>();
    node.overlay().snapshot().store().forEach(write -> values.put(write.key(), write.value()));
    values.keySet().removeIf(BackupWriter::isInternal);
    return values;
  }

  private static String fixture(String name) throws IOException {
    try (InputStream in = BackupTest.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** Returns values at the limits of size and depth, and those that look like a tag. */
  private static List<Value> corners() {
    Value deep = Value.NULL;
    for (int i = 1; i < OverlayLimits.DEFAULT.maxDepth(); i++) {
      deep = Value.map(List.of(deep), List.of(Value.of(i)));
    }
    return List.of(
        deep,
        EXACT,
        Value.of("\u0001".repeat(65_000)),
        new Value.Sequence(Collections.nCopies(13_000, Value.tuple())),
        new Value.Int(BigInteger.ONE.shiftLeft(500_000)),
        Value.map(Map.of("k".repeat(60_000), Value.of("\r\n\u2028\ufeff"))),
        Value.map(Map.of("$atom", Value.of("a"))),
        Value.map(Map.of("$tuple", Value.list())));
  }

  @Test
  void theBackupOfAnOldFleetIsRestored() throws Exception {
    Map<Replica, Long> starts = new HashMap<>();
    for (int i = 0; i < 120_000; i++) {
      starts.put(Replica.of("truck" + i % 100 + "@h", i), 7L);
    }
    VersionVector history = VersionVector.of(starts);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write(
        "a@h",
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(history).toStore(),
        Map.of(),
        out);
    Swarm node = node("a");
    restore(node, out.toString(UTF_8), Mode.FILL);
    assertTrue(node.overlay().snapshot().vector().covers(history));
  }

  @Test
  void everythingThatANodeAcceptsSurvives() throws Exception {
    Swarm a = node("a");
    RandomValue random = new RandomValue(52);
    List<String> names = List.of("x", "ü😀", "\"\\", "$map", "a/b c");
    List<CompletionStage<?>> writes = new ArrayList<>();
    corners().forEach(value -> writes.add(map(a).put("corner" + writes.size(), value)));
    for (int i = 0; i < ROUNDS; i++) {
      String name = names.get(i % names.size());
      String key = i < names.size() ? "" : name + "\u001f\n\u0000" + i;
      SharedMap<String, Value> map = a.map(name, String.class, Value.class);
      writes.add(map.put(key, random.next(4)));
      writes.add(map.put(key + "t", random.next(1), Duration.ofDays(1)));
      writes.add(a.set(name, String.class).add(key));
      writes.add(a.overlay().updateEntity(name + key, random.map(3)));
      writes.add(a.overlay().addAnnotation(name + key, random.map(3)));
      writes.add(a.overlay().addWaypoint(Value.map(Map.of("data", random.next(3)))));
      writes.add(a.counter(name).add(i % 3 == 0 ? -i : (long) i << 20));
    }
    writes.forEach(BackupTest::done);
    Map<OverlayKey, Value.Dictionary> values = values(a);
    String backup = backup(a);
    Swarm b = node("b");

    Restore.Summary first = restore(b, backup, Mode.FILL);
    VersionVector once = b.overlay().snapshot().vector();
    Restore.Summary second = restore(b, backup, Mode.OVERWRITE);

    assertEquals(values, values(b));
    names.forEach(name -> assertEquals(a.counter(name).value(), b.counter(name).value()));
    assertEquals(new Counts(values.size(), 0, 0, 0), first.values());
    assertEquals(new Counts(names.size(), 0, 0, 0), first.counters());
    assertEquals(new Counts(0, values.size(), 0, 0), second.values());
    assertEquals(once, b.overlay().snapshot().vector());
  }

  @Test
  void anOldDiskAddsOnlyWhatTheBackupLacks() throws Exception {
    Consumer<SwarmBuilder> disk = builder -> builder.dataDirectory(folder);
    Swarm a = node("a", disk);
    done(a.counter("orders").add(1_000));
    List.of("removed later", "removed on the disk", "kept")
        .forEach(k -> done(map(a).put(k, EXACT)));
    String backup = backup(a);
    done(a.counter("orders").add(20));
    done(map(a).remove("removed on the disk"));
    a.close();

    Swarm b = node("b");
    done(b.counter("orders").add(3));
    restore(b, backup, Mode.FILL);
    restore(b, backup, Mode.FILL);
    assertEquals(1_003, b.counter("orders").value());
    done(map(b).remove("removed later"));
    Swarm returned = node("a", disk);
    done(returned.connect(b.self().name()));

    for (Swarm node : List.of(b, returned)) {
      Await.until("the data are merged", () -> map(node).entries().equals(Map.of("kept", EXACT)));
      Await.until("each order counts once", () -> node.counter("orders").value() == 1_023);
    }
  }

  @Test
  void membersAndTheDiskReceiveWhatIsRestored() throws Exception {
    Swarm member = node("member");
    Swarm b = node("b", builder -> builder.dataDirectory(folder));
    done(b.connect(member.self().name()));

    restore(b, fixture("format-2.ndjson"), Mode.FILL);

    Await.until("the member has the data", () -> values(member).equals(values(b)));
    b.close();
    assertEquals(values(member), values(node("b", builder -> builder.dataDirectory(folder))));
  }

  @Test
  void aRemovedCounterComesBackOnceAndOnlyIfItWasSaved() throws Exception {
    Swarm a = node("a");
    done(a.counter("hits").add(7));
    String before = backup(a);
    done(a.counter("hits").remove());
    String after = backup(a);
    Swarm b = node("b");

    assertEquals(new Counts(0, 0, 0, 0), restore(b, after, Mode.FILL).counters());
    assertEquals(Set.of(), b.names(SharedKind.COUNTER));
    assertEquals(new Counts(0, 0, 1, 0), restore(a, before, Mode.MERGE).counters());
    assertEquals(new Counts(1, 0, 0, 0), restore(a, before, Mode.FILL).counters());
    assertEquals(new Counts(0, 1, 0, 0), restore(a, before, Mode.FILL).counters());
    assertEquals(7, a.counter("hits").value());
  }

  @Test
  void anExistingValueIsKeptEvenIfItIsOlder() throws Exception {
    Swarm b = node("b");
    done(map(b).put("k", Value.of("mine")));
    Swarm a = node("a");
    done(map(a).put("k", Value.of("saved")));
    String backup = backup(a);

    assertEquals(new Counts(0, 1, 0, 0), restore(b, backup, Mode.FILL).values());
    assertEquals(Map.of("k", Value.of("mine")), map(b).entries());
    assertEquals(new Counts(1, 0, 0, 0), restore(b, backup, Mode.OVERWRITE).values());
    assertEquals(Map.of("k", Value.of("saved")), map(b).entries());
  }

  @Test
  void aLaterBackupBringsItsChangesAndRemovals() throws Exception {
    Swarm a = node("a");
    done(map(a).put("changed", Value.of(1)));
    done(map(a).put("removed", Value.of(1)));
    String monday = backup(a);
    done(map(a).put("changed", Value.of(2)));
    done(map(a).remove("removed"));
    Swarm b = node("b");
    restore(b, monday, Mode.FILL);

    Restore.Summary summary = restore(b, backup(a), Mode.FILL);

    assertEquals(Map.of("changed", Value.of(2)), map(b).entries());
    assertEquals(new Counts(1, 0, 0, 0), summary.values());
    assertEquals(1, summary.removed());
  }

  @Test
  void aHistoryThatWouldEraseWritesIsLeftOut() throws Exception {
    Swarm b = node("b");
    done(map(b).put("mine", EXACT));
    String backup =
        whole(
            1,
            "{\"backup\":2,\"node\":\"b@127.0.0.1\"}",
            "{\"retired\":\"b@127.0.0.1\",\"incarnation\":" + (b.self().incarnation() + 1) + "}",
            "{\"writer\":\"c@h\",\"incarnation\":1,\"changes\":1}",
            "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"saved\",\"value\":1,\"by\":[0,1,1]}");

    assertThrows(BackupException.class, () -> restore(b, backup, Mode.MERGE));
    assertNotNull(restore(b, backup, Mode.FILL).noHistory());
    assertEquals(Map.of("mine", EXACT, "saved", Value.of(1)), map(b).entries());
  }

  /** A backup with one value of its first writer. */
  private static String oneValue(String key, String value, String... vector) {
    List<String> lines = new ArrayList<>(List.of("{\"backup\":2,\"node\":\"w@h\"}"));
    lines.addAll(List.of(vector));
    lines.add(
        "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"%s\",\"value\":\"%s\",\"by\":[0,1,1]}"
            .formatted(key, value));
    return whole(1, lines.toArray(String[]::new));
  }

  private static String retired(String node, long through) {
    return "{\"retired\":\"%s\",\"incarnation\":%d}".formatted(node, through);
  }

  private static String writer(String node, long incarnation, long changes) {
    return "{\"writer\":\"%s\",\"incarnation\":%d,\"changes\":%d}"
        .formatted(node, incarnation, changes);
  }

  @ParameterizedTest
  @EnumSource(names = {"FILL", "OVERWRITE", "MERGE"})
  void aReplacementThatTheSwarmLostBeforeItRetiredTheWriterIsRestored(Mode mode) throws Exception {
    Swarm b = node("b");
    restore(b, oneValue("k", "old", retired("w@h", 5), writer("x@h", 1, 1)), Mode.MERGE);

    Restore.Summary summary =
        restore(b, oneValue("k", "new", writer("w@h", 5, 1), writer("x@h", 1, 1)), mode);

    assertEquals(Map.of("k", Value.of("new")), map(b).entries());
    assertEquals(new Counts(1, 0, 0, 0), summary.values());
    assertEquals(0, summary.removed());
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 9})
  void anOldSwarmKeepsItsDataBesideThoseOfAnotherWithTheSameNames(int through) throws Exception {
    Swarm b = node("b");
    restore(b, oneValue("mine", "1", retired("w@h", 5), writer("w@h", 2, 0)), Mode.MERGE);
    String other = oneValue("saved", "2", retired("w@h", through), writer("w@h", 3, 0));

    Restore.Summary summary = restore(b, other, Mode.FILL);

    assertEquals(Map.of("mine", Value.of("1"), "saved", Value.of("2")), map(b).entries());
    assertNotNull(summary.noHistory());
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 9})
  void aCommonKeyDoesNotMakeTwoOldSwarmsOne(int through) throws Exception {
    Swarm b = node("b");
    String entry =
        "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"%s\",\"value\":\"1\",\"by\":[0,%d,2]}";
    String own =
        whole(
            2,
            "{\"backup\":2,\"node\":\"w@h\"}",
            retired("w@h", 5),
            writer("w@h", 2, 0),
            entry.formatted("mine", 1),
            entry.formatted("k", 2));
    restore(b, own, Mode.MERGE);

    restore(b, oneValue("k", "2", retired("w@h", through), writer("w@h", 3, 0)), Mode.FILL);

    assertEquals(Map.of("mine", Value.of("1"), "k", Value.of("1")), map(b).entries());
  }

  @Test
  void aBackupOfTheSameSwarmRemovesAWriteOfARetiredProcess() throws Exception {
    Swarm b = node("b");
    restore(b, oneValue("removed", "1", retired("w@h", 5), writer("w@h", 2, 0)), Mode.MERGE);

    restore(b, oneValue("saved", "2", retired("w@h", 5), writer("w@h", 6, 2)), Mode.MERGE);

    assertEquals(Map.of("saved", Value.of("2")), map(b).entries());
  }

  @Test
  void aCommonWriteShowsThatAMuchLaterBackupIsOfTheSameSwarm() throws Exception {
    Swarm b = node("b");
    String entry =
        "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"%s\",\"value\":\"1\",\"by\":[0,%d,1]}";
    restore(
        b,
        whole(
            2,
            "{\"backup\":2,\"node\":\"w@h\"}",
            retired("w@h", 5),
            writer("w@h", 3, 0),
            entry.formatted("kept", 1),
            entry.formatted("removed", 2)),
        Mode.MERGE);

    restore(
        b,
        oneValue("kept", "1", retired("w@h", 7), writer("w@h", 3, 0), writer("w@h", 8, 1)),
        Mode.MERGE);

    assertEquals(Map.of("kept", Value.of("1")), map(b).entries());
  }

  @Test
  void aRestoreThatStopsAfterItsMergeLosesNoKey() throws Exception {
    Swarm b = node("b");
    restore(b, oneValue("k", "old", retired("w@h", 5), writer("x@h", 1, 1)), Mode.MERGE);
    String entry =
        "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"%s\",\"value\":\"new\",\"by\":[%d,%d,1]}";
    String backup =
        whole(
            2,
            "{\"backup\":2,\"node\":\"w@h\"}",
            writer("w@h", 5, 1),
            writer("x@h", 1, 2),
            entry.formatted("first", 1, 2),
            entry.formatted("k", 0, 1));
    Restore stopped = Restore.read(b, new ByteArrayInputStream(backup.getBytes(UTF_8)));
    Thread.sleep(1_050); // The first report of progress is then due after one value.

    assertThrows(
        IOException.class,
        () ->
            stopped.apply(
                Mode.MERGE,
                (done, total) -> {
                  throw new IOException("the client has left");
                }));

    assertEquals(Value.of("old"), map(b).entries().get("k"));
    restore(b, backup, Mode.MERGE);
    assertEquals(Value.of("new"), map(b).entries().get("k"));
  }

  private static String whole(int entries, String... lines) {
    CRC32C checksum = new CRC32C();
    checksum.update(String.join("", lines).getBytes(UTF_8));
    return String.join("\n", lines)
        + "\n{\"entries\":%d,\"checksum\":%d}".formatted(entries, checksum.getValue());
  }

  @ParameterizedTest
  @ValueSource(strings = {"format-1.ndjson", "format-2.ndjson"})
  void theFixturesRestoreAlsoWithAByteOrderMarkAndCrLf(String name) throws Exception {
    Swarm b = node("b");

    Restore.Summary summary =
        restore(b, "\ufeff" + fixture(name).replace("\n", "\r\n") + "\r\n", Mode.FILL);

    assertEquals(new Counts(6, 0, 0, 0), summary.values());
    assertEquals(Value.NULL, map(b).entries().get("none"));
    assertEquals("ü", b.overlay().snapshot().entity("truck").text("driver"));
    assertEquals(Set.of("eve"), b.set("admins", String.class).elements());
    assertEquals(42, b.counter("hits").value());
    if (summary.noHistory() == null) {
      assertEquals(EXACT, map(b).entries().get("exact"));
    }
  }

  @Test
  void aDamagedFileIsRefusedOrMeansTheSame() throws Exception {
    byte[] good = fixture("format-2.ndjson").getBytes(UTF_8);
    List<Object> expected = content(good);
    Random random = new Random(2);
    int refused = 0;
    for (int i = 0; i < 20 * ROUNDS; i++) {
      int at = random.nextInt(good.length);
      byte[] bad = Arrays.copyOf(good, i % 4 == 0 ? at + 1 : good.length);
      bad[at] = i % 2 == 0 ? good[random.nextInt(good.length)] : (byte) random.nextInt(256);
      try {
        assertEquals(expected, content(bad), () -> new String(bad, UTF_8));
      } catch (BackupException e) {
        refused++;
      }
    }
    assertTrue(refused > 18 * ROUNDS, "refused " + refused);
  }

  private static List<Object> content(byte[] backup) throws IOException {
    List<Object> content = new ArrayList<>();
    new BackupReader(new ByteArrayInputStream(backup))
        .read(
            new BackupReader.Content() {
              @Override
              public void write(Write<OverlayKey, Value.Dictionary> write, boolean hidden) {
                content.add(write);
              }

              @Override
              public void counter(String name, long value) {
                content.add(Map.entry(name, value));
              }
            });
    return content;
  }

  @Test
  void aLineOfAnAnnotationWritesNoMapAndNoHiddenEntry() throws Exception {
    Swarm b = node("b");
    for (String id : List.of("\\u001fmm\\u001fk", "\\u001ft\\u001f9/0", "\\u001fchits\\u001fw@h")) {
      String line =
          "{\"kind\":\"annotation\",\"id\":\"" + id + "\",\"value\":{\"value\":1},\"by\":[0,1,1]";
      for (String backup :
          List.of(
              whole(1, "{\"backup\":1}", line + "}"),
              whole(0, "{\"backup\":1}", line + ",\"hidden\":true}"),
              whole(1, "{\"backup\":2}", writer("w@h", 1, 1), line + "}"))) {
        Exception e = assertThrows(BackupException.class, () -> restore(b, backup, Mode.FILL));
        assertTrue(e.getMessage().contains("U+001F"), e.getMessage());
      }
    }
    assertEquals(0, b.overlay().snapshot().size());
  }

  @Test
  void aValueOfAnotherFormUnderTheKeyOfAMapSurvives() throws Exception {
    Swarm a = node("a");
    done(a.overlay().raw().put(new OverlayKey(OverlayKind.ANNOTATION, "\u001fmm\u001fk"), EXACT));
    Swarm b = node("b");
    restore(b, backup(a), Mode.FILL);
    assertEquals(List.of(EXACT), List.copyOf(values(b).values()));
  }

  @Test
  void anUnusableFileChangesNothingAndNamesTheCause() throws Exception {
    Swarm b = node("b");
    String good = fixture("format-2.ndjson");
    Map<String, String> causes =
        Map.of(
            "",
            "is no backup",
            "{\"backup\":4}",
            "in format 4",
            good.substring(0, good.length() / 2),
            "is incomplete",
            good.replace("eve", "bob"),
            "checksum",
            good + good,
            "something follows",
            "{\"backup\":2}\n{\"kind\":\"" + "x".repeat(CheckedLines.MAX_RECORD_BYTES),
            "line 2 has more than 1 MiB",
            whole(0, "{\"backup\":2}", "{\"writer\":\"a@h\",\"incarnation\":9000000000000000000}"),
            "incarnation must be");

    causes.forEach((backup, cause) -> {
      Exception e = assertThrows(BackupException.class, () -> restore(b, backup, Mode.FILL));
      assertTrue(e.getMessage().contains(cause), e.getMessage());
    });
    assertEquals(Map.of(), values(b));
  }

  @Test
  void aFullNodeRestoresItsOwnBackupAndASmallOneRefusesIt() throws Exception {
    Swarm a = node("a", builder -> builder.storeMemory(4 << 20));
    for (int length : List.of(1, 60_000)) { // Only overwrites reach the last tenth.
      for (int i = 0; i < 65; i++) {
        done(map(a).put("k" + i, Value.of("x".repeat(length))));
      }
    }
    String backup = backup(a);
    map(a).entries().keySet().forEach(key -> done(map(a).put(key, Value.of("y".repeat(60_000)))));
    Swarm small = node("b", builder -> builder.storeMemory(1 << 20));

    assertEquals(new Counts(65, 0, 0, 0), restore(a, backup, Mode.OVERWRITE).values());
    map(a).entries().keySet().forEach(key -> done(map(a).remove(key)));
    assertEquals(new Counts(65, 0, 0, 0), restore(a, backup, Mode.OVERWRITE).values());
    assertEquals(
        OverlayException.Reason.FULL,
        assertThrows(OverlayException.class, () -> restore(small, backup, Mode.FILL)).reason());
    assertEquals(Map.of(), values(small));
  }

  @Test
  void refusedValuesAreCountedAndNamed() throws Exception {
    String line = "{\"kind\":\"entity\",\"id\":\"%s\",\"value\":{\"t\":\"%s\"}}\n";
    String backup =
        "{\"backup\":1}\n"
            + line.formatted("large", "x".repeat(70_000))
            + line.formatted("small", "x")
            + "{\"entries\":2}\n";

    Restore.Summary summary = restore(node("b"), backup, Mode.FILL);

    assertEquals(new Counts(1, 0, 0, 1), summary.values());
    assertTrue(
        summary.reasons().get(0).startsWith("entity large: a value has"), summary.toString());
  }

  @Test
  void theExampleOfThePageRestoresOverHttp() throws Exception {
    String page =
        Files.readString(Path.of("..", "..", "docs", "internals", "protocols", "backup.md"));
    String example = page.split("```json\n", 2)[1].split("```", 2)[0];
    Swarm b = node("b");
    try (SwarmServer server = SwarmServer.builder(b).http("127.0.0.1:0").start()) {
      // A client that sends all of a large body before it reads must still get the reason.
      HttpResponse<String> refused = post(server, "", "no backup\n".repeat(2_000_000));
      HttpResponse<String> restored = post(server, "?mode=merge", example);

      assertEquals(422, refused.statusCode());
      assertTrue(refused.body().contains("is no backup"), refused.body());
      assertEquals(422, post(server, "?mode=all", example).statusCode());
      assertTrue(restored.body().startsWith("{\"values\":{\"restored\":1,"), restored.body());
      assertEquals(1, b.map("prices", String.class, Value.class).size());
    }
  }

  private static HttpResponse<String> post(SwarmServer server, String query, String body)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(server.url().resolve("/api/v1/restore" + query))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void whatASecondForeignBackupErasesIsSetAside() throws Exception {
    Swarm b = node("b", builder -> builder.dataDirectory(folder));
    restore(b, oneValue("mine", "1", retired("w@h", 5), writer("w@h", 2, 0)), Mode.MERGE);
    restore(b, oneValue("saved", "2", writer("w@h", 6, 1)), Mode.FILL);
    assertEquals(0, filesSetAside());

    restore(b, oneValue("saved", "2", retired("w@h", 6), writer("w@h", 6, 0)), Mode.FILL);

    assertEquals(1, filesSetAside());
  }

  @Test
  void aRawMergeSetsAsideAValueWhoseReplacementIsLost() throws Exception {
    Swarm a = node("a");
    restore(a, oneValue("k", "new", writer("w@h", 5, 1), writer("x@h", 1, 1)), Mode.MERGE);
    Swarm b = node("b", builder -> builder.dataDirectory(folder));
    restore(b, oneValue("k", "old", retired("w@h", 5), writer("x@h", 1, 1)), Mode.MERGE);
    OverlaySnapshot saved = a.overlay().snapshot();

    done(b.overlay().raw().merge(saved));

    assertEquals(1, filesSetAside());
  }

  private long filesSetAside() throws IOException {
    try (var files = Files.walk(folder)) {
      return files.filter(file -> file.toString().contains(".superseded-")).count();
    }
  }

  @Test
  void valuesAreReadAndRestoredBehindAHistoryOfAnyLength() throws Exception {
    Swarm old = node("old");
    done(map(old).put("k", EXACT));
    done(old.counter("c").add(3));
    var store = old.overlay().snapshot().store();
    Map<Replica, Long> starts = new HashMap<>(store.vector().toMap());
    for (int i = 0; i < 11_000; i++) {
      starts.put(Replica.of("car" + i % 100 + "@fleet", i + 1L), 1L);
    }
    var aged =
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(VersionVector.of(starts));
    store.forEach(aged::add);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupWriter.write("old@h", aged.toStore(), Map.of("c", 3L), file);

    BackupReader.Content writes =
        new BackupReader.Content() {
          @Override
          public void write(Write<OverlayKey, Value.Dictionary> write, boolean hidden) {
            assertEquals(store.write(write.key()), write);
          }
        };
    assertEquals(2, reader(file, 20_000).read(writes));
    assertThrows(BackupException.class, () -> reader(file, 10).read(writes));
    assertEquals(2, reader(file, 10).read(new BackupReader.Content() {}));

    Swarm fresh = node("fresh");
    Restore withHistory = Restore.read(fresh, reader(file, 10));
    assertThrows(BackupException.class, () -> withHistory.apply(Mode.FILL, (done, total) -> {}));
    assertEquals(Map.of(), map(fresh).entries());
    Restore.read(fresh, reader(file, 10)).apply(Mode.VALUES, (done, total) -> {});
    assertEquals(Map.of("k", EXACT), map(fresh).entries());
    assertEquals(3, fresh.counter("c").value());
  }

  private static BackupReader reader(ByteArrayOutputStream file, int maxWriters)
      throws IOException {
    return new BackupReader(new ByteArrayInputStream(file.toByteArray()), maxWriters);
  }
}
