package dev.starling.app.cli;

import dev.starling.erldist.certificate.NodeCertificates;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** Runs the TLS handshake of two nodes in memory. */
final class Handshake {
  private static final int BYTES = 1 << 16;
  private static final int MAX_STEPS = 100;

  private Handshake() {}

  /** Returns the session of the node that accepts. */
  static SSLSession between(NodeCertificates dialing, NodeCertificates accepting)
      throws SSLException {
    SSLEngine client = dialing.dial();
    SSLEngine server = accepting.accept();
    client.beginHandshake();
    server.beginHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BYTES);
    for (int i = 0; i < MAX_STEPS; i++) {
      boolean clientIsDone = step(client, toClient, toServer);
      if (step(server, toServer, toClient) && clientIsDone) {
        return server.getSession();
      }
    }
    throw new AssertionError("the handshake does not end");
  }

  private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    HandshakeStatus status = engine.getHandshakeStatus();
    if (status == HandshakeStatus.NEED_TASK) {
      engine.getDelegatedTask().run();
    } else if (status == HandshakeStatus.NEED_WRAP) {
      engine.wrap(ByteBuffer.allocate(0), out);
    } else if (status == HandshakeStatus.NEED_UNWRAP) {
      engine.unwrap(in.flip(), ByteBuffer.allocate(BYTES));
      in.compact();
    }
    return status == HandshakeStatus.NOT_HANDSHAKING;
  }
}
