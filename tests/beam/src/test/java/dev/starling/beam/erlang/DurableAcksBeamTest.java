package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.SmallDisk;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Three voters with {@code --durable-acks}, of which b and c are on a disk that fills up. */
@Tag("full")
class DurableAcksBeamTest {
  private static final String COOKIE = "durable-acks";
  private static final String HOST = "@127.0.0.1";
  private static final String HOSTS = "a" + HOST + ",b" + HOST + ",c" + HOST;
  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final String MAP = "/api/v1/maps/m/";
  private static final String BRIEFLY = "?ack=majority&ackTimeoutMs=1000";
  private static final String PATIENTLY = "?ack=majority&ackTimeoutMs=15000";
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir Path roomy;
  @TempDir Path small;

  private final List<StarlingProcess> processes = new ArrayList<>();
  private Epmd epmd;
  private SmallDisk disk;
  private StarlingProcess first;
  private int fillers;

  @BeforeEach
  void startVoters() throws Exception {
    epmd = Epmd.start();
    disk = new SmallDisk(small, 6_000);
    first = start("a", roomy);
    start("b", small);
    start("c", small);
    for (StarlingProcess voter : processes) {
      Await.until(
          voter.name() + " knows three voters",
          BOUND,
          () -> voter.get("/api/v1/voters").path("seats").size() == 3);
    }
  }

  @AfterEach
  void stop() {
    killAll();
    if (disk != null) {
      disk.close();
    }
    epmd.close();
  }

  private StarlingProcess start(String name, Path folder) throws IOException {
    processes.add(
        StarlingProcess.start(
            disk.prefix(),
            name + HOST,
            COOKIE,
            epmd.port(),
            "--hosts=" + HOSTS,
            "--voters=3",
            "--data-dir=" + folder.resolve(name),
            "--durable-acks"));
    return processes.get(processes.size() - 1);
  }

  private void killAll() {
    processes.forEach(node -> node.process().destroyForcibly().onExit().join());
    processes.forEach(StarlingProcess::close);
    processes.clear();
  }

  /**
   * The last page of a log has room for some more writes. And a voter that has just recovered may
   * still delete its older files, so that the filler fits: it must then be on that disk.
   */
  private void fill(StarlingProcess writer) throws IOException {
    int status = 204;
    for (int attempt = 0; attempt < 3 && status == 204; attempt++) {
      disk.fill();
      String mark = "filler " + ++fillers + ";";
      String filler = '"' + "x".repeat(10_000) + mark + '"';
      status = writer.put(MAP + "filler" + BRIEFLY, filler).statusCode();
      assertTrue(status != 204 || disk.contains(mark), "a confirmed write is on one disk only");
    }
    assertEquals(504, status);
  }

  private HttpResponse<String> call(StarlingProcess node, String method, String path)
      throws Exception {
    return HTTP.send(
        node.request(path)
            .timeout(BOUND)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private String lock(StarlingProcess node) throws Exception {
    HttpResponse<String> answer = call(node, "POST", "/api/v1/locks/l?ttlMs=30000&waitMs=60000");
    assertEquals(2, answer.statusCode() / 100, answer.body());
    return new JsonMapper().readTree(answer.body()).get("lease").asString();
  }

  @Test
  void javaHttpAndElixirAreConfirmedOnlyByDisks() throws Exception {
    try (Swarm java =
            Swarm.builder()
                .name("java" + HOST)
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .discovery("epmd", Map.of("hosts", HOSTS))
                .role(Role.OBSERVER)
                .start();
        Elixir elixir = Elixir.start("elixir" + HOST, COOKIE, epmd.port())) {
      SharedMap<String, Integer> map = java.map("m", String.class, Integer.class);
      elixir.eval("call = &GenServer.call({:starling, :\"a" + HOST + "\"}, &1, 30_000)");
      for (int round = 1; round <= 2; round++) {
        fill(first);
        assertNothingIsConfirmed(map, elixir);
        disk.free();
        writeWithMajority(map, elixir, round);
        writeUnderLocks(java, map, elixir, round);
      }
      killAll();
    }

    StarlingProcess second = start("b", small);
    start("c", small);
    lock(second);
    for (String way : List.of("java", "http", "elixir")) {
      assertEquals(2, second.get(MAP + way).asInt(), way);
      assertEquals(2, second.get(MAP + way + "-locked").asInt(), way);
    }
  }

  private void assertNothingIsConfirmed(SharedMap<String, Integer> map, Elixir elixir) {
    var write = map.withAck(Ack.MAJORITY, Duration.ofSeconds(1)).put("java", 0);
    assertInstanceOf(
        OutcomeUnknownException.class,
        assertThrows(CompletionException.class, write.toCompletableFuture()::join).getCause());
    assertEquals(504, first.put(MAP + "http" + BRIEFLY, "0").statusCode());
    String answer = elixir.eval("call.({:ack, :majority, 1_000, {:put, \"m\", \"elixir\", 0}})");
    assertTrue(answer.contains("outcome_unknown"), answer);
    for (StarlingProcess voter : processes) {
      Await.until("each voter serves it", BOUND, () -> voter.get(MAP + "elixir").asInt() == 0);
    }
  }

  private void writeWithMajority(SharedMap<String, Integer> map, Elixir elixir, int value) {
    map.withAck(Ack.MAJORITY, BOUND).put("java", value).toCompletableFuture().join();
    assertEquals(204, first.put(MAP + "http" + PATIENTLY, Integer.toString(value)).statusCode());
    assertEquals(
        ":ok",
        elixir.eval("call.({:ack, :majority, 25_000, {:put, \"m\", \"elixir\", " + value + "}})"));
  }

  private void writeUnderLocks(Swarm java, SharedMap<String, Integer> map, Elixir elixir, int value)
      throws Exception {
    Lease lease = java.lock("l").acquire(BOUND);
    map.guardedBy(lease).put("java-locked", value).toCompletableFuture().join();
    lease.close();
    assertTrue(lease.handedOver().toCompletableFuture().join());

    String id = lock(first);
    assertEquals(
        204, first.put(MAP + "http-locked?lease=" + id, Integer.toString(value)).statusCode());
    assertEquals(204, call(first, "DELETE", "/api/v1/locks/l/" + id).statusCode());

    assertEquals(
        ":ok",
        elixir.eval(
            """
            {:ok, _} = call.({:lock, "l", %%{wait: 25_000}})
            :ok = call.({:put, "m", "elixir-locked", %d})
            call.({:unlock, "l"})
            """
                .formatted(value)));
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void soIsALeafOfTheLastRelease() throws Exception {
    StarlingProcess leaf =
        StarlingProcess.startFrom(
            System.getProperty("starling.previous"),
            "leaf" + HOST,
            COOKIE,
            epmd.port(),
            "--hosts=" + HOSTS,
            "--leaf");
    processes.add(leaf);
    Await.until(
        "the leaf knows the voters",
        BOUND,
        () -> leaf.get("/api/v1/voters").path("seats").size() == 3);
    for (int round = 0; round < 2; round++) {
      assertEquals(204, leaf.put(MAP + "k" + PATIENTLY, "1").statusCode());
      fill(leaf);
      assertEquals(504, leaf.put(MAP + "k" + BRIEFLY, "0").statusCode());
      disk.free();
    }
    assertEquals(204, leaf.put(MAP + "k" + PATIENTLY, "1").statusCode());
  }
}
