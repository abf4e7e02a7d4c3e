package dev.starling.server.http.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.server.http.Api;
import dev.starling.server.http.ListenerLog;
import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PipelineLimitTest {
  private static final String REQUEST = "GET /health/live HTTP/1.1\r\nHost: 127.0.0.1";

  @Test
  void answersPipelinedRequestsUpToTheLimit() throws Exception {
    try (Api api = Api.started()) {
      assertEquals(PipelineLimit.MAX_UNANSWERED, responses(api, PipelineLimit.MAX_UNANSWERED));
      assertEquals(0, api.timesExceeded("pipelining"));
    }
  }

  @Test
  void closesTheConnectionAboveTheLimit() throws Exception {
    try (Api api = Api.started();
        ListenerLog log = new ListenerLog()) {
      assertEquals(0, responses(api, PipelineLimit.MAX_UNANSWERED + 1));
      log.await(
          "closed an HTTP connection from 127.0.0.1: at most 32 requests can wait for a response");
      assertEquals(1, api.timesExceeded("pipelining"));
    }
  }

  /** Sends the requests in one packet, and counts the responses until the connection ends. */
  private static long responses(Api api, int requests) throws IOException {
    String received = api.raw((REQUEST + "\r\n\r\n").repeat(requests - 1) + REQUEST);
    return Pattern.compile("HTTP/1.1 200").matcher(received).results().count();
  }
}
