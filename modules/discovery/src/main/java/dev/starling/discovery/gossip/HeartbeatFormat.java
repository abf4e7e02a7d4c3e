package dev.starling.discovery.gossip;

import dev.starling.discovery.gossip.AuthenticatedHeartbeats.Accepted;
import dev.starling.discovery.gossip.AuthenticatedHeartbeats.Refused;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.internal.host.CookieSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and opens the datagrams of one kind of gossip: plain, encrypted or authenticated. Not safe
 * for use by multiple threads.
 */
final class HeartbeatFormat {
  /** What a datagram turns out to be. */
  sealed interface Opened {}

  /** The bytes of a plain {@link Heartbeat}, which may be malformed. */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record Plain(byte[] bytes) implements Opened {}

  /** It has another key, kind or time. The cause is null if it needs no report. */
  record Foreign(@Nullable String cause) implements Opened {}

  /** It repeats a heartbeat. */
  record Repeat() implements Opened {}

  private final DiscoveryContext context;
  private final @Nullable SealedHeartbeat encryption;
  private final @Nullable AuthenticatedHeartbeats authentication;

  HeartbeatFormat(Gossip gossip, DiscoveryContext context) throws DiscoveryException {
    this.context = context;
    String secret = gossip.secret();
    this.encryption = secret == null || gossip.authenticated() ? null : new SealedHeartbeat(secret);
    if (!gossip.authenticated()) {
      this.authentication = null;
    } else if (secret != null) {
      List<byte[]> secrets = List.of(secret.getBytes(StandardCharsets.UTF_8));
      this.authentication = new AuthenticatedHeartbeats(() -> secrets);
    } else if (context instanceof CookieSource cookies) {
      this.authentication = new AuthenticatedHeartbeats(cookies::cookiesInUtf8);
    } else {
      throw new DiscoveryException(
          "authenticated gossip needs a secret, or the context that the node has passed");
    }
  }

  /** Sends one heartbeat. If that has a proof, a copy without it can follow. */
  void send(GossipSocket on, boolean withCopy) throws IOException {
    String node = context.localNode();
    if (authentication != null) {
      on.send(authentication.seal(node, System.currentTimeMillis()));
      return;
    }
    byte[] proof = HeartbeatProof.create(context, on.sourceAddresses());
    on.send(encrypted(new Heartbeat(node, proof).encode()));
    if (withCopy) {
      on.send(encrypted(Heartbeat.copyForBeam(node)));
    }
  }

  private byte[] encrypted(byte[] plain) {
    return encryption == null ? plain : encryption.encrypt(plain);
  }

  Opened open(GossipSocket.Received datagram, HeartbeatDiagnostics useless) {
    if (authentication != null) {
      return switch (authentication.read(datagram.bytes, System.currentTimeMillis())) {
        case Accepted(String node) -> new Plain(new Heartbeat(node, new byte[0]).encode());
        case Refused.NOT_AUTHENTIC ->
            new Foreign(useless.notAuthentic(datagram.source, datagram.bytes));
        case Refused.OTHER_TIME -> new Foreign(useless.otherTime(datagram.source));
        case Refused.REPEATED -> new Repeat();
      };
    }
    byte[] plain = encryption == null ? datagram.bytes : encryption.decrypt(datagram.bytes);
    if (plain == null || (encryption != null && !Heartbeat.hasPrefix(plain))) {
      return new Foreign(useless.unreadable(datagram.source, datagram.bytes, true));
    }
    return Heartbeat.isCopyForBeam(plain) ? new Repeat() : new Plain(plain);
  }
}
