package dev.starling.compat.stops;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The folder and the EPMD port that the nodes of one trial share, with the program's own record.
 */
record Site(Path folder, int epmdPort) {
  static String fullName(String name) {
    return name + "@127.0.0.1";
  }

  SwarmBuilder configure(SwarmBuilder builder, String name) {
    builder
        .name(fullName(name))
        .cookie("a-cookie-for-stops")
        .epmdPort(epmdPort)
        .quorum(Quorum.ONE)
        .discoveryGrace(Duration.ofMillis(100))
        .dataDirectory(folder.resolve(name));
    // The long interval leaves the truck's writes unsent when it stops.
    return name.equals("truck") ? builder.leaf(true).syncInterval(Duration.ofSeconds(30)) : builder;
  }

  Swarm start(String name) {
    return configure(Swarm.builder(), name).start();
  }

  /** Appends a line to a list. It outlasts a kill of the process. */
  void note(String list, Object line) {
    try {
      Files.writeString(
          folder.resolve(list + ".txt"),
          line + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines(String list) {
    Path file = folder.resolve(list + ".txt");
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitLine(String list) {
    await(list, () -> !lines(list).isEmpty());
  }

  void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new AssertionError("not within 90 s: " + what + "; the logs are in " + folder);
      }
      pause(20);
    }
  }

  /** Stands for work that an interrupt does not cut short, and leaves the flag as it is. */
  static void pause(long millis) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (endNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(endNanos - System.nanoTime());
    }
  }
}
