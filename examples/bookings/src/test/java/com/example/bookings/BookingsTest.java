package com.example.bookings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.bookings.Bookings.Answer;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.StarlingException;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three instances in a simulated swarm, without Spring. */
class BookingsTest {
  private static final Settings SETTINGS =
      new Settings(10, Duration.ofMinutes(1), Duration.ofSeconds(30), Duration.ofMinutes(10));
  private static final Instant ENDS = Instant.EPOCH.plusSeconds(300);

  private record Instance(Bookings bookings, Shows shows, Flags flags) {}

  private final VirtualSwarm swarm = new VirtualSwarm(42);
  private final InstantSource clock = () -> Instant.EPOCH.plus(swarm.elapsed());
  private final Map<String, Instance> instances = new HashMap<>();
  private final List<String> charged = new ArrayList<>();
  private Payments duringPayment = request -> {};

  @BeforeEach
  void startThreeVoters() throws Exception {
    start("a", "b", "c");
    on("a").shows().open("opera", 3, ENDS);
  }

  private void start(String... names) throws Exception {
    swarm.add(names);
    for (String name : names) {
      swarm.configure(name, node -> node.quorum(Quorum.majorityOf(3)));
    }
    swarm.start(names);
    for (String name : names) {
      Swarm node = swarm.node(name);
      node.awaitReady(Duration.ofMinutes(1));
      Flags flags = new Flags(node);
      Shows shows = new Shows(node, SETTINGS, clock);
      RateLimit limit = new RateLimit(node, SETTINGS, clock);
      Bookings bookings = new Bookings(node, SETTINGS, flags, limit, shows, this::charge);
      instances.put(name, new Instance(bookings, shows, flags));
    }
    swarm.advance(Duration.ofSeconds(15));
  }

  private void charge(String request) throws InterruptedException {
    charged.add(request);
    duringPayment.charge(request);
  }

  private Instance on(String name) {
    return instances.get(name);
  }

  private Answer book(String instance, String key) throws InterruptedException {
    return on(instance).bookings().book("acme", key, "opera");
  }

  private static void assertRefused(int status, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            Refusal.class, e -> assertThat(e.getStatusCode().value()).isEqualTo(status));
  }

  @Test
  void aRepeatOnAnotherInstanceGetsTheSameSeatAndIsNotChargedAgain() throws Exception {
    duringPayment = request -> assertRefused(409, () -> book("b", "k1"));
    assertThat(book("a", "k1")).isEqualTo(new Answer(1, false));
    swarm.advance(SETTINGS.claimTime().multipliedBy(2));
    assertThat(book("c", "k1")).isEqualTo(new Answer(1, true));
    assertThat(charged).containsExactly("acme/k1");
    assertRefused(422, () -> on("b").bookings().book("acme", "k1", "ballet"));
  }

  @Test
  void aRepeatFinishesTheRequestOfAnInstanceThatHasDied() throws Exception {
    duringPayment = request -> swarm.kill("a");
    assertThatThrownBy(() -> book("a", "k1")).isInstanceOf(RuntimeException.class);
    duringPayment = request -> {};
    swarm.advance(Duration.ofSeconds(20));
    assertRefused(409, () -> book("b", "k1"));
    swarm.advance(Duration.ofSeconds(15)); // That repeat has not renewed the claim.
    assertThat(book("b", "k1")).isEqualTo(new Answer(1, false));
    assertThat(on("b").shows().get("opera").holders()).containsExactly("acme/k1");
  }

  @Test
  void aFailedPaymentCanBeRepeatedAtOnce() throws Exception {
    duringPayment =
        request -> {
          throw new Refusal(502, "the provider is away");
        };
    assertRefused(502, () -> book("a", "k1"));
    duringPayment = request -> {};
    assertThat(book("b", "k1")).isEqualTo(new Answer(1, false));
    assertThat(on("c").shows().get("opera").holders()).containsExactly("acme/k1");
  }

  @Test
  void theLastSeatIsSoldOnceInAPartition() throws Exception {
    book("a", "k1");
    book("b", "k2");
    swarm.cut("a", "b");
    swarm.cut("a", "c");
    assertThatThrownBy(() -> book("a", "k3")).isInstanceOf(StarlingException.class);
    assertThat(book("c", "k4").seat()).isEqualTo(3);
    swarm.healAll();
    swarm.advance(Duration.ofMinutes(1));
    assertThat(book("a", "k3").seat()).isEqualTo(Show.NO_SEAT);
    assertThat(charged).containsExactly("acme/k1", "acme/k2", "acme/k4");
  }

  @Test
  void aTenantHasOneLimitOnAllInstancesInEachWindow() throws Exception {
    for (int window = 0; window < 2; window++) {
      swarm.advance(Duration.ofMillis(60_000 - clock.millis() % 60_000));
      for (int i = 0; i < SETTINGS.limit(); i++) {
        book(List.of("a", "b", "c").get(i % 3), "k" + i);
      }
      instances.keySet().forEach(name -> assertRefused(429, () -> book(name, "late")));
      assertThat(on("a").bookings().book("other", "k" + window, "opera").replayed()).isFalse();
    }
  }

  @Test
  void aFlagReachesAllInstancesAndLaterOnes() throws Exception {
    on("a").flags().set(Flags.SALES_PAUSED, true);
    start("d");
    instances.keySet().forEach(name -> assertRefused(503, () -> book(name, "k1")));
    on("b").flags().set(Flags.SALES_PAUSED, false);
    swarm.advance(Duration.ofSeconds(1));
    assertThat(book("d", "k1").seat()).isOne();
  }

  @Test
  void theJobClosesPastShowsAndThenNothingIsLeftOfThem() throws Exception {
    on("a").shows().open("ballet", 3, ENDS.plus(Duration.ofDays(1)));
    book("a", "k1");
    swarm.advance(Duration.ofMinutes(5));
    on("b").shows().closePastShows();
    assertThat(book("c", "k2").seat()).isEqualTo(Show.NO_SEAT);

    swarm.advance(Duration.ofMinutes(5));
    on("b").shows().closePastShows(); // Does not renew a closed show.
    swarm.advance(Duration.ofMinutes(6));
    Swarm node = swarm.node("c");
    assertThat(node.map("shows", String.class, Show.class).entries()).containsOnlyKeys("ballet");
    assertThat(node.map("requests", String.class, Bookings.Progress.class).size()).isZero();
    assertThat(node.map("limits", String.class, Integer.class).size()).isZero();
  }

  @Test
  void theLargestShowFitsIntoOneValue() {
    Shows shows = on("a").shows();
    shows.open("arena", Show.MAX_SEATS, ENDS);
    for (int seat = 1; seat <= Show.MAX_SEATS; seat++) {
      assertThat(shows.sell("arena", "%081d".formatted(seat))).isEqualTo(seat);
    }
  }
}
