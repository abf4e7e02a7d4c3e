package dev.starling.app.cli.options;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.server.internal.JsonNames;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;

/** Options that make a write wait for other nodes. */
public final class AckOptions {
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(15);
  private static final int BAD_GATEWAY = 502;
  private static final int GATEWAY_TIMEOUT = 504;

  @Option(
      names = "--ack",
      paramLabel = "NODES",
      converter = AckConverter.class,
      description =
          "Who must have the write before the command ends: local (only the node at --url), one"
              + " other node, a majority, or all (default: local).")
  private Ack ack = Ack.LOCAL;

  @Option(
      names = "--ack-timeout",
      paramLabel = "DURATION",
      converter = Timeout.class,
      description =
          "How long to wait for other nodes, at most 15s. After that the outcome is unknown, and"
              + " the exit code is 5 (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ofSeconds(10);

  private static final class AckConverter extends EnumNames<Ack> {
    AckConverter() {
      super(Ack.class);
    }
  }

  static final class Timeout implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      Duration duration = new DurationText().convert(text);
      if (duration.compareTo(MAX_TIMEOUT) > 0) {
        throw new TypeConversionException("at most " + DurationText.format(MAX_TIMEOUT));
      }
      return duration;
    }
  }

  /**
   * Sends a write, and returns the body of the answer.
   *
   * @throws OutcomeUnknownException if the write may have happened, but was not confirmed
   */
  public JsonNode send(ClientOptions client, String method, String path, byte[] json)
      throws NotReachableException, ApiException {
    if (ack == Ack.LOCAL) {
      return client.client().send(method, path, json);
    }
    String query = "ack=" + JsonNames.of(ack) + "&ackTimeoutMs=" + timeout.toMillis();
    ApiClient.Response response;
    try {
      response =
          client.client().request(method, path + (path.contains("?") ? "&" : "?") + query, json);
    } catch (ApiException e) {
      if (e.status() == BAD_GATEWAY || e.status() == GATEWAY_TIMEOUT) {
        throw unknown(String.valueOf(e.getMessage()).replaceFirst("^Outcome unknown: ", ""));
      }
      throw e;
    } catch (NotReachableException e) {
      if (e.mayHaveArrived()) {
        throw unknown("the write was sent, but then: " + e.reason());
      }
      throw e;
    }
    return response.body();
  }

  private static OutcomeUnknownException unknown(String why) {
    return new OutcomeUnknownException("outcome unknown: " + why);
  }
}
