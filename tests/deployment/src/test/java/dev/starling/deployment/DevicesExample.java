package dev.starling.deployment;

import dev.starling.core.api.ShardGroup;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaskTerm;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import javax.tools.ToolProvider;

/**
 * Runs {@code examples/devices} within a {@link Service}. Reports {@code owns SHARD TOKEN SINCE}
 * when a term polls its first device, and {@code owned SHARD TOKEN UNTIL} when it has ended.
 */
final class DevicesExample {
  static final int SHARDS = 64;
  private static final long SAMPLE_NANOS = 20_000_000;

  private final Reporter reporter;

  /** When the lease of each running term ends, as far as is known. */
  private final Map<TaskTerm, Long> endMicros = new ConcurrentHashMap<>();

  private DevicesExample(Reporter reporter) {
    this.reporter = reporter;
  }

  /** Writes the classes of the example to a directory. */
  static void compile(Path directory) {
    String[] arguments = {
      "-proc:none",
      "-cp",
      System.getProperty("java.class.path"),
      "-d",
      directory.toString(),
      "../../examples/devices/Devices.java"
    };
    if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
      throw new IllegalStateException("the example does not compile");
    }
  }

  /** Uses reflection, because the example is only on the class path of such an instance. */
  static void start(Swarm swarm, Reporter reporter) {
    DevicesExample example = new DevicesExample(reporter);
    BiConsumer<String, TaskTerm> poll = example::poll;
    try {
      Class.forName("Devices")
          .getMethod("pollOwnDevices", Swarm.class, BiConsumer.class)
          .invoke(null, swarm, poll);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot start the example", e);
    }
    Thread sampler = new Thread(example::followLeases);
    sampler.setDaemon(true);
    sampler.start();
  }

  private void poll(String device, TaskTerm term) {
    long nowMicros = reporter.nowMicros();
    if (endMicros.containsKey(term) || !term.isCurrent()) {
      return;
    }
    String shard = Integer.toString(ShardGroup.shardOf(device, SHARDS));
    endMicros.put(term, later(term, nowMicros));
    reporter.report("owns", shard, term.token().toString(), Event.seconds(nowMicros));
    term.closeAtEnd(() -> {
      // A process that was suspended learns of the end only now.
      long until = Math.min(reporter.nowMicros(), endMicros.getOrDefault(term, nowMicros));
      reporter.report("owned", shard, term.token().toString(), Event.seconds(until));
      endMicros.remove(term);
    });
  }

  private long later(TaskTerm term, long knownMicros) {
    long nowMicros = reporter.nowMicros();
    long leftMicros = term.remaining().toNanos() / 1_000;
    return leftMicros == 0 ? knownMicros : nowMicros + leftMicros;
  }

  private void followLeases() {
    while (true) {
      endMicros.replaceAll(this::later);
      LockSupport.parkNanos(SAMPLE_NANOS);
    }
  }
}
