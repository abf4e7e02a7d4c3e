package dev.starling.beam.support;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Value;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A program that uses the overlay through the public API and executes commands. Each line of its
 * input contains a number and a command; each line of its output contains that number and the
 * answer. It exits at the end of its input. {@link OverlayProcess} controls it.
 */
public final class OverlayNode {
  /**
   * System property with a fixed port that is not registered in EPMD, so that a test can register a
   * proxy instead.
   */
  static final String DIST_PORT = "overlay-node.dist-port";

  private static final long BOUND_SECONDS = 60;
  private static final int BATCH = 1_000;
  private static final Value TEXT = Value.of("text");
  private static final Value NUMBER = Value.of("number");
  private static final Value NANOS = Value.of("nanos");

  /** The id of the entity that measures latency. */
  private static final String STAMP = "stamp";

  private final Swarm swarm;
  private final Overlay overlay;
  private final MessageCommands messages;
  private final List<String> watched = new CopyOnWriteArrayList<>();

  /** The periods in which this node considered itself the commander, by periodic checks. */
  private final List<CommandPeriod> periods = new CopyOnWriteArrayList<>();

  /** The first and the last check of one period, in milliseconds of the wall clock. */
  public record CommandPeriod(long fromMillis, long untilMillis) {
    public static CommandPeriod parse(String text) {
      String[] times = text.split("-");
      return new CommandPeriod(Long.parseLong(times[0]), Long.parseLong(times[1]));
    }

    public boolean overlaps(CommandPeriod other) {
      return fromMillis < other.untilMillis && other.fromMillis < untilMillis;
    }

    @Override
    public String toString() {
      return fromMillis + "-" + untilMillis;
    }
  }

  private OverlayNode(Swarm swarm) {
    this.swarm = swarm;
    this.overlay = swarm.overlay();
    this.messages = new MessageCommands(swarm, OverlayNode::print);
    overlay.subscribe(this::printStamp);
  }

