package dev.starling.app.cli.node;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.SizeText;
import dev.starling.core.config.CommsConfig;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for messages between nodes. */
final class MessageOptions {
  @Option(
      names = "--critical-deadline",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long a critical message is retried before it is dropped (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration criticalDeadline = CommsConfig.DEFAULT.criticalDeadline();

  @Option(
      names = "--wait-for-absent",
      fallbackValue = "true",
      description =
          "Let critical messages wait for a configured or once known node that is no member now,"
              + " instead of rejecting them (default: only to and from leaves).")
  private @Nullable Boolean waitForAbsent;

  @Option(
      names = "--redeliver-on-failure",
      fallbackValue = "true",
      description =
          "Keep a message from an outbox pending if a handler throws, and deliver it again. With"
              + " --inbox, a message stays until it is deleted in any case.")
  private @Nullable Boolean redeliverOnFailure;

  @Option(
      names = "--outbox-limit",
      paramLabel = "SIZE",
      converter = SizeText.class,
      description =
          "Size of the bodies of all pending messages in the outbox, such as 64m (default: 1g, or"
              + " less on a small disk).")
  private @Nullable Long outboxLimit;

  @Option(
      names = "--buffer-memory",
      paramLabel = "SIZE",
      converter = SizeText.class,
      description =
          "Memory for messages that wait to be read, handled or sent, such as 64m. A single message"
              + " from another node may take at most a twelfth of it (default: half of the heap).")
  private @Nullable Long bufferMemory;

  @Option(
      names = "--busy-polling",
      fallbackValue = "true",
      description =
          "Poll the sockets for up to 0.2 ms before sleeping: shorter round trips for more"
              + " processor time.")
  private boolean busyPolling;

  @Option(
      names = "--pacing",
      fallbackValue = "true",
      defaultValue = "true",
      description =
          "Send only as fast as each link delivers, so that urgent messages can overtake the rest."
              + " With --pacing=false, write as fast as TCP accepts the bytes (default: true).")
  private boolean pacing = true;

  void applyTo(SwarmBuilder builder) {
    builder.criticalDeadline(criticalDeadline).busyPolling(busyPolling).pacing(pacing);
    if (redeliverOnFailure != null) {
      builder.redeliverOnFailure(redeliverOnFailure);
    }
    if (waitForAbsent != null) {
      builder.waitForAbsent(waitForAbsent);
    }
    if (outboxLimit != null) {
      builder.outboxLimit(outboxLimit);
    }
    if (bufferMemory != null) {
      builder.bufferMemory(bufferMemory);
    }
  }
}
