package dev.starling.core.session;

import dev.starling.core.comms.CommsManager;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.Membership;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.topology.TopologyManager;
import dev.starling.crdt.Replica;
import java.util.List;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The incarnation of this process, and the hello that announces it. It is raised if other members
 * know a higher one of this node, for example because the wall clock was set back.
 */
public final class OwnIncarnation {
  /** The new incarnation exceeds the highest known one by at most this. */
  private static final int MAX_RAISE_MICROS = 1_000_000;

  private final String self;
  private final String release;
  private final SwarmName swarm;
  private final List<String> features;
  private final RandomGenerator random;
  private final LinkScheduler links;
  private final Sessions sessions;
  private final Durability durability;
  private final Membership members;
  private final TacticalOverlay overlay;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final LabelExchange labels;
  private final long startedMicros;
  private long micros;

  public OwnIncarnation(
      String self,
      String release,
      List<String> features,
      SwarmName swarm,
      long micros,
      RandomGenerator random,
      LinkScheduler links,
      Sessions sessions,
      Durability durability,
      Membership members,
      TacticalOverlay overlay,
      CommsManager comms,
      TopologyManager topology,
      LabelExchange labels) {
    this.self = self;
    this.release = release;
    this.features = List.copyOf(features);
    this.swarm = swarm;
    this.micros = micros;
    this.startedMicros = micros;
    this.random = random;
    this.links = links;
    this.sessions = sessions;
    this.durability = durability;
    this.members = members;
    this.overlay = overlay;
    this.comms = comms;
    this.topology = topology;
    this.labels = labels;
  }

  public long micros() {
    return micros;
  }

  /** Takes a higher incarnation than {@code seen}, which a member knows of this node. */
  public void raiseAbove(Now now, long seen) {
    if (seen == Long.MAX_VALUE) {
      return;
    }
    // Random, because another process with the same node name may do the same at the same time.
    long above = 1L + random.nextInt(MAX_RAISE_MICROS);
    set(seen > Long.MAX_VALUE - above ? seen + 1 : seen + above);
    overlay.handleIncarnationChanged(now, Replica.of(self, micros));
    announce(now);
  }

  /**
   * The journal has refused writes, which may be on disk nevertheless. Under a new incarnation no
   * later write can be mistaken for one of them.
   */
  public void replace(Now now) {
    set(micros + 1);
    overlay.handleRenamed(Replica.of(self, micros));
    announce(now);
  }

  private void set(long next) {
    micros = next;
    durability.store(new StateJournal.IncarnationChanged(next));
  }

  /** Sends a hello to all peers, after something in it has changed. */
  void sendHellos() {
    for (Session session : sessions.all()) {
      if (session.takesHello()) {
        sendHello(session.node());
      }
    }
  }

  private void announce(Now now) {
    sendHellos();
    topology.handleIncarnationChanged(now, micros);
    comms.handleIncarnationChanged(now, micros);
  }

  /**
   * Sends a hello. It includes the highest incarnation known of the receiver, which may come from
   * its writes, from relays, or from before it left.
   */
  void sendHello(String to) {
    OptionalLong met = members.incarnation(to);
    OptionalLong wrote = overlay.latestIncarnation(to);
    OptionalLong seen =
        met.isEmpty() || wrote.orElse(Long.MIN_VALUE) > met.getAsLong() ? wrote : met;
    if (comms.incarnationOf(to) > seen.orElse(0)) {
      seen = OptionalLong.of(comms.incarnationOf(to));
    }
    if (topology.endedIncarnation(to) > seen.orElse(0)) {
      seen = OptionalLong.of(topology.endedIncarnation(to));
    }
    links.send(
        to,
        new SessionMessage.Hello(
            ProtocolNumber.CURRENT,
            micros,
            seen,
            release,
            features,
            swarm.get(),
            labels.forHello(),
            sessions.ownPace()));
  }

  /** Tells a node that has greeted this one when this process has started. */
  void sendStart(Session to) {
    links.send(to.node(), new SessionMessage.Started(startedMicros));
  }
}
