package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FenceTest {
  private static final Token OLD = new Token(99, 8, "node-with-a-long-name@a.example.org");
  private static final Token NEW = new Token(100, 7, "b@h");

  @TempDir Path folder;

  private Fence fence(boolean inFile) {
    return inFile ? Fence.inFile(folder.resolve("fence")) : Fence.inMemory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesTokensThatAreLowerThanTheHighest(boolean inFile) {
    Fence fence = fence(inFile);
    AtomicInteger runs = new AtomicInteger();
    fence.run(OLD, runs::incrementAndGet);
    fence.run(OLD, runs::incrementAndGet);
    fence.run(NEW, runs::incrementAndGet);
    StaleTokenException refused =
        assertThrows(StaleTokenException.class, () -> fence.run(OLD, runs::incrementAndGet));
    assertTrue(refused.getMessage().contains(NEW.toString()), refused.getMessage());
    fence.run(NEW, runs::incrementAndGet);
    assertEquals(4, runs.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void passesOnTheExceptionOfAnAction(boolean inFile) {
    Fence fence = fence(inFile);
    assertThrows(
        IOException.class,
        () ->
            fence.run(
                NEW,
                () -> {
                  throw new IOException("disk full");
                }));
    AtomicInteger runs = new AtomicInteger();
    fence.run(NEW, runs::incrementAndGet);
    assertEquals(1, runs.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runsOneActionAtATime(boolean inFile) throws Exception {
    AtomicInteger running = new AtomicInteger();
    Fence shared = fence(inFile);
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      List<Future<?>> done =
          IntStream.range(0, 40)
              .<Future<?>>mapToObj(i ->
                  threads.submit(() ->
                      (inFile ? fence(true) : shared)
                          .run(
                              NEW,
                              () -> {
                                assertEquals(1, running.incrementAndGet());
                                Thread.yield();
                                running.decrementAndGet();
                              })))
              .toList();
      for (Future<?> each : done) {
        each.get(20, TimeUnit.SECONDS);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void anotherFenceOfTheSameFileKnowsTheToken() throws Exception {
    Path file = folder.resolve("fence");
    Fence.inFile(file).run(OLD, () -> {});
    Fence.inFile(file).run(NEW, () -> {});
    assertEquals(List.of(NEW.toString()), Files.readAllLines(file));
    assertThrows(StaleTokenException.class, () -> Fence.inFile(file).run(OLD, () -> {}));
  }

  @Test
  void doesNotOverwriteAFileThatIsNoFence() throws Exception {
    Path file = Files.writeString(folder.resolve("notes.txt"), "buy milk\n");
    SwarmException refused =
        assertThrows(SwarmException.class, () -> Fence.inFile(file).run(NEW, () -> {}));
    assertTrue(refused.getMessage().contains("notes.txt is no fence"), refused.getMessage());
    assertEquals("buy milk\n", Files.readString(file));
    assertThrows(
        SwarmException.class,
        () -> Fence.inFile(folder.resolve("missing/fence")).run(NEW, () -> {}));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1.2", "1.2.", "1.x.a@h", "a@h"})
  void rejectsATextThatIsNoToken(String text) {
    assertThrows(IllegalArgumentException.class, () -> Token.parse(text));
    assertEquals(OLD, Token.parse(OLD.toString()));
  }
}
