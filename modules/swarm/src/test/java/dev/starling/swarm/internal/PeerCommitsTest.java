package dev.starling.swarm.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.message.SessionMessage.Hello;
import dev.starling.swarm.internal.host.Build;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PeerCommitsTest {
  private final PeerCommits commits = new PeerCommits();

  private void greet(String node, long incarnation, String release) {
    commits.handleHello(
        node, new Hello(incarnation, OptionalLong.empty(), release, List.of(), "", null, null));
  }

  @Test
  void aCommitHoldsOnlyForTheProcessThatNamedIt() {
    greet("a@h", 1, new Build("1.0", "0123abcd").text());
    assertEquals("0123abcd", commits.of("a@h", 1));
    assertNull(commits.of("a@h", 2));
    for (String release : List.of("0.1.0-SNAPSHOT", "1+", "1+${starling.commit}", "1+0123abcd\n")) {
      greet("a@h", 2, release);
      assertNull(commits.of("a@h", 2), release);
    }
  }

  @Test
  void forgetsTheOldestNodeAtTheLimit() {
    for (int i = 0; i <= PeerCommits.MAX_NODES; i++) {
      greet(i + "@h", 1, "1+0123abcdef");
    }
    assertNull(commits.of("0@h", 1));
    assertEquals("0123abcd", commits.of("1@h", 1));
  }
}
