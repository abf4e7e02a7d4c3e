package dev.starling.beam.processes;

import static dev.starling.beam.processes.OrderWorker.BASE;
import static dev.starling.beam.processes.OrderWorker.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.beam.support.Results;
import dev.starling.core.api.OutboxMessage;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** By the programs' own record, each delivered order is done, however their processes end. */
@Tag("full")
class OrdersThroughStopsTest {
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final int STOPS = Boolean.getBoolean("starling.long") ? 54 : 6;

  private final List<String> record = new CopyOnWriteArrayList<>();
  private final Map<String, Worker> workers = new HashMap<>();

  @TempDir private Path data;

  private record Worker(Process process, ProcessOutput output) {
    void tell(String line) throws IOException {
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    }

    /** Ends it by close(), SIGTERM or SIGKILL. */
    void end(int way) throws IOException {
      switch (way) {
        case 0 -> tell("close");
        case 1 -> process.toHandle().destroy();
        default -> process.toHandle().destroyForcibly();
      }
      Await.until("it has ended", BOUND, () -> !process.isAlive());
      output.awaitEnd();
    }
  }

  @AfterEach
  void killAll() {
    workers.values().forEach(worker -> worker.process().destroyForcibly().onExit().join());
  }

  @Test
  void eachDeliveredOrderIsDoneWrittenAndAnswered() throws Exception {
    try (Epmd epmd = Epmd.start()) {
      start(BASE, epmd);
      start(TRUCK, epmd);
      List<String> orders = new ArrayList<>();
      for (int stop = 0; stop < STOPS; stop++) {
        int before = column("done", 2).size();
        while (orders.size() < before + 30) {
          orders.add("order" + orders.size());
          workers.get(BASE).tell(orders.get(orders.size() - 1));
        }
        Await.until("all are stored", BOUND, () -> column("sent", 2).equals(orders));
        Await.until("some are done", BOUND, () -> column("done", 2).size() >= before + 10);
        String side = stop % 2 == 0 ? TRUCK : BASE;
        workers.get(side).end(stop % 3);
        start(side, epmd);
      }
      Await.until(
          "the last is answered",
          BOUND,
          () -> column("replied", 2).contains(orders.get(orders.size() - 1)));
      workers.get(TRUCK).end(0);
      workers.get(BASE).end(0);

      assertEquals(orders, column("done", 2));
      assertEquals(orders, column("replied", 2));
      try (Swarm base = OrderWorker.start(BASE, epmd.port(), data)) {
        for (String id : column("sent", 3)) {
          assertEquals(
              OutboxMessage.State.DELIVERED, base.outbox().outcome(id).orElseThrow().state());
        }
        assertTrue(orders.stream().allMatch(base.set("done", String.class)::contains));
      }
      Results.record(
          "orders with failing handlers", orders.size() + " done through " + STOPS + " stops");
    }
  }

  /** Returns one word of each line of a kind, without repeats. */
  private List<String> column(String kind, int index) {
    return record.stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words[1].equals(kind))
        .map(words -> words[index])
        .distinct()
        .toList();
  }

  private void start(String name, Epmd epmd) throws IOException {
    List<String> command = JavaCommand.with("-Xmx128m");
    command.addAll(List.of(OrderWorker.class.getName(), name, "" + epmd.port(), data.toString()));
    // Logs would cut into the lines of the record.
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    workers.put(
        name,
        new Worker(
            process,
            ProcessOutput.of(process, line -> line.startsWith("record ") && record.add(line))));
  }
}
