package dev.starling.deployment;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.Lan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** One process of the {@link Service}, as the orchestrator sees it. Thread-safe. */
final class Instance {
  /** The answer of a process that has ended or does not answer. */
  static final String NO_ANSWER = Service.FAILED + " without an answer";

  private final String id;
  private final String node;
  private final Identity identity;
  private final Lan.Host host;
  private final Process process;
  private final History history;
  private final Writer requests;
  private final Thread reader;
  private final Map<String, CompletableFuture<String>> open = new HashMap<>();
  private final Map<String, String> probed = new HashMap<>();
  private final Set<String> shards = ConcurrentHashMap.newKeySet();
  private long requestCount;
  private boolean ended;
  private volatile long ledAtMicros = -1;

  Instance(
      String id, String node, Identity identity, Lan.Host host, Process process, History history) {
    this.id = id;
    this.node = node;
    this.identity = identity;
    this.host = host;
    this.process = process;
    this.history = history;
    requests = process.outputWriter(StandardCharsets.UTF_8);
    reader = new Thread(this::read, "events-of-" + id);
    reader.setDaemon(true);
    reader.start();
  }

  String node() {
    return node;
  }

  Identity identity() {
    return identity;
  }

  Lan.Host host() {
    return host;
  }

  /** Returns the last time at which the instance is known to have led, or -1. */
  long ledAtMicros() {
    return ledAtMicros;
  }

  /** Returns the shards of the {@link DevicesExample} that it works on. */
  Set<String> shards() {
    return Set.copyOf(shards);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Sends a request to the service. The result never fails; see {@link Service#FAILED}. */
  synchronized CompletableFuture<String> ask(String request) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    String number = Long.toString(++requestCount);
    try {
      requests.write(number + " " + request + "\n");
      requests.flush();
    } catch (IOException e) {
      ended = true;
    }
    if (ended) {
      return CompletableFuture.completedFuture(NO_ANSWER);
    }
    open.put(number, answer);
    return answer.completeOnTimeout(NO_ANSWER, Fleet.PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns the answer to a request, and adds it to the history if it differs from the last. */
  String probe(String request) {
    String answer = ask(request).join();
    synchronized (this) {
      if (!answer.equals(probed.put(request, answer))) {
        history.add(new Event(history.nowMicros(), id, request, List.of(answer)));
      }
    }
    return answer;
  }

  /** Sends a signal, such as {@code TERM}, unless the process has ended. */
  void signal(String signal) {
    history.add("signal", signal, id);
    // Process.destroy would close the pipes, and lose the last events.
    switch (signal) {
      case "TERM" -> process.toHandle().destroy();
      case "KILL" -> process.toHandle().destroyForcibly();
      default -> Command.run("kill", "-" + signal, Long.toString(process.pid()));
    }
  }

  /** Waits until the process has ended and the history has all its events. */
  void awaitEnd() throws InterruptedException {
    reader.join(Fleet.PATIENCE.toMillis());
    if (!process.waitFor(reader.isAlive() ? 0 : Fleet.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError(id + " does not end");
    }
  }

  private void read() {
    try (BufferedReader events = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = events.readLine(); line != null; line = events.readLine()) {
        handle(Event.parse(line));
      }
      history.add("ended", id, "code", process.onExit().join().exitValue());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      failOpenRequests();
    }
  }

  private void handle(Event event) {
    if (event.is("answer")) {
      CompletableFuture<String> answer;
      synchronized (this) {
        answer = open.remove(event.word(0));
      }
      if (answer != null) {
        answer.complete(String.join(" ", event.words().subList(1, event.words().size())));
      }
      return;
    }
    if (event.is("owns")) {
      shards.add(event.word(0));
    } else if (event.is("owned")) {
      shards.remove(event.word(0));
    }
    history.add(event);
    if (event.is("leads")) {
      ledAtMicros = Event.micros(event.word(2));
    }
  }

  private void failOpenRequests() {
    List<CompletableFuture<String>> answers;
    synchronized (this) {
      ended = true;
      answers = List.copyOf(open.values());
    }
    answers.forEach(answer -> answer.complete(NO_ANSWER));
  }

  @Override
  public String toString() {
    return id;
  }
}
