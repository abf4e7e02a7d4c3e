package dev.starling.swarm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic calls in a JVM of 64 MB, which is flooded or shuts down. */
@Tag("slow")
@Timeout(180)
class AtomicProcessTest {
  @TempDir Path directory;

  private String run(Class<?> program, String argument) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    String classPath =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                program.getName(),
                Integer.toString(Ports.free()),
                argument)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertEquals(0, child.waitFor(), () -> read(output));
      return read(output);
    } finally {
      child.destroyForcibly();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static SwarmBuilder builder(String name, String epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("atomic-process")
        .epmdPort(Integer.parseInt(epmdPort))
        .discoveryGrace(ofMillis(1));
  }

  private static SharedMap<String, Integer> map(Swarm node) {
    return node.map("m", String.class, Integer.class);
  }

  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  @ParameterizedTest
  @ValueSource(strings = {"alone", "only voter", "last voter with a leaf", "leader of three"})
  void aShutdownHookMakesCallsAfterTheHandover(String place) throws Exception {
    String output = run(Hook.class, place);
    assertTrue(output.contains("the hook has counted to 2"), output);
    assertFalse(output.contains("could not hand over"), output);
  }

  /** Exits, and makes a call once the hook of its node has ended. */
  static final class Hook {
    private Hook() {}

    public static void main(String[] arguments) throws InterruptedException {
      String place = arguments[1];
      Quorum quorum =
          place.equals("alone")
              ? Quorum.ONE
              : Quorum.majorityOf(place.equals("only voter") ? 1 : 3);
      Swarm node = builder("a", arguments[0]).quorum(quorum).start();
      if (quorum.seats() == 3) {
        Swarm b = builder("b", arguments[0]).quorum(quorum).handOverOnShutdown(false).start();
        Swarm c = builder("c", arguments[0]).quorum(quorum).handOverOnShutdown(false).start();
        b.connect("a@127.0.0.1").toCompletableFuture().join();
        c.connect("a@127.0.0.1").toCompletableFuture().join();
        for (Swarm each : List.of(node, b, c)) {
          each.awaitReady(ofSeconds(60));
        }
        if (place.endsWith("leaf")) {
          c.close();
          b.close();
          Swarm leaf = builder("l", arguments[0]).leaf(true).handOverOnShutdown(false).start();
          leaf.connect("a@127.0.0.1").toCompletableFuture().join();
          Await.until("the leaf follows", () -> leaf.topology().commander().isPresent());
        }
      }
      map(node).update("n", AtomicProcessTest::plusOne);
      assertEquals(Role.COMMANDER, node.topology().role());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> countAfterHandover(node)));
      System.exit(0);
    }

    private static void countAfterHandover(Swarm node) {
      Await.until(
          "the hook of the node has ended",
          () ->
              !node.readiness().isReady()
                  && Thread.getAllStackTraces().keySet().stream()
                      .noneMatch(thread -> thread.getName().startsWith("starling-shutdown")));
      System.out.println(
          "the hook has counted to " + map(node).update("n", AtomicProcessTest::plusOne));
    }
  }

  @Test
  @Tag("full")
  void floodsAreRefusedLoseNothingAndPass() throws Exception {
    String output = run(Floods.class, "");
    assertTrue(output.contains("all floods have passed"), output);
  }

  /** Makes more calls than its heap could hold. */
  static final class Floods {
    private final AtomicInteger succeeded = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();

    private Floods() {}

    public static void main(String[] arguments) {
      try (Swarm node = builder("a", arguments[0]).quorum(Quorum.ONE).start()) {
        largeClaimsOfABusyKey(node);
        loopOfUpdates(node);
        largeResults(node);
      }
      // One of three voters has no leader, so its calls stay on this node.
      try (Swarm node = builder("b", arguments[0]).quorum(Quorum.majorityOf(3)).start()) {
        canceledCalls(node);
      }
      System.out.println("all floods have passed");
    }

    /** Makes calls as fast as it can, and then lets them end. Each succeeds or is refused. */
    private static Floods flood(int count, IntFunction<CompletionStage<?>> call, Runnable release) {
      Floods counts = new Floods();
      for (int i = 0; i < count; i++) {
        var _ = call.apply(i).whenComplete((value, failure) -> counts.note(failure));
      }
      release.run();
      Await.until("all calls have ended", () -> counts.ended.get() == count);
      assertEquals(count, counts.succeeded.get() + counts.refused.get());
      return counts;
    }

    private void note(@Nullable Throwable failure) {
      if (failure == null) {
        succeeded.incrementAndGet();
      } else if (failure instanceof LockException why
          && why.reason() == LockException.Reason.FULL) {
        refused.incrementAndGet();
      } else {
        System.out.println(failure);
      }
      ended.incrementAndGet();
    }

    private static void largeClaimsOfABusyKey(Swarm node) {
      SharedMap<String, String> pages = node.map("pages", String.class, String.class);
      CompletableFuture<String> first = new CompletableFuture<>();
      var _ = pages.async().update("home", old -> first.join());
      Floods counts =
          flood(
              2_500,
              i -> pages.async().putIfAbsent("home", i + "x".repeat(50_000)),
              () -> {
                assertEquals(Optional.empty(), pages.putIfAbsent("other", "y".repeat(50_000)));
                first.complete("first");
              });
      assertTrue(counts.succeeded.get() > 10 && counts.refused.get() > 2_400);
      assertEquals(Optional.of("first"), pages.putIfAbsent("home", "x".repeat(50_000)));
    }

    private static void loopOfUpdates(Swarm node) {
      AsyncMap<String, Integer> numbers = map(node).async();
      Floods counts =
          flood(100_000, i -> numbers.update("k" + i % 100, AtomicProcessTest::plusOne), () -> {});
      int sum = map(node).entries().values().stream().mapToInt(it -> it).sum();
      assertEquals(counts.succeeded.get(), sum);
      assertEquals(1, map(node).update("afterwards", AtomicProcessTest::plusOne));
    }

    private static void largeResults(Swarm node) {
      SharedMap<Integer, String> texts = node.map("texts", Integer.class, String.class);
      Floods counts =
          flood(3_000, i -> texts.async().update(i % 10, old -> i + "x".repeat(50_000)), () -> {});
      assertTrue(counts.succeeded.get() > 100);
    }

    private static void canceledCalls(Swarm node) {
      AsyncMap<Integer, String> texts = node.map("texts", Integer.class, String.class).async();
      for (int i = 0; i < 100_000; i++) {
        texts.putIfAbsent(i, i + "x".repeat(2_000)).toCompletableFuture().cancel(true);
      }
      Await.until(
          "a call is accepted",
          () -> texts.putIfAbsent(0, "x".repeat(50_000)).toCompletableFuture().cancel(true));
    }
  }
}
