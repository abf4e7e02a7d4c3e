package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Three candidates of one {@link Election}, and the measurements on them. */
final class Candidates {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private record Line(String id, Report report, long nanos) {}

  private final Election election;
  private final Map<String, Process> running = new LinkedHashMap<>();
  private final List<Line> lines = new CopyOnWriteArrayList<>();
  private int started;

  /** Starts the candidates, and waits for a leader. */
  Candidates(Election election) throws IOException, InterruptedException {
    this.election = election;
    List<String> ids = Stream.generate(this::nextId).limit(3).toList();
    for (String id : ids) {
      start(id, ids.stream().filter(other -> !other.equals(id)).toList());
    }
    for (String id : ids) {
      awaitReady(id);
    }
    await("a leader", line -> line.report == Report.LEADS);
  }

  /** Kills the leader and replaces it. Returns the time from the signal to the next term. */
  Duration killLeader() throws IOException, InterruptedException {
    // Lets the last replacement settle, and kills at a random point between two renewals.
    long leaseMillis = Election.LEASE.toMillis();
    Thread.sleep(leaseMillis + ThreadLocalRandom.current().nextLong(leaseMillis / 2));
    Process leader = remove(leader());
    long killed = System.nanoTime();
    leader.destroyForcibly();
    Line next = await("a new leader", line -> line.report == Report.LEADS && line.nanos > killed);
    add();
    return Duration.ofNanos(next.nanos - killed);
  }

  /**
   * Replaces all candidates by others with new names, the oldest first. Each gets SIGTERM as soon
   * as its replacement is ready. Returns the longest time from the end of a term to the next.
   */
  Duration rollOut() throws IOException, InterruptedException {
    long begin = System.nanoTime();
    for (String old : List.copyOf(running.keySet())) {
      add();
      Process process = remove(old);
      // Process.destroy would close the pipe of the reports.
      process.toHandle().destroy();
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException(old + " does not end");
      }
    }
    await("a new leader", line -> line.report == Report.LEADS && running.containsKey(line.id));
    List<Duration> gaps = new ArrayList<>();
    for (Line ended : lines) {
      if (ended.report == Report.LED && ended.nanos > begin) {
        Line next =
            await("a term", line -> line.report == Report.LEADS && line.nanos > ended.nanos);
        gaps.add(Duration.ofNanos(next.nanos - ended.nanos));
      }
    }
    return gaps.stream().max(Comparator.naturalOrder()).orElseThrow();
  }

  private String leader() {
    return lines.stream()
        .filter(line -> line.report == Report.LEADS)
        .max(Comparator.comparingLong(Line::nanos))
        .orElseThrow()
        .id;
  }

  private Process remove(String id) {
    return Optional.ofNullable(running.remove(id)).orElseThrow();
  }

  private String nextId() {
    return election.name().toLowerCase(Locale.ROOT) + "-candidate-" + ++started;
  }

  private void add() throws IOException, InterruptedException {
    String id = nextId();
    start(id, List.copyOf(running.keySet()));
    awaitReady(id);
  }

  private void start(String id, List<String> others) throws IOException {
    Process process = election.startCandidate(id, others);
    running.put(id, process);
    Thread reader = new Thread(() -> read(id, process));
    reader.setDaemon(true);
    reader.start();
  }

  private void read(String id, Process process) {
    try {
      for (String text; (text = process.inputReader().readLine()) != null; ) {
        String[] words = text.split(" ", 2);
        lines.add(new Line(id, Report.valueOf(words[0]), Long.parseLong(words[1])));
      }
    } catch (IOException e) {
      // The process was killed.
    }
  }

  private void awaitReady(String id) throws InterruptedException {
    await(id + " to be ready", line -> line.report == Report.READY && line.id.equals(id));
  }

  /** Returns the earliest matching report. Fails if a candidate ends by itself. */
  private Line await(String what, Predicate<Line> matches) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < end) {
      running.forEach((id, process) -> {
        if (!process.isAlive()) {
          throw new IllegalStateException(id + " has ended; see " + id + ".log");
        }
      });
      Optional<Line> found =
          lines.stream().filter(matches).min(Comparator.comparingLong(Line::nanos));
      if (found.isPresent()) {
        return found.get();
      }
      Thread.sleep(10);
    }
    throw new IllegalStateException("waited in vain for " + what);
  }
}
