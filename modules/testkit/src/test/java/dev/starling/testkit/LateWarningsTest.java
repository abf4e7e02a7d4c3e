package dev.starling.testkit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.testkit.support.Await;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log tells of locks that nobody can release, and of records that may be mistaken. */
@Isolated
@Tag("slow")
class LateWarningsTest {
  private static final String ABANDONED = "stays taken";

  private final Logger logger = Logger.getLogger("dev.starling");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final StreamHandler handler =
      new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord entry) {
          lines.add(new SimpleFormatter().formatMessage(entry));
        }
      };
  private VirtualSwarm swarm;

  private void start(boolean withVoters) {
    logger.addHandler(handler);
    swarm =
        withVoters
            ? new VirtualSwarm(1, true, Quorum.majorityOf(3))
            : new VirtualSwarm(1, false, Quorum.ONE);
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
  }

  @AfterEach
  void stop() {
    logger.removeHandler(handler);
  }

  /** Collects garbage, lets some renewals pass, and returns the new lines with a text. */
  private List<String> take(String part) throws Exception {
    swarm.advance(ofSeconds(5));
    System.gc();
    swarm.advance(ofSeconds(30));
    BackgroundLogger.of("dev.starling").log(System.Logger.Level.INFO, "so far");
    Await.until("the log is written", () -> lines.contains("so far"));
    List<String> found = lines.stream().filter(line -> line.contains(part)).toList();
    lines.clear();
    return found;
  }

  private NamedLock lock(String name) {
    return swarm.node("b").lock(name);
  }

  private boolean isFree(String name) {
    Optional<Lease> lease = swarm.node("c").lock(name).tryAcquire();
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  /** Does what the runtime of a coroutine does if its time limit ends just after the grant. */
  private CompletableFuture<Lease> awaitTooLate(String name) {
    CompletableFuture<Lease> request = lock(name).acquireAsync(ofSeconds(30));
    CompletableFuture<Lease> awaited = request.toCompletableFuture();
    var unused = awaited.handle((lease, failure) -> true);
    swarm.advance(ofSeconds(2));
    awaited.cancel(false);
    return request;
  }

  private void dropLeases() throws InterruptedException {
    var unusedCanceled = awaitTooLate("canceled");
    var unusedTried = lock("tried").tryAcquire();
    var unusedAwaited = lock("awaited").acquire(ofSeconds(5));
    var unusedOnLeader = swarm.node("a").lock("on the leader").tryAcquire();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachDroppedLeaseIsNamedOnceAndStaysTaken(boolean withVoters) throws Exception {
    start(withVoters);
    dropLeases();

    List<String> found = take(ABANDONED);

    assertEquals(4, found.size(), found.toString());
    for (String name : List.of("canceled", "tried", "awaited", "on the leader")) {
      assertTrue(found.toString().contains('"' + name + '"'), found.toString());
      assertFalse(isFree(name));
    }
    assertEquals(List.of(), take(ABANDONED));
  }

  @Test
  void aThreadThatEndsWithoutUnlockIsNamedOnce() throws Exception {
    start(true);
    for (String name : List.of("first", "second")) {
      Thread thread = new Thread(() -> lock(name).asLock().lock(), "worker");
      thread.start();
      thread.join();

      List<String> found = take(ABANDONED);

      assertEquals(1, found.size(), found.toString());
      assertTrue(found.get(0).matches(".*\"" + name + "\".*\"worker\".*"), found.get(0));
      assertFalse(isFree(name));
    }
  }

  private void useLocksWell() throws InterruptedException {
    lock("closed").acquire(ofSeconds(5)).close();
    var unusedLimited = lock("limited").atMost(ofMinutes(5)).tryAcquire();
    assertTrue(lock("extended").acquire(ofSeconds(5)).extend(ofSeconds(0), ofMinutes(5)));
    lock("of this thread").asLock().lock();
    CompletableFuture<Lease> request = awaitTooLate("safe");
    request.cancel(false); // These two lines are the form of the guide.
    var unused = request.thenAccept(Lease::closeAsync);
  }

  @Test
  void locksThatCanStillEndCauseNoWarning() throws Exception {
    start(true);
    try (Lease kept = lock("kept").acquire(ofSeconds(5))) {
      useLocksWell();

      assertEquals(List.of(), take(ABANDONED));
      assertTrue(kept.isCurrent());
    }
    assertTrue(isFree("safe"));
    lock("of this thread").asLock().unlock();
  }
}
