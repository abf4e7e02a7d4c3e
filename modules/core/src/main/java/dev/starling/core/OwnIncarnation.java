package dev.starling.core;

import dev.starling.core.Sessions.Session;
import dev.starling.core.api.PeerKind;
import dev.starling.core.message.Feature;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.view.Protocols;
import dev.starling.crdt.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The incarnation of this process, and the hello that announces it. It is raised if other members
 * know a higher one of this node, for example because the wall clock was set back.
 */
final class OwnIncarnation {
  /** The new incarnation exceeds the highest known one by at most this. */
  private static final int MAX_RAISE_MICROS = 1_000_000;

  private final CoreConfig config;
  private final SwarmName swarm;
  private final List<String> features;
  private final RandomGenerator random;
  private final Transport transport;
  private final Sessions sessions;
  private final Durability durability;
  private final Protocols protocols;
  private final long startedMicros;
  private long micros;

  OwnIncarnation(
      CoreConfig config,
      SwarmName swarm,
      long micros,
      RandomGenerator random,
      Transport transport,
      Sessions sessions,
      Durability durability,
      Protocols protocols) {
    this.config = config;
    this.swarm = swarm;
    this.micros = micros;
    this.startedMicros = micros;
    this.random = random;
    this.transport = transport;
    this.sessions = sessions;
    this.durability = durability;
    this.protocols = protocols;
    List<String> all = new ArrayList<>(config.features());
    all.addAll(Feature.wireNames());
    if (!config.view().isEnabled()) {
      all.remove(Feature.VIEWS.wireName());
    }
    this.features = List.copyOf(all);
  }

  long micros() {
    return micros;
  }

  /** Takes a higher incarnation than {@code seen}, which a member knows of this node. */
  void raiseAbove(Now now, long seen) {
    if (seen == Long.MAX_VALUE) {
      return;
    }
    // Random, because another process with the same node name may do the same at the same time.
    long above = 1L + random.nextInt(MAX_RAISE_MICROS);
    set(seen > Long.MAX_VALUE - above ? seen + 1 : seen + above);
    protocols.overlay().handleIncarnationChanged(now, Replica.of(config.node(), micros));
    announce(now);
  }

  /**
   * The journal has refused writes, which may be on disk nevertheless. Under a new incarnation no
   * later write can be mistaken for one of them.
   */
  void replace(Now now) {
    set(micros + 1);
    protocols.overlay().handleRenamed(Replica.of(config.node(), micros));
    announce(now);
  }

  private void set(long next) {
    micros = next;
    durability.store(new StateJournal.IncarnationChanged(next));
  }

  /** Sends a hello to all peers, after something in it has changed. */
  void sendHellos() {
    for (Session session : sessions.all()) {
      if (session.peer.takesFirstMessage() || session.kind == PeerKind.STARLING) {
        sendHello(session.node());
      }
    }
  }

  private void announce(Now now) {
    sendHellos();
    protocols.topology().handleIncarnationChanged(now, micros);
    protocols.comms().handleIncarnationChanged(now, micros);
  }

  /**
   * Sends a hello. It includes the highest incarnation known of the receiver, which may come from
   * its writes, from relays, or from before it left.
   */
  void sendHello(String to) {
    OptionalLong met = protocols.monitor().members().incarnation(to);
    OptionalLong wrote = protocols.overlay().latestIncarnation(to);
    OptionalLong seen =
        met.isEmpty() || wrote.orElse(Long.MIN_VALUE) > met.getAsLong() ? wrote : met;
    if (protocols.comms().incarnationOf(to) > seen.orElse(0)) {
      seen = OptionalLong.of(protocols.comms().incarnationOf(to));
    }
    if (protocols.topology().endedIncarnation(to) > seen.orElse(0)) {
      seen = OptionalLong.of(protocols.topology().endedIncarnation(to));
    }
    transport.send(
        to,
        new SessionMessage.Hello(
            micros, seen, config.release(), features, swarm.get(), protocols.labels().forHello()));
  }

  /** Tells a node that has greeted this one when this process has started. */
  void sendStart(Session to) {
    if (to.supports(Feature.TWINS)) {
      transport.send(to.node(), new SessionMessage.Started(startedMicros));
    }
  }
}
