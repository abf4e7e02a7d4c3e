package dev.starling.deployment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Limits the processor time of each instance with a control group, as a container runtime does. */
final class CpuQuotas implements AutoCloseable {
  private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/cpu");
  private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");
  private static final int PERIOD_MICROS = 100_000;

  private final int percent;
  private final Path parent;

  /** The groups that exist, the newest first. */
  private final Deque<Path> groups = new ArrayDeque<>();

  /** Creates a group for this run, in which each instance will get a percentage of one core. */
  CpuQuotas(int percent) throws IOException {
    this.percent = percent;
    Path root = root().orElseThrow(() -> new IOException("cannot create control groups"));
    parent = create(root.resolve("starling-" + ProcessHandle.current().pid()));
    if (root.equals(VERSION_2)) {
      Files.writeString(parent.resolve("cgroup.subtree_control"), "+cpu");
    }
  }

  static boolean arePossible() {
    return root().isPresent();
  }

  private static Optional<Path> root() {
    return Stream.of(VERSION_1, VERSION_2)
        .filter(root -> Files.isWritable(root) && limitsChildren(root))
        .findFirst();
  }

  private static boolean limitsChildren(Path root) {
    try {
      return Files.exists(root.resolve("cpu.cfs_quota_us"))
          || Files.readString(root.resolve("cgroup.subtree_control")).matches("(?s).*\\bcpu\\b.*");
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the words to put before a command, so that it runs with a quota of its own. */
  List<String> prefix(String instance) throws IOException {
    Path group = create(parent.resolve(instance));
    int quotaMicros = PERIOD_MICROS * percent / 100;
    if (parent.startsWith(VERSION_1)) {
      Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
      Files.writeString(group.resolve("cpu.cfs_quota_us"), Integer.toString(quotaMicros));
    } else {
      Files.writeString(group.resolve("cpu.max"), quotaMicros + " " + PERIOD_MICROS);
    }
    String members = group.resolve("cgroup.procs").toString();
    return List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", members);
  }

  private Path create(Path group) throws IOException {
    groups.push(Files.createDirectory(group));
    return group;
  }

  /** Removes the groups. Their processes must have ended. */
  @Override
  public void close() throws IOException {
    for (Path group : groups) {
      Files.delete(group);
    }
  }
}
