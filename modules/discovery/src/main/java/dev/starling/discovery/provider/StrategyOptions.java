package dev.starling.discovery.provider;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Options;
import dev.starling.erldist.input.TypedValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the text options that a {@link dev.starling.swarm.discovery.DiscoveryProvider} receives.
 * Methods throw an {@link IllegalArgumentException} for an invalid value; its message is one line
 * with the option, the value and the accepted values.
 */
public final class StrategyOptions {
  private final Map<String, String> options;

  public StrategyOptions(Map<String, String> options) {
    this.options = options;
  }

  /** Returns the value, or null if the option is absent. */
  public @Nullable String text(String option) {
    return options.get(option);
  }

  /** Passes the value to {@code taker} if the option is present. */
  public void ifPresent(String option, Consumer<String> taker) {
    String value = options.get(option);
    if (value != null) {
      taker.accept(value);
    }
  }

  /**
   * Returns comma-separated values without blanks; none if the option is absent. Also accepts
   * {@code a b}, {@code [a, b]} and quotes.
   */
  public List<String> words(String option) {
    return TypedValues.list(options.getOrDefault(option, ""));
  }

  /**
   * Returns the value of an option that is {@code true}, {@code yes}, {@code on}, {@code 1} or an
   * opposite; false if it is absent.
   */
  public boolean flag(String option) {
    String value = options.getOrDefault(option, "false");
    return TypedValues.flag(value)
        .orElseThrow(() -> Options.invalidValue(option, value, "true or false"));
  }

  /** Returns the poll interval; {@link Poller.Timing#DEFAULT_INTERVAL} if the option is absent. */
  public Duration pollInterval() {
    String option = Poller.INTERVAL_OPTION;
    Duration interval =
        duration(option, Poller.Timing.DEFAULT_INTERVAL, Options.ACCEPTED_INTERVALS);
    if (!Options.isAccepted(interval)) {
      throw Options.invalidValue(option, String.valueOf(text(option)), Options.ACCEPTED_INTERVALS);
    }
    return interval;
  }

  private Duration duration(String option, Duration otherwise, String accepted) {
    String value = options.get(option);
    if (value == null) {
      return otherwise;
    }
    return TypedValues.positiveDuration(value)
        .orElseThrow(() -> Options.invalidValue(option, value, accepted));
  }
}
