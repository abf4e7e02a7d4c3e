package dev.starling.app.cli.node;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.EnumNames;
import dev.starling.core.config.HealthConfig;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the failure detector. */
final class HealthOptions {
  @Option(
      names = "--preset",
      paramLabel = "PRESET",
      converter = PresetConverter.class,
      description =
          "lan: detect failures fast, for networks with low latency (--ping-interval 200ms"
              + " --suspect-after 800ms --down-after 1600ms). Each of them can be overridden.")
  private @Nullable Preset preset;

  @Option(
      names = "--ping-interval",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Time between two pings to the same node (default: 1s).")
  private @Nullable Duration pingInterval;

  @Option(
      names = "--suspect-after",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Time without an answer after which a node is suspect (default: 5s).")
  private @Nullable Duration suspectAfter;

  @Option(
      names = "--down-after",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description = "Time without an answer after which a node is down (default: 30s).")
  private @Nullable Duration downAfter;

  private enum Preset {
    LAN
  }

  private static final class PresetConverter extends EnumNames<Preset> {
    PresetConverter() {
      super(Preset.class);
    }
  }

  private record Timing(Duration pingInterval, Duration suspectAfter, Duration downAfter) {
    static final Timing DEFAULT =
        new Timing(
            HealthConfig.DEFAULT.pingInterval(),
            HealthConfig.DEFAULT.suspectAfter(),
            HealthConfig.DEFAULT.downAfter());
    static final Timing LAN =
        new Timing(Duration.ofMillis(200), Duration.ofMillis(800), Duration.ofMillis(1_600));
  }

  /**
   * Applies the options. Requires ping interval < suspect time < down time.
   *
   * @throws IllegalArgumentException if the order is violated; the message names the options and
   *     their values
   */
  void applyTo(SwarmBuilder builder) {
    Timing base = preset == Preset.LAN ? Timing.LAN : Timing.DEFAULT;
    Duration ping = Objects.requireNonNullElse(pingInterval, base.pingInterval);
    Duration suspect = Objects.requireNonNullElse(suspectAfter, base.suspectAfter);
    Duration down = Objects.requireNonNullElse(downAfter, base.downAfter);
    requireOrder("--suspect-after", suspect, "--ping-interval", ping);
    requireOrder("--down-after", down, "--suspect-after", suspect);
    builder.pingInterval(ping).suspectAfter(suspect).downAfter(down);
  }

  private static void requireOrder(
      String option, Duration value, String shorterOption, Duration shorter) {
    if (value.compareTo(shorter) <= 0) {
      throw new IllegalArgumentException(
          "%s: '%s' is not usable; accepted: a duration longer than %s, which is %s"
              .formatted(
                  option, DurationText.format(value), shorterOption, DurationText.format(shorter)));
    }
  }
}
