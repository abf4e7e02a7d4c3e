package dev.starling.app.cli.data;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OutcomeUnknownException;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A request that sends a message, and so must not be repeated blindly. */
final class MessageRequest {
  private static final int BAD_GATEWAY = 502;
  private static final int GATEWAY_TIMEOUT = 504;

  private MessageRequest() {}

  /**
   * Posts the request, and returns the answer.
   *
   * @throws OutcomeUnknownException if the node may have accepted the message
   */
  static JsonNode post(ApiClient client, String path, byte[] body)
      throws NotReachableException, ApiException {
    return post(client, path, body, Map.of()).body();
  }

  /** Same as {@link #post(ApiClient, String, byte[])}, with headers in both directions. */
  static ApiClient.Response post(
      ApiClient client, String path, byte[] body, Map<String, String> headers)
      throws NotReachableException, ApiException {
    try {
      return client.request("POST", path, body, headers);
    } catch (ApiException e) {
      if (e.status() == BAD_GATEWAY || e.status() == GATEWAY_TIMEOUT) {
        throw unknown("the answer has the status " + e.status());
      }
      throw e;
    } catch (NotReachableException e) {
      if (e.mayHaveArrived()) {
        throw unknown(e.reason());
      }
      throw e;
    }
  }

  private static OutcomeUnknownException unknown(String why) {
    return new OutcomeUnknownException("outcome unknown: the message was sent, but then: " + why);
  }
}