  /**
   * @param args the name; ping interval, suspect-after, down-after and anti-entropy interval in ms;
   *     the quorum; and optionally a data directory
   */
  public static void main(String[] args) throws IOException {
    SwarmBuilder builder =
        Swarm.builder()
            .name(args[0])
            .cookie("overlay-tests")
            .pingInterval(Duration.ofMillis(Long.parseLong(args[1])))
            .suspectAfter(Duration.ofMillis(Long.parseLong(args[2])))
            .downAfter(Duration.ofMillis(Long.parseLong(args[3])))
            .antiEntropyInterval(Duration.ofMillis(Long.parseLong(args[4])))
            .quorumSize(Integer.parseInt(args[5]));
    if (args.length > 6) {
      builder.dataDirectory(Path.of(args[6]));
    }
    Integer distPort = Integer.getInteger(DIST_PORT);
    if (distPort != null) {
      builder.epmd(EpmdMode.NONE).distPort(distPort);
    }
    try (Swarm swarm = builder.start()) {
      OverlayNode node = new OverlayNode(swarm);
      print("0 started");
      BufferedReader commands =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        String[] words = line.split(" ");
        print(words[0] + " " + node.answer(words));
      }
    }
  }

  private String answer(String[] words) {
    try {
      return switch (words[1]) {
        case "connect" -> await(swarm.connect(words[2]));
        case "put" -> await(overlay.updateEntity(words[2], text(words[3])));
        case "fill" -> fill(words[2], Integer.parseInt(words[3]), words[4]);
        case "write-on" -> writeOn(words[2], Integer.parseInt(words[3]));
        case "operate" -> operate(words[2], Long.parseLong(words[3]));
        case "incarnation" -> Long.toString(swarm.self().incarnation());
        case "remove" -> await(overlay.removeEntity(words[2]));
        case "waypoint" ->
            await(overlay.addWaypoint(waypoint(words[2], words[3])).thenApply(words[2]::equals));
        case "remove-waypoint" -> await(overlay.removeWaypoint(words[2]));
        case "annotate" -> await(overlay.addAnnotation(words[2], text(words[3])));
        case "remove-annotation" -> await(overlay.removeAnnotation(words[2]));
        case "get" -> text(overlay.snapshot().entity(words[2]));
        case "size" -> Integer.toString(overlay.snapshot().size());
        case "all" -> all(overlay.snapshot()).toString();
        case "digest" -> digest(overlay.snapshot());
        case "healthy" -> Integer.toString(swarm.monitor().healthy().size());
        case "down" ->
            Long.toString(
                swarm.monitor().all().stream()
                    .filter(node -> node.status() == NodeStatus.DOWN)
                    .count());
        case "counters" -> new TreeMap<>(swarm.counters()).toString();
        case "commander" -> commander();
        case "term" ->
            Long.toString(swarm.topology().commander().map(now -> now.token().term()).orElse(0L));
        case "births" -> births();
        case "clock" -> Long.toString(System.currentTimeMillis());
        case "watch" -> watch();
        case "watched" -> String.join(",", watched);
        case "periods" ->
            periods.stream().map(CommandPeriod::toString).collect(Collectors.joining(","));
        case "promote" -> await(swarm.topology().promote(words[2], Role.of(words[3])));
        case "stamp" -> await(overlay.updateEntity(STAMP, stamp(words[2])));
        default -> messages.answer(words);
      };
    } catch (Exception e) {
      return "failed: " + e;
    }
  }

  private String commander() {
    return swarm.topology().commander().map(Commander::node).orElse("none");
  }

  /** Checks the commander every 10 ms, and records each change with its time in milliseconds. */
  private String watch() {
    Thread watcher =
        new Thread(() -> {
          String last = "";
          while (true) {
            long beforeMillis = System.currentTimeMillis();
            String now = commander();
            long afterMillis = System.currentTimeMillis();
            if (now.equals(swarm.self().name())) {
              recordPeriod(now.equals(last), beforeMillis, afterMillis);
            }
            if (!now.equals(last)) {
              last = now;
              watched.add(afterMillis + "=" + now);
            }
            LockSupport.parkNanos(10_000_000);
          }
        });
    watcher.setDaemon(true);
    watcher.start();
    return "true";
  }

  /**
   * Records the shortest possible period: from the end of the first check to the start of the last
   * one.
   */
  private void recordPeriod(boolean continues, long beforeMillis, long afterMillis) {
    int last = periods.size() - 1;
    if (continues) {
      periods.set(last, new CommandPeriod(periods.get(last).fromMillis, beforeMillis));
    } else {
      periods.add(new CommandPeriod(afterMillis, afterMillis));
    }
  }

  /** Lists all nodes in the order in which they joined. */
  private String births() {
    return swarm.topology().nodes().stream()
        .sorted(Comparator.comparingLong(node -> node.birth().orElse(Long.MAX_VALUE)))
        .map(TopologyNode::node)
        .collect(Collectors.joining(","));
  }

  private static String await(CompletionStage<?> stage) throws Exception {
    return String.valueOf(stage.toCompletableFuture().get(BOUND_SECONDS, TimeUnit.SECONDS));
  }

  /** Writes {@code count} entities with the ids prefix0, prefix1 and so on, in batches. */
  private String fill(String prefix, int count, String text) throws Exception {
    for (int from = 0; from < count; from += BATCH) {
      Map<String, Value.Dictionary> batch = new LinkedHashMap<>();
      for (int i = from; i < Math.min(count, from + BATCH); i++) {
        batch.put(prefix + i, text(text));
      }
      await(overlay.updateEntities(batch));
    }
    return "null";
  }

  /**
   * Writes {@code count} entities one after the other, so that a test can kill the process
   * meanwhile.
   */
  private String writeOn(String prefix, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      await(overlay.updateEntity(prefix + i, text("written")));
    }
    return "null";
  }

  /**
   * Executes {@link Operations} from {@code from} on until the process is killed. Prints the number
   * of each when it starts and when it is acknowledged.
   */
  private String operate(String prefix, long from) {
    Semaphore outstanding = new Semaphore(Operations.MAX_OUTSTANDING);
    Thread writer =
        new Thread(() -> {
          for (long number = from; ; number++) {
            outstanding.acquireUninterruptibly();
            print("try " + number);
            String done = "ack " + number;
            var unused =
                operation(prefix, number)
                    .thenRun(() -> {
                      print(done);
                      outstanding.release();
                    });
          }
        });
    writer.setDaemon(true);
    writer.start();
    return "null";
  }

  private CompletionStage<?> operation(String prefix, long number) {
    String id = prefix + Operations.key(number);
    return Operations.isRemoval(number)
        ? overlay.removeEntity(id)
        : overlay.updateEntity(id, text(Long.toString(number)));
  }

  private static Value.Dictionary text(String text) {
    return new Value.Dictionary(Map.of(TEXT, Value.of(text)));
  }

  private static Value.Dictionary waypoint(String id, String text) {
    return new Value.Dictionary(Map.of(Value.of("id"), Value.of(id), TEXT, Value.of(text)));
  }

  /** Contains the monotonic time, which is the same for all processes of a machine. */
  private static Value.Dictionary stamp(String number) {
    return new Value.Dictionary(
        Map.of(NUMBER, Value.of(Long.parseLong(number)), NANOS, Value.of(System.nanoTime())));
  }

  private void printStamp(OverlayChanged change) {
    Value.Dictionary after = change.after();
    if (change.id().equals(STAMP) && after != null) {
      long nanos = System.nanoTime() - number(after, NANOS);
      print("seen " + number(after, NUMBER) + " " + nanos);
    }
  }

  private static long number(Value.Dictionary value, Value key) {
    return ((Value.Int) value.entries().get(key)).value().longValueExact();
  }

  /** Returns the text of an entity, or the number of a stamp. */
  private static String text(Value.Dictionary value) {
    if (value == null) {
      return "absent";
    }
    return value.entries().get(TEXT) instanceof Value.Text text
        ? text.value()
        : Long.toString(number(value, NUMBER));
  }

  /** Returns all texts by kind and id, as in {@code entity/x=text}. */
  private static Map<String, String> all(OverlaySnapshot snapshot) {
    Map<String, String> all = new TreeMap<>();
    snapshot.entities().forEach((id, value) -> all.put("entity/" + id, text(value)));
    snapshot.waypoints().forEach((id, value) -> all.put("waypoint/" + id, text(value)));
    snapshot.annotations().forEach((id, value) -> all.put("annotation/" + id, text(value)));
    return all;
  }

  /**
   * Returns the number of entries and a hash of them. The hash does not use Starling's own digest.
   */
  private static String digest(OverlaySnapshot snapshot) throws NoSuchAlgorithmException {
    Map<String, String> all = all(snapshot);
    MessageDigest sha = MessageDigest.getInstance("SHA-256");
    all.forEach(
        (id, text) -> sha.update((id + "=" + text + "\n").getBytes(StandardCharsets.UTF_8)));
    return all.size() + ":" + HexFormat.of().formatHex(sha.digest()).substring(0, 16);
  }

  private static synchronized void print(String line) {
    System.out.println(line);
  }
}
