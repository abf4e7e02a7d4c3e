package dev.starling.server.http.endpoint;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.server.http.transport.ApiError;
import org.junit.jupiter.api.Test;

class CollectorLoadTest {
  private long millis = 1_000;
  private long collectionMillis = 400;
  private final CollectorLoad load = new CollectorLoad(() -> millis, () -> collectionMillis);

  private void advance(long passed, long collecting) {
    millis += passed;
    collectionMillis += collecting;
  }

  @Test
  void failsWhenCollectionsTakeMostOfTheTime() {
    advance(4_000, 4_000);
    assertDoesNotThrow(load::check, "one long collection is not a failure");
    advance(2_000, 1_900);
    assertThrows(ApiError.class, load::check);
    advance(1_000, 900);
    assertThrows(ApiError.class, load::check, "repeated checks give the same result");
  }

  @Test
  void succeedsAgainAfterwards() {
    advance(6_000, 5_000);
    assertThrows(ApiError.class, load::check);
    advance(6_000, 100);
    load.check();
  }
}
