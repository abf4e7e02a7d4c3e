package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.Comms;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A node with default settings. Its blocks of data are entries of a shared map. */
final class StarlingNode implements Node {
  static final int ENTRY_BYTES = 100;
  static final int POSITION_BYTES = 40;
  private static final int WAITING_BLOCKS = 128;

  public record Position(double lat, double lon, double alt, double heading, long at) {
    static Position random(RandomGenerator random, long atMillis) {
      return new Position(
          random.nextDouble(48, 49),
          random.nextDouble(11, 12),
          random.nextDouble(500),
          random.nextDouble(360),
          atMillis);
    }
  }

  private final Host host;
  private final Notes notes = new Notes();
  private final Map<String, Long> positionMillis = new ConcurrentHashMap<>();
  private final AtomicLong positions = new AtomicLong();
  private final AtomicLong blocks = new AtomicLong();
  private final AtomicLong downs = new AtomicLong();
  private volatile SwarmBuilder next = Swarm.builder();
  private volatile @Nullable Swarm swarm;
  private volatile @Nullable Thread flooder;
  private volatile String peer = "";

  StarlingNode(Host host) {
    this.host = host;
  }

  @Override
  public void open(List<String> arguments) throws InterruptedException {
    start(arguments);
    while (swarm().monitor().healthy().isEmpty()) {
      Thread.sleep(50);
    }
  }

  /** The arguments are the other node and, if there is one, the data directory. */
  private long start(List<String> arguments) {
    peer = arguments.get(0);
    positionMillis.clear();
    SwarmBuilder builder = next.name(host.node()).cookie("links-benchmark");
    next = Swarm.builder();
    if (host != Host.BASE) {
      builder.discovery(Epmd.hosts(peer));
    }
    if (arguments.size() > 1) {
      builder.dataDirectory(Path.of(arguments.get(1)));
    }
    swarm = builder.start();
    swarm().comms().onMessage(message -> receive(message.body().as(byte[].class)));
    swarm()
        .expose(
            "links",
            "answer",
            (caller, none) -> CompletableFuture.completedFuture(Value.from(true)));
    map("blocks").subscribe(change -> Node.say("received", 0));
    swarm().overlay().subscribe(change -> moved(change.id(), change.after()));
    downs.set(0);
    swarm()
        .monitor()
        .subscribe(event -> downs.addAndGet(event instanceof SwarmEvent.NodeDown ? 1 : 0));
    return 0;
  }

  private void receive(byte[] body) {
    if (body.length == OutboxRows.ORDER_BYTES) {
      Node.say("order", 0);
    } else {
      notes.receive(body);
    }
  }

  /** Returns when all orders are on the disk. */
  private long store(int orders) {
    CompletionStage<String> last = CompletableFuture.completedFuture("");
    for (int i = 0; i < orders; i++) {
      Value order = Value.from(Node.random(OutboxRows.ORDER_BYTES));
      last = swarm().outbox().send(peer, order, Duration.ofDays(1));
    }
    last.toCompletableFuture().join();
    return 0;
  }

  private static long heapBytes() {
    // The serial collector leaves some garbage, except in every fourth run.
    return LongStream.range(0, 4).map(run -> collectedHeapBytes()).min().orElseThrow();
  }

  private static long collectedHeapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private void moved(String unit, @Nullable Value position) {
    positionMillis.put(unit, Objects.requireNonNull(position).as(Position.class).at());
    positions.incrementAndGet();
  }

  @Override
  public void critical(int id) {
    swarm()
        .comms()
        .send(peer, Value.from(Notes.filler(CRITICAL_BYTES)), Priority.CRITICAL)
        .completion()
        .thenAccept(outcome -> {
          if (outcome.kind() == SendOutcome.Kind.DELIVERED) {
            Node.say("confirmed-" + id, 0);
          }
        });
  }

  @Override
  public void data() {
    map("blocks").put("block-" + blocks.incrementAndGet(), Node.random(DATA_BYTES));
  }

