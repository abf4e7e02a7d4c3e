package dev.starling.discovery.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that fills the JDK's common pool does not hold up its node. */
@Tag("slow")
class BusyCommonPoolTest {
  /** Needs a new JVM, because other tests use the pool. */
  @Test
  void aNodeLeadsWhileThePoolAndItsTimerAreBlocked(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(program.waitFor(2, TimeUnit.MINUTES));
      assertEquals(0, program.exitValue(), Files.readString(log));
    } finally {
      program.destroyForcibly();
    }
  }

  /** Blocks the pool for good, and then uses a node whose lease is in Kubernetes. */
  static final class Program {
    private Program() {}

    static void main(String[] arguments) throws Exception {
      blockThePool();
      var probe = CompletableFuture.runAsync(() -> {}).orTimeout(1, TimeUnit.MILLISECONDS);
      try (var api = new FakeLeaseApi(Path.of(arguments[0]))) {
        api.store().read(Duration.ofSeconds(20));
        lead(api);
        api.stalls();
        assertThrows(IOException.class, () -> api.store().read(Duration.ofMillis(50)));
      }
      assertFalse(probe.isDone(), "the pool or its timer was free");
    }

    private static void lead(FakeLeaseApi api) throws Exception {
      int epmdPort;
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        epmdPort = free.getLocalPort();
      }
      try (Swarm swarm =
          Swarm.builder()
              .name("busy@127.0.0.1")
              .cookie("the-cookie-of-a-busy-program")
              .epmdPort(epmdPort)
              .leases(api.store())
              .start()) {
        var leads = new CountDownLatch(1);
        try (var _ = swarm.topology().whileCommander(_ -> leads.countDown())) {
          assertTrue(leads.await(1, TimeUnit.MINUTES), "the node does not lead");
        }
        var stock = swarm.map("stock", String.class, Integer.class);
        var lease = swarm.lock("stock").acquireAsync(Duration.ofSeconds(20));
        try (var _ = lease.toCompletableFuture().get()) {
          stock.put("bolts", 3).toCompletableFuture().get();
        }
        assertEquals(3, stock.get("bolts").orElseThrow());
      }
    }

    private static void blockThePool() throws InterruptedException {
      int workers = ForkJoinPool.getCommonPoolParallelism();
      var blocked = new CountDownLatch(workers + 1);
      Runnable block =
          () -> {
            blocked.countDown();
            new Semaphore(0).acquireUninterruptibly();
          };
      for (int i = 0; i < workers; i++) {
        ForkJoinPool.commonPool().execute(block);
      }
      CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(block);
      blocked.await();
    }
  }
}
