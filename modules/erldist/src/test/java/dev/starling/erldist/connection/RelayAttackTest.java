package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An attacker without the cookie wants to connect to a node, and passes its challenge to another
 * node that dials the attacker. The answer of that node is then passed back.
 */
@Tag("full")
class RelayAttackTest {
  private static final String ATTACKER = "mallory@127.0.0.1";

  /** Position of the challenge after tag and flags. */
  private static final int CHALLENGE_AT = 9;

  /**
   * With the cookie alone, this succeeds here and between Erlang nodes. This is why gossip does not
   * make nodes dial strangers.
   */
  @Test
  void withoutTlsADialingNodeCanBeUsed() throws IOException {
    try (TestNode target = TestNode.start("target@127.0.0.1");
        TestNode helper = TestNode.start("helper@127.0.0.1")) {
      relay(target, helper);
      target.handler.awaitEvent("connected " + ATTACKER);
    }
  }

  @Test
  void aNodeCannotBeUsedAgainstItself() throws IOException {
    try (TestNode target = TestNode.start("target@127.0.0.1")) {
      ConnectException failure = Await.failure(relay(target, target));
      assertEquals(ConnectFailure.COOKIE_REJECTED, failure.failure());
      assertEquals(List.of(), target.handler.events);
    }
  }

  @Test
  void withTlsTheAttackerGetsNoChallenge(@TempDir Path directory) throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(directory);
    authority.issue("127.0.0.1", List.of(), Duration.ofDays(1));
    NodeCertificates identity =
        new NodeCertificates(
            NodeName.parse("target@127.0.0.1"),
            authority.certificate("127.0.0.1"),
            authority.key("127.0.0.1"),
            authority.certificate());
    try (TestNode target = TestNode.start("target@127.0.0.1", options -> options.tls(identity));
        RawPeer attacker = RawPeer.dial(target).sendName(ATTACKER, 1)) {
      attacker.expectStatus("not_allowed");
      assertThrows(IOException.class, attacker::readMessage);
    }
  }

  /** Returns the result of the helper's dial. */
  private static CompletionStage<Connection> relay(TestNode target, TestNode helper)
      throws IOException {
    try (ServerSocket trap = new ServerSocket(0)) {
      RawPeer toTarget = RawPeer.dial(target).sendName(ATTACKER, 1);
      toTarget.expectStatus("ok");
      ByteBuffer challenge = toTarget.readMessage();

      helper.ports.put(ATTACKER, trap.getLocalPort());
      CompletionStage<Connection> lured = helper.endpoint.connect(ATTACKER);
      RawPeer toHelper = RawPeer.accept(trap);
      toHelper.readMessage();
      toHelper.sendStatus("ok");
      toHelper.sendChallenge(ATTACKER, challenge.getInt(CHALLENGE_AT));
      if (helper != target) {
        ByteBuffer answer = toHelper.readMessage();
        toTarget.sendMessage(answer.position(answer.limit()));
      }
      return lured;
    }
  }
}
