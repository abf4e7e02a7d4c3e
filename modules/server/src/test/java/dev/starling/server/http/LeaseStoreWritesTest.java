package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.MemoryLeases;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With a lease store, the API refuses the writes that rely on a lock. */
@Tag("slow")
class LeaseStoreWritesTest {
  private static final String TOKEN = "wr1te-token";

  private static HttpResponse<String> send(
      Api api, String method, String path, String body, String... headers) throws Exception {
    String[] all =
        Stream.concat(
                Stream.of("Authorization", "Bearer " + TOKEN, "Content-Type", "application/json"),
                Stream.of(headers))
            .toArray(String[]::new);
    return api.send(method, "/api/v1" + path, body, all);
  }

  private static String lease(Api api, String path) throws Exception {
    return "?lease="
        + Api.MAPPER.readTree(send(api, "POST", path, "").body()).path("lease").asString();
  }

  private static void assertRefused(HttpResponse<String> answer) {
    assertEquals(403, answer.statusCode(), answer.body());
    assertTrue(answer.body().contains("Use voters"), answer.body());
  }

  @Test
  void conditionalWritesAndThoseWithALeaseAreForbidden() throws Exception {
    try (Swarm swarm =
            Swarm.builder()
                .name("store@127.0.0.1")
                .cookie("x")
                .epmd(EpmdMode.NONE)
                .discoveryGrace(Duration.ofMillis(1))
                .leaveTimeout(Duration.ofSeconds(1))
                .leases(new MemoryLeases())
                .start();
        Api api = Api.of(swarm, TOKEN)) {
      String held = lease(api, "/locks/held?waitMs=30000");
      assertRefused(send(api, "PUT", "/maps/m/k", "1", "If-None-Match", "*"));
      assertRefused(send(api, "PUT", "/maps/m/k" + held, "1"));
      assertRefused(send(api, "DELETE", "/maps/m/k" + held, ""));
      assertRefused(send(api, "PUT", "/sets/s/e" + held, ""));

      String apart = lease(api, "/locks/apart?data=none");
      assertEquals(204, send(api, "PUT", "/maps/m/apart" + apart, "2").statusCode());
      assertEquals(204, send(api, "PUT", "/maps/m/plain", "3").statusCode());
      assertEquals(
          Map.of("apart", 2, "plain", 3), swarm.map("m", String.class, Integer.class).entries());
    }
  }
}
