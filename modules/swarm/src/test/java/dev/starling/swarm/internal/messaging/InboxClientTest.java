package dev.starling.swarm.internal.messaging;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.internal.host.ClientInbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets the stored messages after a restart: the client of the inbox, or a BEAM subscriber. */
class InboxClientTest {
  private static final List<String> CONFIRMED = List.of("1 HANDLED");

  @TempDir Path data;

  private InboxClient client() {
    return new InboxClient(data, Runnable::run);
  }

  /** Returns a run in which a subscriber and a stored message have arrived. */
  private InboxBench restart() {
    InboxBench bench = new InboxBench(true, client());
    bench.inbox.confirmForSubscriber();
    bench.receiveStored();
    return bench;
  }

  @Test
  void aSubscriberConfirmsIfNoClientHasEverAsked() {
    InboxBench bench = restart();
    bench.inbox.hold(stalled -> {});
    bench.run();

    assertEquals(CONFIRMED, bench.verdicts);
  }

  @Test
  void messagesWaitForTheClientOfAnEarlierRunAlsoBeforeTheInboxOpens() {
    restart().inbox.hold(stalled -> {}).noteClient();

    InboxBench bench = restart();
    bench.inbox.setEarly(true);
    bench.pass(ofMinutes(5));
    bench.inbox.setEarly(false);
    bench.pass(ofSeconds(1));
    bench.run();
    ClientInbox inbox = bench.inbox.hold(stalled -> {});
    bench.pass(ofMinutes(5));
    bench.run();
    assertEquals(List.of(), bench.verdicts);

    inbox.delete(inbox.read(1).get(0).id());
    assertEquals(CONFIRMED, bench.verdicts);
    assertTrue(client().isKnown());
  }

  @Test
  void aRunWithoutAnInboxForgetsTheClient() {
    client().remember();
    InboxBench bench = restart();
    bench.pass(ofSeconds(29));
    bench.run();
    assertEquals(List.of(), bench.verdicts);

    bench.pass(ofSeconds(1));
    bench.run();

    assertEquals(CONFIRMED, bench.verdicts);
    assertFalse(client().isKnown());
  }

  @Test
  void aHandlerOfTheProgramDoesNotWaitForAnEarlierClient() {
    client().remember();
    InboxBench bench = restart();
    bench.onMessage(number -> {});
    bench.run();

    assertEquals(CONFIRMED, bench.verdicts);
  }

  @Test
  void aMarkThatCouldNotBeWrittenIsWrittenAtTheNextRequest() throws IOException {
    InboxClient client = client();
    Files.delete(data);
    client.remember();
    assertTrue(client.isKnown());

    Files.createDirectory(data);
    client.remember();

    assertTrue(client().isKnown());
  }
}
