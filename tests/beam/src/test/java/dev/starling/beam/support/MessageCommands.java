package dev.starling.beam.support;

import dev.starling.core.api.Link;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The commands of {@link OverlayNode} that send messages, and its output for received ones. */
final class MessageCommands {
  private static final long BOUND_SECONDS = 90;

  /**
   * Minimum number of outstanding messages. Small messages may have more, up to {@link
   * #FLOOD_OUTSTANDING_BYTES}.
   */
  private static final int FLOOD_OUTSTANDING = 2;

  private static final int FLOOD_OUTSTANDING_BYTES = 64 * 1024;

  /** Unacknowledged messages of a stream: more than may be in flight, fewer than a queue holds. */
  private static final int STREAM_WINDOW = 4_000;

  /** Lets a stream last long enough for a test to interrupt it. */
  private static final long STREAM_PACE_NANOS = 200_000;

  /** Enough time for bulk messages to fill the link again. */
  private static final long BETWEEN_ROUND_TRIPS_NANOS = 30_000_000;

  private final Swarm swarm;
  private final Consumer<String> print;
  private final Map<String, CompletionStage<SendOutcome>> last = new ConcurrentHashMap<>();
  private final Queue<String> received = new ConcurrentLinkedQueue<>();
  private final AtomicInteger delivered = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private volatile boolean flooding;
  private final AtomicInteger flooded = new AtomicInteger();
  private final AtomicInteger floodDropped = new AtomicInteger();

  MessageCommands(Swarm swarm, Consumer<String> print) {
    this.swarm = swarm;
    this.print = print;
    swarm.comms().onMessage(this::take);
  }

  /**
   * Prints each number immediately, so that the test receives it even if this process is killed.
   */
  private void take(MessageReceived message) {
    if (message.body() instanceof Value.Int number) {
      print.accept("got " + number.value() + " " + message.redelivered());
    } else if (message.body() instanceof Value.Text text) {
      received.add(text.value() + "=" + word(message.priority()));
    }
  }

  String answer(String[] words) throws Exception {
    return switch (words[1]) {
      case "send" -> send(words[2], priority(words[3]), words[4]);
      case "became" -> word(await(last.get(words[2])));
      case "fill-queue" -> fillQueue(words[2], Integer.parseInt(words[3]));
      case "received" -> String.join(",", received);
      case "stream" -> stream(words[2], Long.parseLong(words[3]), Long.parseLong(words[4]));
      case "streamed" -> "delivered=" + delivered + " lost=" + lost;
      case "round-trips" -> roundTrips(words[2], Integer.parseInt(words[3]));
      case "flood" -> flood(words[2], Integer.parseInt(words[3]));
      case "flooded" -> flooded + " " + floodDropped;
      case "flood-end" -> endFlood();
      case "quality" -> word(swarm.comms().quality(words[2]));
      case "via" -> link(words[2]).map(Link::via).orElse("none");
      case "link" -> link(words[2]).map(Link::toString).orElse("none");
      default -> throw new IllegalArgumentException("no such command: " + words[1]);
    };
  }

  private Optional<Link> link(String node) {
    return swarm.comms().links().stream().filter(link -> link.node().equals(node)).findFirst();
  }

  /** Returns the first outcome. The command {@code became} returns the final one. */
  private String send(String to, Priority priority, String text) throws Exception {
    Value body = text.startsWith("chars:") ? chars(text) : Value.of(text);
    Dispatch dispatch = swarm.comms().send(to, body, priority);
    last.put(text, dispatch.completion());
    return word(await(dispatch.outcome()));
  }

  private static Value chars(String text) {
    return Value.of("x".repeat(Integer.parseInt(text.substring(6))));
  }

  /**
   * Sends {@code max} critical messages, and returns how many were accepted before the first
   * rejection. All are sent before any outcome is awaited, so that queued messages do not expire in
   * the meantime.
   */
  private String fillQueue(String to, int max) throws Exception {
    List<Dispatch> sent = new ArrayList<>();
    for (int i = 0; i < max; i++) {
      sent.add(swarm.comms().send(to, Value.of("fill" + i), Priority.CRITICAL));
    }
    for (int i = 0; i < max; i++) {
      SendOutcome first = await(sent.get(i).outcome());
      if (first.kind() == SendOutcome.Kind.REJECTED) {
        return i + " then " + word(first);
      }
    }
    return max + " and none rejected";
  }

  /**
   * Sends consecutive numbers as critical messages. It does not wait for the outcome of each, which
   * on a busy machine would limit it to a few hundred a second.
   */
  private String stream(String to, long from, long count) {
    Semaphore room = new Semaphore(STREAM_WINDOW);
    daemon(() -> {
      long startNanos = System.nanoTime();
      for (long i = 0; i < count; i++) {
        LockSupport.parkNanos(startNanos + i * STREAM_PACE_NANOS - System.nanoTime());
        room.acquireUninterruptibly();
        var unused =
            swarm
                .comms()
                .send(to, Value.of(from + i), Priority.CRITICAL)
                .completion()
                .whenComplete((outcome, error) -> {
                  (SendOutcome.DELIVERED.equals(outcome) ? delivered : lost).incrementAndGet();
                  room.release();
                });
      }
    });
    return "null";
  }

  /**
   * Sends critical messages one by one, and returns the time until each was acknowledged, in µs.
   */
  private String roundTrips(String to, int count) throws Exception {
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < count; i++) {
      long start = System.nanoTime();
      SendOutcome outcome =
          await(swarm.comms().send(to, Value.of("round-trip"), Priority.CRITICAL).completion());
      if (!outcome.equals(SendOutcome.DELIVERED)) {
        return "failed: " + outcome;
      }
      all.append(i == 0 ? "" : ",").append((System.nanoTime() - start) / 1_000);
      LockSupport.parkNanos(BETWEEN_ROUND_TRIPS_NANOS);
    }
    return all.toString();
  }

  /**
   * Sends messages of this size with high priority as fast as the link allows, until {@code
   * flood-end}.
   */
  private String flood(String to, int bytes) {
    flooding = true;
    flooded.set(0);
    floodDropped.set(0);
    Value body = Value.of("x".repeat(bytes));
    Semaphore outstanding = new Semaphore(FLOOD_OUTSTANDING + FLOOD_OUTSTANDING_BYTES / bytes);
    daemon(() -> {
      while (flooding) {
        outstanding.acquireUninterruptibly();
        var unused =
            swarm
                .comms()
                .send(to, body, Priority.HIGH)
                .completion()
                .whenComplete((outcome, error) -> {
                  (SendOutcome.SENT.equals(outcome) ? flooded : floodDropped).incrementAndGet();
                  outstanding.release();
                });
      }
    });
    return "null";
  }

  private String endFlood() {
    flooding = false;
    return flooded + " " + floodDropped;
  }

  private static void daemon(Runnable body) {
    Thread thread = new Thread(body, "messages");
    thread.setDaemon(true);
    thread.start();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(BOUND_SECONDS, TimeUnit.SECONDS);
  }

  private static Priority priority(String word) {
    return Priority.valueOf(word.toUpperCase(Locale.ROOT));
  }

  private static String word(SendOutcome outcome) {
    List<String> words =
        outcome.reason() == null
            ? List.of(word(outcome.kind()))
            : List.of(word(outcome.kind()), word(outcome.reason()));
    return String.join(":", words);
  }

  private static String word(Enum<?> constant) {
    return constant == null ? "none" : constant.name().toLowerCase(Locale.ROOT);
  }
}
