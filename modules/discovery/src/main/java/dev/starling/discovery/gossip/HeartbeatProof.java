package dev.starling.discovery.gossip;

import dev.starling.swarm.discovery.DiscoveryContext;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;

/**
 * Proves that the sender of a heartbeat knows the cookie: the addresses of its host, 4 or 16 bytes
 * each, and a code of 32 bytes over the node name and these addresses.
 *
 * <p>A recorded proof can be sent again, but it leads only to the node that made it: its name and
 * its addresses are part of it.
 */
final class HeartbeatProof {
  private static final int CODE_BYTES = 32;
  private static final int ADDRESS_STEP = 4;
  private static final int MAX_ADDRESS_BYTES = 64;
  private static final byte[] PURPOSE = "starling gossip ".getBytes(StandardCharsets.US_ASCII);

  static final int MAX_BYTES = MAX_ADDRESS_BYTES + CODE_BYTES;

  private HeartbeatProof() {}

  /**
   * Makes the proof for a heartbeat of this node.
   *
   * @param addresses from which it may be sent
   */
  static byte[] create(DiscoveryContext context, Collection<InetAddress> addresses) {
    ByteBuffer proof = ByteBuffer.allocate(MAX_BYTES);
    for (InetAddress address : addresses) {
      if (proof.position() + address.getAddress().length <= MAX_ADDRESS_BYTES) {
        proof.put(address.getAddress());
      }
    }
    byte[] sources = Arrays.copyOf(proof.array(), proof.position());
    proof.put(context.authenticate(content(context.localNode(), sources)));
    return Arrays.copyOf(proof.array(), proof.position());
  }

  /** Returns whether a node with the cookie of this one has made the proof. */
  static boolean isValid(DiscoveryContext context, Heartbeat heartbeat) {
    byte[] proof = heartbeat.proof;
    if (proof.length < CODE_BYTES) {
      return false;
    }
    int end = proof.length - CODE_BYTES;
    return context.isAuthentic(
        content(heartbeat.node, Arrays.copyOfRange(proof, 0, end)),
        Arrays.copyOfRange(proof, end, proof.length));
  }

  /** Returns whether {@code source} is one of the addresses in a valid proof. */
  static boolean includes(Heartbeat heartbeat, InetAddress source) {
    byte[] address = source.getAddress();
    int end = heartbeat.proof.length - CODE_BYTES;
    for (int at = 0; at + address.length <= end; at += ADDRESS_STEP) {
      if (Arrays.equals(heartbeat.proof, at, at + address.length, address, 0, address.length)) {
        return true;
      }
    }
    return false;
  }

  private static byte[] content(String node, byte[] sources) {
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(PURPOSE.length + name.length + 1 + sources.length)
        .put(PURPOSE)
        .put(name)
        .put((byte) 0)
        .put(sources)
        .array();
  }
}
