package dev.starling.benchmarks.starling;

import static java.util.Objects.requireNonNull;

import dev.starling.benchmarks.workload.Messenger;
import dev.starling.benchmarks.workload.MessengerProcess;
import dev.starling.benchmarks.workload.Role;
import dev.starling.benchmarks.workload.Settings;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A swarm of two nodes with default settings that send each other critical messages. */
public final class StarlingComms implements Messenger {
  private static final String RECEIVER = "receiver@127.0.0.1";
  private static final String SENDER = "sender@127.0.0.1";

  /** Below the limit for waiting messages, at which a node rejects new ones. */
  private static final int MAX_UNDELIVERED = 4_000;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);
  private static final long POLL_MILLIS = 10;

  private final Semaphore undelivered = new Semaphore(MAX_UNDELIVERED);
  private volatile @Nullable Swarm swarm;
  private volatile String peer = "";

  public static void main(String[] arguments) {
    MessengerProcess.run(new StarlingComms(), arguments);
  }

  @Override
  public void start(Settings settings, Consumer<byte[]> inbox) {
    boolean receiver = settings.role() == Role.RECEIVER;
    peer = receiver ? SENDER : RECEIVER;
    Swarm started =
        Swarm.builder()
            .name(receiver ? RECEIVER : SENDER)
            .cookie("benchmark")
            .epmdPort(settings.epmdPort())
            .busyPolling(Boolean.getBoolean("starling.polling"))
            .start();
    started.comms().onMessage(message -> inbox.accept(message.body().as(byte[].class)));
    swarm = started;
  }

  @Override
  public void connect() throws Exception {
    Swarm started = requireNonNull(swarm);
    started
        .connect(RECEIVER)
        .toCompletableFuture()
        .get(CONNECT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    long end = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
    while (started.monitor().healthy().isEmpty()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("the receiver is no member");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  @Override
  public void send(byte[] message) throws InterruptedException {
    undelivered.acquire();
    requireNonNull(swarm)
        .comms()
        .send(peer, new Value.Bytes(message), Priority.CRITICAL)
        .completion()
        .whenComplete((outcome, failure) -> delivered(outcome));
  }

  private void delivered(@Nullable SendOutcome outcome) {
    if (!SendOutcome.DELIVERED.equals(outcome)) {
      // The receiver notices the gap, and the sender waits for its answer in vain.
      System.err.println("not delivered: " + outcome);
    }
    undelivered.release();
  }

  @Override
  public void close() {
    requireNonNull(swarm).close();
  }
}
