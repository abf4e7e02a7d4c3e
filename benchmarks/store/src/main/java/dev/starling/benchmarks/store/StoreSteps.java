package dev.starling.benchmarks.store;

import dev.starling.benchmarks.workload.Output;
import dev.starling.server.backup.BackupWriter;
import dev.starling.server.backup.Restore;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/**
 * One step with a large map of small records, with default options. Each step has a JVM of its own,
 * so that all start cold.
 */
public final class StoreSteps {
  private static final int PAGE_SIZE = 100;
  private static final int ROUNDS = 9;
  private static final long JOIN_NANOS = TimeUnit.MINUTES.toNanos(3);

  record Price(String currency, long cents) {}

  private final int entries;
  private final Path folder;

  private StoreSteps(int entries, Path folder) {
    this.entries = entries;
    this.folder = folder;
  }

  /**
   * Runs a step and prints its results.
   *
   * @param arguments the step, the number of entries, and the folder that the steps share
   */
  public static void main(String[] arguments) {
    try {
      StoreSteps steps = new StoreSteps(Integer.parseInt(arguments[1]), Path.of(arguments[2]));
      switch (arguments[0]) {
        case "list" -> steps.list();
        case "backup" -> steps.backup();
        case "restore" -> steps.restore();
        case "write" -> steps.write();
        case "restart" -> steps.restart();
        case "join" -> steps.join();
        default -> throw new IllegalArgumentException("no step is named " + arguments[0]);
      }
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("benchmark");
  }

  private static SharedMap<String, Price> prices(Swarm swarm) {
    return swarm.map("prices", String.class, Price.class);
  }

  /** Keys arrive in no particular order. */
  private static String key(int number) {
    return "sku-" + Integer.toHexString(number * 0x9E3779B1);
  }

  private void fill(Swarm swarm) {
    SharedMap<String, Price> prices = prices(swarm);
    CompletionStage<Void> last = CompletableFuture.completedStage(null);
    for (int i = 0; i < entries; i++) {
      last = prices.put(key(i), new Price("EUR", i));
    }
    last.toCompletableFuture().join();
    check(swarm);
  }

  private void check(Swarm swarm) {
    if (prices(swarm).size() != entries) {
      throw new IllegalStateException(prices(swarm).size() + " of " + entries + " entries");
    }
  }

  /** Pages start at keys all over the map, so a large one does not fit the processor's caches. */
  private void list() {
    try (Swarm swarm = node("list").start()) {
      fill(swarm);
      SharedMap<String, Price> prices = prices(swarm);
      PageQuery query = PageQuery.first(PAGE_SIZE);
      Output.result("size_ns", medianNanos(1_000_000, i -> prices.size()));
      Output.result(
          "page_ns", medianNanos(2_000, i -> prices.page(query.after(key(i))).items().size()));
    }
  }

  private static double medianNanos(int calls, IntUnaryOperator call) {
    double[] nanos = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long start = System.nanoTime();
      long sum = 0;
      for (int i = 0; i < calls; i++) {
        sum += call.applyAsInt(i);
      }
      nanos[round] = (double) (System.nanoTime() - start) / calls;
      if (sum == 0) {
        throw new IllegalStateException("nothing was read");
      }
    }
    Arrays.sort(nanos);
    return nanos[ROUNDS / 2];
  }

  private static double processorSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  private void backup() throws IOException {
    try (Swarm swarm = node("backup").start();
        OutputStream out = Files.newOutputStream(folder.resolve("backup"))) {
      double before = processorSeconds();
      fill(swarm);
      Output.result("seconds", processorSeconds() - before);
      BackupWriter.write(swarm, out);
    }
  }

  private void restore() throws IOException, InterruptedException {
    try (Swarm swarm = node("restore").start();
        InputStream in = Files.newInputStream(folder.resolve("backup"))) {
      double before = processorSeconds();
      Restore.read(swarm, in).apply(Restore.Mode.FILL, (done, total) -> {});
      Output.result("seconds", processorSeconds() - before);
      check(swarm);
    }
  }

  private SwarmBuilder keeper() {
    return node("keeper").dataDirectory(folder.resolve("data"));
  }

  private static void reportSince(long startNanos) {
    Output.result("seconds", (System.nanoTime() - startNanos) / 1e9);
  }

  private void write() {
    try (Swarm swarm = keeper().start()) {
      long start = System.nanoTime();
      fill(swarm);
      reportSince(start);
    }
  }

  /** Runs on until the parent ends it, so that another node can join. */
  private void restart() throws IOException {
    long start = System.nanoTime();
    Swarm swarm = keeper().start();
    check(swarm);
    reportSince(start);
    System.in.transferTo(OutputStream.nullOutputStream());
  }

  private void join() throws InterruptedException {
    Swarm swarm = node("late").start();
    long start = System.nanoTime();
    swarm.connect("keeper@127.0.0.1").toCompletableFuture().join();
    while (prices(swarm).size() < entries && System.nanoTime() - start < JOIN_NANOS) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    check(swarm);
    reportSince(start);
  }
}
