package dev.starling.app.cli.node;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.SizeText;
import dev.starling.core.config.OverlayConfig;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for replication and storage of the overlay. */
final class OverlayOptions {
  @Option(
      names = "--sync-interval",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "Interval at which nodes acknowledge changes and compare their state while it changes"
              + " (default: ${DEFAULT-VALUE}).")
  private Duration syncInterval = OverlayConfig.DEFAULT.syncInterval();

  @Option(
      names = "--anti-entropy-interval",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "Interval at which nodes compare their state while nothing changes (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration antiEntropyInterval = OverlayConfig.DEFAULT.antiEntropyInterval();

  @Option(
      names = "--replica-retention",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long nodes keep a record of each earlier start after all have its changes. Use the"
              + " same value on all nodes (default: ${DEFAULT-VALUE}).")
  private Duration replicaRetention = OverlayConfig.DEFAULT.replicaRetention();

  @Option(
      names = "--data-dir",
      paramLabel = "DIRECTORY",
      description =
          "Stores shared state in this directory, so that it survives restarts. Each node needs its"
              + " own directory (default: memory only).")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--fsync",
      paramLabel = "always|os",
      converter = FsyncConverter.class,
      defaultValue = "always",
      description =
          "When a write is acknowledged with --data-dir. always: when it is on disk; os: when the"
              + " operating system has it, so that a power failure may lose it (default:"
              + " ${DEFAULT-VALUE}).")
  private Fsync fsync = Fsync.ALWAYS;

  @Option(
      names = "--durable-acks",
      fallbackValue = "true",
      description =
          "Confirms the writes of other nodes only when they are on this node's disk, so that they"
              + " survive a power cut of all. If given, it demands --data-dir and --fsync always, and"
              + " reports voters without them (default: true with these two, except on a leaf).")
  private @Nullable Boolean durableAcks;

  @Option(
      names = "--store-memory",
      paramLabel = "SIZE",
      converter = SizeText.class,
      description =
          "Memory for shared data, such as 512m. At the limit, this node refuses writes that need"
              + " more. Use the same value on all nodes (default: a quarter of the heap).")
  private @Nullable Long storeMemory;

  static final class FsyncConverter extends EnumNames<Fsync> {
    FsyncConverter() {
      super(Fsync.class);
    }
  }

  void applyTo(SwarmBuilder builder) {
    builder.syncInterval(syncInterval).antiEntropyInterval(antiEntropyInterval).fsync(fsync);
    builder.replicaRetention(replicaRetention);
    if (durableAcks != null) {
      builder.durableAcks(durableAcks);
    }
    if (dataDirectory != null) {
      builder.dataDirectory(dataDirectory);
    }
    if (storeMemory != null) {
      builder.storeMemory(storeMemory);
    }
  }
}
