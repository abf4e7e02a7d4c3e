package dev.starling.swarm.internal.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.api.Voters;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The rules of {@code whileCommander}, with a topology and a clock that the test controls. */
class CommanderTasksTest {
  private static final String SELF = "a@h";
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final TopologySnapshot NO_COMMANDER =
      new TopologySnapshot(SELF, Quorum.ONE, null, 0, new long[0], List.of(), 1, true, Voters.NONE);

  private final List<String> log = new ArrayList<>();
  private long nowNanos = 7 * SECOND;
  private TopologySnapshot topology = NO_COMMANDER;

  /** Runs tasks immediately on this thread. */
  private final CommanderTasks tasks =
      new CommanderTasks(
          () -> topology, () -> nowNanos, input -> {}, Runnable::run, Runnable::run, () -> {});

  private void command(long term, Quorum quorum, long... votesUntilNanos) {
    topology =
        new TopologySnapshot(
            SELF,
            quorum,
            new Commander(1, new Token(term, 1, SELF)),
            nowNanos + 29 * SECOND,
            votesUntilNanos,
            List.of(),
            1,
            true,
            Voters.NONE);
    tasks.update();
  }

  private void follow() {
    topology = NO_COMMANDER;
    tasks.update();
  }

  private void advance(long nanos) {
    nowNanos += nanos;
    tasks.update();
  }

  private void startServices(CommanderTerm term) {
    for (String name : List.of("first", "second")) {
      log.add("open " + name + " " + term.token().term());
      term.closeAtEnd(() -> log.add("close " + name));
    }
  }

  @Test
  void startsWithEachTermAndClosesInReverseOrder() {
    Subscription subscription = tasks.add(null, this::startServices);
    tasks.update();
    assertEquals(List.of(), log);

    command(5, Quorum.ONE);
    assertEquals(List.of("open first 5", "open second 5"), log);
    log.clear();
    follow();
    assertEquals(List.of("close second", "close first"), log);
    log.clear();
    command(6, Quorum.ONE);
    command(7, Quorum.ONE);
    assertEquals(
        List.of(
            "open first 6",
            "open second 6",
            "close second",
            "close first",
            "open first 7",
            "open second 7"),
        log);
    log.clear();
    subscription.close();
    tasks.update();
    assertEquals(List.of("close second", "close first"), log);
    command(8, Quorum.ONE);
    assertEquals(2, log.size());
  }

  @Test
  void aTermLastsAsLongAsTheVotesOfAQuorum() {
    List<CommanderTerm> terms = new ArrayList<>();
    tasks.add(null, terms::add);
    command(5, Quorum.majorityOf(5), nowNanos + 1, nowNanos + 4 * SECOND, nowNanos + 3 * SECOND);
    CommanderTerm term = terms.get(0);
    assertEquals(Duration.ofSeconds(3), term.remaining());

    // Nothing but the clock moves, as after kill -STOP.
    nowNanos += 3 * SECOND - 1;
    assertTrue(term.isCurrent());
    nowNanos++;
    assertFalse(term.isCurrent());
    assertEquals(Duration.ZERO, term.remaining());
    tasks.update();
    assertThrows(
        IllegalStateException.class, () -> term.closeAtEnd(() -> log.add("closed at once")));
    assertEquals(List.of("closed at once"), log);
  }

  @Test
  void aTaskThatHasSeenItsTermEndDoesNotStartAgainWithThatToken() {
    tasks.add(null, term -> log.add("run " + term.token().term()));
    command(5, Quorum.majorityOf(3), nowNanos + SECOND);
    advance(SECOND);

    // The core has counted a renewal just in time, but publishes it only now.
    command(5, Quorum.majorityOf(3), nowNanos + SECOND);
    assertEquals(List.of("run 5"), log);

    command(6, Quorum.majorityOf(3), nowNanos + SECOND);
    assertEquals(List.of("run 5", "run 6"), log);
  }

  @Test
  void aTaskThatFailsStartsAgainAfterAPause() {
    tasks.add(
        null,
        term -> {
          term.closeAtEnd(() -> log.add("close"));
          log.add("run " + term.token().term());
          throw new IllegalStateException("no connection");
        });
    command(5, Quorum.ONE);
    tasks.update();
    assertEquals(List.of("run 5", "close"), log);
    advance(SECOND - 1);
    assertEquals(2, log.size());
    advance(1);
    tasks.update();
    assertEquals(4, log.size());
    advance(2 * SECOND - 1);
    assertEquals(4, log.size());
    assertEquals(2, tasks.failed());
    command(6, Quorum.ONE);
    assertTrue(log.contains("run 6"), "a new term needs no pause");
  }

  @Test
  void interruptsATaskAndNeverStartsItTwiceAtOnce() throws Exception {
    BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    CountDownLatch mayReturn = new CountDownLatch(1);
    CommanderTask task =
        term -> {
          steps.add("start " + term.token().term());
          try {
            Thread.sleep(60_000);
          } catch (InterruptedException e) {
            steps.add("interrupted");
            mayReturn.await();
          }
        };
    CommanderTasks threaded =
        new CommanderTasks(
            () -> topology,
            () -> nowNanos,
            input -> {},
            run -> {
              Thread thread = new Thread(run);
              thread.setDaemon(true);
              thread.start();
            },
            Runnable::run,
            () -> steps.add("changed"));
    threaded.add(null, task);
    assertEquals("changed", next(steps));
    command(5, Quorum.ONE);
    threaded.update();
    assertEquals("start 5", next(steps));
    command(6, Quorum.ONE);
    threaded.update();
    // The resources are closed without waiting for the task.
    assertEquals(Set.of("changed", "interrupted"), Set.of(next(steps), next(steps)));
    threaded.update();
    assertTrue(threaded.runsElsewhere());
    assertTrue(steps.isEmpty(), "the task still runs");
    mayReturn.countDown();
    assertEquals("changed", next(steps));
    threaded.update();
    assertEquals("start 6", next(steps));
    threaded.end();
    while (threaded.runsElsewhere()) {
      next(steps);
    }
  }

  private static String next(BlockingQueue<String> steps) throws InterruptedException {
    String step = steps.poll(10, TimeUnit.SECONDS);
    if (step == null) {
      throw new AssertionError("nothing within 10 s");
    }
    return step;
  }
}
