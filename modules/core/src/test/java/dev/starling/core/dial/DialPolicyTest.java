package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.dial.DialBudget.Need;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which dials may go first on a crowded channel. */
class DialPolicyTest {
  private final Now now = new Now(0, 0);
  private final Random random = new Random(1);
  private final Punctuality slowness =
      new Punctuality(HealthConfig.DEFAULT, new Problems(), node -> false);
  private final DialQueue queue = new DialQueue(new DialBudget(random, slowness, () -> 10));
  private final Candidates candidates = new Candidates(queue, node -> {});
  private final DialPolicy policy =
      new DialPolicy(candidates, queue, new FakePeers(), new FakeMembers(), random);

  /** Adds a member that was connected, and is now as the words say. */
  private Candidate member(String node, String words) {
    Candidate member = candidates.getOrAdd(now, node);
    member.handleConnected(now);
    member.become(Candidate.Standing.MEMBER);
    if (words.contains("host")) {
      member.sighting.add(now, null, Sighting.FOREVER);
    }
    if (!words.contains("connected")) {
      policy.handleEnded(now, member, words.contains("broken"));
    }
    if (words.contains("silent")) {
      member.attempts.handleFailed(DialFailure.TIMEOUT);
    }
    return member;
  }

  @ParameterizedTest
  @CsvSource({
    "broken, connected, URGENT",
    "closed, connected, MESH",
    "closed host, connected, HOST",
    "closed host, silent, URGENT",
    "silent host, silent, HOST",
    "closed, silent, CUT_OFF",
    "closed, closed host, CUT_OFF",
    "silent, silent, PATH",
    "closed, silent host, BESIDE_HOST",
    "silent, silent host, MESH"
  })
  void theNeedOfADialDependsOnTheOtherMembers(String dialed, String other, Need need) {
    member("other", other);
    assertEquals(need, policy.need(member("dialed", dialed)));
  }
}