  @Override
  public long other(String command, List<String> arguments)
      throws IOException, InterruptedException {
    return switch (command) {
      case "start" -> start(arguments);
      case "close" -> close();
      case "send" -> send(Priority.valueOf(arguments.get(0)));
      case "notes" ->
          Notes.send(
              arguments,
              (priority, note) -> swarm().comms().send(peer, Value.from(note), priority));
      case "noted" -> notes.receivedBytes();
      case "flood" -> flood();
      case "call" -> call(arguments.get(0));
      case "store" -> store(Integer.parseInt(arguments.get(0)));
      case "heap" -> heapBytes();
      case "resident" -> Node.residentBytes(ProcessHandle.current());
      case "processor" -> Node.processorMillis(ProcessHandle.current());
      case "healthy" -> swarm().monitor().healthy().size();
      case "move" -> move(Integer.parseInt(arguments.get(0)), Long.parseLong(arguments.get(1)));
      case "position" -> moveOne(Integer.parseInt(arguments.get(0)), System.currentTimeMillis());
      case "leaf" -> startNextAsLeaf(arguments);
      case "tls" -> startNextWithTls(Path.of(arguments.get(0)));
      case "peer" -> {
        peer = arguments.get(0);
        yield 0;
      }
      case "downs" -> downs.get();
      case "written" -> writtenBytes();
      case "age" -> meanAgeMillis(Integer.parseInt(arguments.get(0)));
      case "positions" -> positions.get();
      case "fill" -> fill(Integer.parseInt(arguments.get(0)), Integer.parseInt(arguments.get(1)));
      case "sum" -> sum(Integer.parseInt(arguments.get(0)), Integer.parseInt(arguments.get(1)));
      case "size" -> map("entries").size();
      default -> throw new IllegalArgumentException(command);
    };
  }

  private long close() throws InterruptedException {
    Thread flood = flooder;
    if (flood != null) {
      flood.interrupt();
      flood.join();
    }
    if (swarm != null) {
      swarm().close();
      swarm = null;
    }
    return 0;
  }

  private long send(Priority priority) {
    swarm().comms().send(peer, Value.from(Notes.filler(DATA_BYTES)), priority);
    return 0;
  }

  /** Keeps the queue filled until the node is closed. */
  private long flood() {
    Comms comms = swarm().comms();
    Semaphore room = new Semaphore(WAITING_BLOCKS);
    Runnable loop =
        () -> {
          try {
            while (true) {
              room.acquire();
              comms
                  .send(peer, Value.from(Notes.filler(DATA_BYTES)), Priority.HIGH)
                  .completion()
                  .thenRun(room::release);
            }
          } catch (InterruptedException e) {
            // The row is over.
          }
        };
    Thread thread = new Thread(loop);
    flooder = thread;
    thread.start();
    return 0;
  }

  private long call(String id) {
    swarm()
        .call(peer, "links", "answer", List.of(), Duration.ofMinutes(2))
        .thenRun(() -> Node.say("returned-" + id, 0));
    return 0;
  }

  private long move(int units, long atMillis) {
    for (int unit = 0; unit < units; unit++) {
      moveOne(unit, atMillis);
    }
    return 0;
  }

  private long moveOne(int unit, long atMillis) {
    Position position = Position.random(ThreadLocalRandom.current(), atMillis);
    swarm().overlay().updateEntity("unit-" + unit, Value.from(position));
    return 0;
  }

  /** Makes a node a leaf that is suspect after three missed pings, and down after nine. */
  static SwarmBuilder leaf(SwarmBuilder builder, Duration ping, Duration sync) {
    return builder
        .leaf(true)
        .pingInterval(ping)
        .suspectAfter(ping.multipliedBy(3))
        .downAfter(ping.multipliedBy(9))
        .syncInterval(sync);
  }

  private long startNextAsLeaf(List<String> arguments) {
    leaf(
        next,
        Duration.ofSeconds(Long.parseLong(arguments.get(0))),
        Duration.ofMillis(Long.parseLong(arguments.get(1))));
    return 0;
  }

  private long startNextWithTls(Path folder) {
    next.tls(
        folder.resolve(host.node() + ".pem"),
        folder.resolve(host.node() + ".key"),
        folder.resolve("ca.pem"));
    return 0;
  }

  /** Returns the bytes that this process has caused to be written to storage. */
  private static long writtenBytes() throws IOException {
    String key = "write_bytes: ";
    return Files.readAllLines(Path.of("/proc/self/io")).stream()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.substring(key.length())))
        .sum();
  }

  /** A unit of which nothing has arrived is as old as the epoch. */
  private long meanAgeMillis(int units) {
    long sum = positionMillis.values().stream().mapToLong(Long::longValue).sum();
    return System.currentTimeMillis() - sum / units;
  }

  /** Writes so many entries, whose numbers are a step apart. */
  private long fill(int count, int step) {
    SharedMap<String, byte[]> entries = map("entries");
    CompletionStage<Void> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < count; i++) {
      last = entries.put("entry-" + i * step, Node.random(ENTRY_BYTES));
    }
    last.toCompletableFuture().join();
    return 0;
  }

  /** Returns a checksum of the entries that {@link #fill} writes. */
  private long sum(int count, int step) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += map("entries").get("entry-" + i * step).map(Arrays::hashCode).orElse(0);
    }
    return sum;
  }

  private SharedMap<String, byte[]> map(String name) {
    return swarm().map(name, String.class, byte[].class);
  }

  private Swarm swarm() {
    return Objects.requireNonNull(swarm);
  }
}
