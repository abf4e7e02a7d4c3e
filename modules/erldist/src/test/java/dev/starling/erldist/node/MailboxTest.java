package dev.starling.erldist.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import org.junit.jupiter.api.Test;

class MailboxTest {
  @Test
  void mailboxesHaveLimitsForMessagesAndForTotalBytes() {
    Fixture node = new Fixture(new NodeLimits(100, 100, 100, 100, 100, 100, 1_000));
    FakeConnection peer = node.connect();
    try (Mailbox one = new Mailbox(node.core, 2);
        Mailbox two = new Mailbox(node.core, 2)) {
      one.process().register("one");
      two.process().register("two");
      for (int i = 0; i < 3; i++) {
        send(node, peer, "one", new byte[10]);
      }
      assertEquals(1, node.stats().refusedAtLimit());
      send(node, peer, "two", new byte[900]);
      assertEquals(2, node.stats().refusedAtLimit());
      assertNotNull(one.poll());
      assertNotNull(one.poll());
      send(node, peer, "two", new byte[900]);
      assertEquals(2, node.core.context().anomalies().total(Anomaly.LIMIT_REACHED));
    }
  }

  private static void send(Fixture node, FakeConnection from, String name, byte[] content) {
    node.receiveWith(
        from,
        BinaryTerm.wrap(content),
        IntegerTerm.of(6),
        Fixture.BOB,
        Fixture.NONE,
        Atom.of(name));
  }
}
