package dev.starling.bucket4j;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.StarlingException;
import dev.starling.erldist.support.Ports;
import io.github.bucket4j.TimeoutException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.springframework.http.ResponseEntity;
import reactor.core.publisher.Mono;

/**
 * Runs the programs of {@code docs/guides/recipes.md} as they are, and tries the guarantee and the
 * trap of each on three simulated voters. Only this module has all libraries that they need.
 */
@Tag("slow")
class RecipesPageTest extends SimulatedBuckets {
  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "recipes.md");
  private static final Pattern PROGRAM =
      Pattern.compile("```java\n(.*?public class (\\w+).*?)```", Pattern.DOTALL);
  private static final Pattern PRINTED = Pattern.compile("System\\.out\\.println\\(.*\\); // (.*)");
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String IN_PROGRESS = "409 in progress, try again";
  private static final Supplier<String> FIRST = "first"::toString;

  private static final Map<String, String> sources = new LinkedHashMap<>();
  @TempDir static Path folder;
  private static URLClassLoader loader;

  @BeforeAll
  static void compile() throws IOException {
    List<String> options = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH));
    for (MatchResult program : PROGRAM.matcher(Files.readString(PAGE)).results().toList()) {
      sources.put(program.group(2), program.group(1));
      Path file = folder.resolve(program.group(2) + ".java");
      options.add(Files.writeString(file, program.group(1)).toString());
    }
    String[] arguments = options.toArray(String[]::new);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    URL[] path = {folder.toUri().toURL()};
    loader = new URLClassLoader(path, RecipesPageTest.class.getClassLoader());
  }

  @AfterAll
  static void closeLoader() throws IOException {
    loader.close();
  }

  /** A class of the page, on one node. */
  private record Recipe(Object instance) {
    Object call(String name, Object... arguments) {
      Method method =
          List.of(instance.getClass().getMethods()).stream()
              .filter(each -> each.getName().equals(name))
              .filter(each -> each.getParameterCount() == arguments.length)
              .findFirst()
              .orElseThrow();
      return ReflectionSupport.invokeMethod(method, instance, arguments);
    }

    boolean test(String name, Object... arguments) {
      return (Boolean) call(name, arguments);
    }

    Object handle(Supplier<String> work) {
      return call("handle", "acme/1", work);
    }
  }

  private Recipe recipe(String name, String node) {
    try {
      return new Recipe(loader.loadClass(name).getConstructors()[0].newInstance(swarm.node(node)));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @Test
  @Tag("full")
  void eachProgramPrintsItsComments() throws Exception {
    assertEquals(8, sources.size());
    Map<String, Process> processes = new LinkedHashMap<>();
    try {
      for (String name : sources.keySet()) {
        processes.put(name, start(name));
      }
      for (String name : sources.keySet()) {
        boolean ended = processes.get(name).waitFor(3, TimeUnit.MINUTES);
        String log = name + ": " + Files.readString(folder.resolve(name + ".log"));
        assertTrue(ended, log);
        assertEquals(0, processes.get(name).exitValue(), log);
        List<String> expected =
            PRINTED.matcher(sources.get(name)).results().map(line -> line.group(1)).toList();
        assertEquals(expected, Files.readAllLines(folder.resolve(name + ".out")), log);
      }
    } finally {
      processes.values().forEach(Process::destroyForcibly);
    }
  }

  private static Process start(String name) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Duser.home=" + folder,
            "-cp",
            folder + ":" + CLASS_PATH,
            name);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(Ports.free()));
    return builder
        .redirectOutput(folder.resolve(name + ".out").toFile())
        .redirectError(folder.resolve(name + ".log").toFile())
        .start();
  }

  @Test
  void aRepeatOnAnotherInstanceGetsTheFirstResponse() {
    Recipe onC = recipe("Requests", "c");
    Supplier<String> work =
        () -> {
          assertEquals(IN_PROGRESS, onC.handle(() -> "concurrent"));
          return "first";
        };
    assertEquals("first", recipe("Requests", "b").handle(work));
    swarm.advance(ofMinutes(2));
    assertEquals("first", onC.handle(() -> "second"));
  }

  @Test
  void theClaimOfADeadInstanceEndsAlthoughTheClientRepeats() {
    Supplier<String> dying =
        () -> {
          swarm.kill("b");
          return "lost";
        };
    assertThrows(StarlingException.class, () -> recipe("Requests", "b").handle(dying));
    Recipe onC = recipe("Requests", "c");
    for (int repeat = 0; repeat < 5; repeat++) {
      assertEquals(IN_PROGRESS, onC.handle(() -> "early"));
      swarm.advance(ofSeconds(10));
    }
    swarm.advance(ofSeconds(15));
    assertEquals("second", onC.handle(() -> "second"));
  }

  @Test
  void anotherBodyIsRefusedDuringAndAfterTheWork() {
    Supplier<String> other = () -> "other";
    Runnable isRefused =
        () ->
            assertEquals(
                "422 the key was used for another body",
                recipe("Requests", "c").call("handle", "acme/1", new byte[1], other));
    Supplier<String> work =
        () -> {
          isRefused.run();
          return "first";
        };
    assertEquals("first", recipe("Requests", "b").handle(work));
    isRefused.run();
  }

  @Test
  void aFailedAttemptFreesItsClaimAtOnce() {
    Supplier<String> failing =
        () -> {
          throw new ArithmeticException();
        };
    assertThrows(ArithmeticException.class, () -> recipe("Requests", "b").handle(failing));
    assertEquals("first", recipe("Requests", "c").handle(FIRST));
  }

  @Test
  void aLateFailureLeavesTheResponseOfALaterAttempt() {
    Supplier<String> late =
        () -> {
          swarm.advance(ofSeconds(70));
          assertEquals("first", recipe("Requests", "c").handle(FIRST));
          throw new ArithmeticException();
        };
    assertThrows(ArithmeticException.class, () -> recipe("Requests", "b").handle(late));
    assertEquals("first", recipe("Requests", "a").handle(() -> "third"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"too large", "no Unicode", "full store"})
  void aResponseThatCannotBeStoredKeepsItsKey(String why) {
    NODES.forEach(swarm::kill);
    NODES.forEach(node -> swarm.configure(node, it -> it.storeMemory(1 << 20)));
    NODES.forEach(swarm::start);
    swarm.advance(ofSeconds(15));
    String response =
        switch (why) {
          case "too large" -> "x".repeat(70_000);
          case "no Unicode" -> String.valueOf(Character.MIN_SURROGATE);
          default -> "x".repeat(1_000);
        };
    Supplier<String> work =
        () -> {
          if (why.equals("full store")) {
            fillStore();
          }
          return response;
        };
    assertEquals(response, recipe("Requests", "b").handle(work));
    swarm.advance(ofMinutes(10));
    assertEquals("200 already done", recipe("Requests", "c").handle(() -> "second"));
  }

  private void fillStore() {
    for (int length : List.of(20_000, 1)) {
      var map = swarm.node("a").map("filler" + length, String.class, String.class);
      assertThrows(
          OverlayException.class,
          () -> {
            for (int key = 0; key < 1_000; key++) {
              map.putIfAbsent("k" + key, "x".repeat(length));
            }
          });
    }
  }

  @Test
  void aTokenIsConsumedOnceAndExpires() {
    Object token = recipe("Tokens", "c").call("issue", "ada");
    Object unused = recipe("Tokens", "c").call("issue", "bob");
    isolate("c");
    assertEquals(Optional.of("ada"), recipe("Tokens", "b").call("consume", token));
    assertThrows(StarlingException.class, () -> recipe("Tokens", "c").call("consume", token));
    swarm.healAll();
    assertEquals(Optional.empty(), recipe("Tokens", "c").call("consume", token));
    swarm.advance(ofMinutes(15));
    assertEquals(Optional.empty(), recipe("Tokens", "a").call("consume", unused));
  }

  @Test
  void concurrentLoginsDoNotBlockAndHaveOneWinner() {
    Object token = recipe("Tokens", "a").call("issue", "ada");
    isolate("c");
    List<CompletableFuture<Integer>> logins = new ArrayList<>();
    for (String node : NODES) {
      Mono<?> answer = (Mono<?>) recipe("Logins", node).call("logIn", token);
      logins.add(answer.map(it -> ((ResponseEntity<?>) it).getStatusCode().value()).toFuture());
    }
    assertTrue(logins.stream().noneMatch(CompletableFuture::isDone));
    swarm.advance(ofSeconds(11));
    assertEquals(List.of(200, 404, 503), logins.stream().map(it -> it.getNow(0)).sorted().toList());
  }

  @Test
  void bothLimitsHoldForAllInstancesAndLeaveNothing() {
    List<Recipe> buckets = NODES.stream().map(node -> recipe("BucketLimit", node)).toList();
    List<Recipe> windows = NODES.stream().map(node -> recipe("Quota", node)).toList();
    assertEquals(
        100, IntStream.range(0, 120).filter(i -> buckets.get(i % 3).test("admit", "acme")).count());
    assertEquals(
        100,
        IntStream.range(0, 120)
            .filter(i -> windows.get(i % 3).test("admit", "acme", Instant.EPOCH))
            .count());

    isolate("c");
    assertThrows(TimeoutException.class, () -> buckets.get(2).test("admit", "other"));
    assertThrows(LockException.class, () -> windows.get(2).test("admit", "other", Instant.EPOCH));
    swarm.advance(ofMinutes(3));
    assertEquals(0, stored("a").size());
    assertEquals(0, swarm.node("a").map("counts", String.class, Integer.class).size());
  }

  @Test
  void aStockIsNotOversoldAndForgetsOldRequests() {
    List<Recipe> shops = NODES.stream().map(node -> recipe("Shop", node)).toList();
    shops.get(0).call("offer", "ticket", 202);
    for (int i = 0; i < 201; i++) {
      assertTrue(shops.get(i % 3).test("sell", "ticket", "request-" + i));
    }
    swarm.kill("a");
    swarm.advance(ofSeconds(20));
    shops.get(1).call("offer", "ticket", 202);
    assertTrue(shops.get(1).test("sell", "ticket", "request-1"), "is remembered");
    assertTrue(shops.get(2).test("sell", "ticket", "request-0"), "buys the last one");
    assertFalse(shops.get(1).test("sell", "ticket", "new"));
  }

  @Test
  void aCutOffInstanceKeepsItsFlagsUntilItIsBack() {
    Recipe onC = recipe("Flags", "c");
    for (boolean on : List.of(true, false)) {
      isolate("c");
      recipe("Flags", "a").call("set", "checkout", on);
      swarm.advance(ofSeconds(10));
      assertEquals(!on, onC.test("isOn", "checkout"));
      swarm.healAll();
      swarm.advance(ofSeconds(30));
      assertEquals(on, onC.test("isOn", "checkout"));
    }
  }

  @Test
  void aSocketGetsItsRoomOrIsToldToReload() {
    Recipe onA = recipe("Rooms", "a");
    Recipe onC = recipe("Rooms", "c");
    List<String> received = new ArrayList<>();
    Consumer<String> socket = received::add;
    onC.call("join", "lobby", socket);
    swarm.advance(ofSeconds(1));
    onA.call("say", "lobby", "one");
    onA.call("say", "kitchen", "other");
    onA.call("say", "lobby", "two");
    swarm.advance(ofSeconds(1));
    assertEquals(List.of("one", "two"), received);

    isolate("c");
    swarm.advance(ofSeconds(60));
    onA.call("say", "lobby", "missed");
    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertEquals(List.of("one", "two", "reload"), received.stream().distinct().toList());
  }

  @Test
  void thePropertiesAreThoseThatAnExampleIsDeployedWith() throws IOException {
    String block = Files.readString(PAGE).split("```properties\n", 2)[1].split("```", 2)[0];
    Path example = Path.of("../../examples/orders/src/main/resources");
    String deployed = Files.readString(example.resolve("application-production.properties"));
    assertEquals(settings(deployed + "starling.voters=3"), settings(block));
  }

  private static List<String> settings(String properties) {
    return properties.lines().filter(line -> line.startsWith("starling.")).sorted().toList();
  }
}
