package dev.starling.benchmarks.links;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Gives commands to the process of a {@link Node}, and remembers what it says. Thread-safe. */
final class Remote {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(3);

  /** How often a node has said a word, and when and with which number it last did. */
  record Said(int times, long atNanos, long number) {}

  private final PrintStream commands;
  private final Map<String, Said> said = new HashMap<>();
  private boolean ended;

  Remote(Process process) {
    commands = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    new Thread(() -> listen(process), "listener-" + process.pid()).start();
  }

  private void listen(Process process) {
    try {
      process.inputReader().lines().forEach(line -> heard(System.nanoTime(), line.split(" ", -1)));
    } catch (UncheckedIOException e) {
      // The process was killed.
    }
    synchronized (this) {
      ended = true;
      notifyAll();
    }
  }

  private synchronized void heard(long nowNanos, String[] words) {
    if (words.length == 2 && words[1].matches("-?\\d+")) {
      said.put(words[0], new Said(said(words[0]).times() + 1, nowNanos, Long.parseLong(words[1])));
      notifyAll();
    }
  }

  synchronized Said said(String word) {
    return said.getOrDefault(word, new Said(0, 0, 0));
  }

  void tell(String command) {
    commands.println(command);
  }

  /** Gives a command, and returns the number with which the node repeats its first word. */
  long ask(String command) throws IOException, InterruptedException {
    String word = command.split(" ", -1)[0];
    int before = said(word).times();
    tell(command);
    return await(word, before + 1).number();
  }

  /** Waits until the node has said a word so many times in all. */
  synchronized Said await(String word, int times) throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (said(word).times() < times) {
      if (ended || end - System.nanoTime() <= 0) {
        throw new IOException("a node " + (ended ? "ended before " : "has not said ") + word);
      }
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return said(word);
  }
}
