package dev.starling.core.link;

import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.PeerKind;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.LinkWriter.Format;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.slice.Agenda;
import dev.starling.core.slice.LazyList;
import dev.starling.core.slice.Listing;
import dev.starling.core.slice.Slices;
import dev.starling.core.slice.Walk;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The one place through which everything leaves a node. It keeps a {@link Link} for each
 * connection. Not thread-safe.
 */
public final class LinkScheduler implements Protocol, Links {

  private static final long TRAFFIC_NANOS = 500_000_000;

  private final String self;
  private final boolean pacing;
  private final Transport transport;
  private final Problems problems;
  private final ToLongFunction<String> busyNanos;
  private final BooleanSupplier isSlowInLargeSwarm;
  private final Map<String, Link> links = new HashMap<>();
  private final Map<Lane, Source> sources = new EnumMap<>(Lane.class);
  private final DrainPauses pauses = new DrainPauses(this::commonClockAheadMillis);
  private final Link.Shared shared = new SharedParts();

  /** Links that the current input has concerned. */
  private final Queue<Link> touched = new ArrayDeque<>();

  /** Links that have a timer. */
  private final Set<Link> timed = new LinkedHashSet<>();

  /** Each turn of the loop visits all of those, so the timers beyond a few are kept here. */
  private final Agenda furtherTimers = new Agenda();

  /** Whether there have ever been so many links that work is left for later steps. */
  private boolean hasMany;

  private final NavigableMap<String, Link> sorted = new TreeMap<>();

  /** A pause visits all links twice: to find the longest queue, and to let each drain. */
  private final Walk measuring;

  private final Walk pausing;
  private final Slices slices;
  private long longestDrainNanos;

  private boolean left;

  /** Null if it has to be rebuilt. */
  private @Nullable List<LinkTraffic> traffic = List.of();

  private long trafficNanos;
  private final Listing<TrafficReading> readings = new Listing<>();

  /**
   * Creates a scheduler without links.
   *
   * @param pacing false if links write as fast as their connections accept the bytes
   * @param busyNanos how much of the delay to a node is a lack of processor time, and no queue
   * @param isSlowInLargeSwarm whether this node lacks processor time and uses partial views
   */
  public LinkScheduler(
      String self,
      boolean pacing,
      Slices slices,
      Transport transport,
      Problems problems,
      ToLongFunction<String> busyNanos,
      BooleanSupplier isSlowInLargeSwarm) {
    this.isSlowInLargeSwarm = isSlowInLargeSwarm;
    this.busyNanos = busyNanos;
    this.self = self;
    this.pacing = pacing;
    this.slices = slices;
    this.measuring = new Walk(sorted.navigableKeySet(), slices);
    this.pausing = new Walk(sorted.navigableKeySet(), slices);
    this.transport = transport;
    this.problems = problems;
  }

  /** A connection was established, or the node at its other end has shown what it can do. */
  public void open(Now now, LinkPeer peer) {
    Link before = links.get(peer.node());
    if (before != null && before.format == peer.format()) {
      return;
    }
    remove(peer.node());
    LinkWriter writer = transport.writer(peer.node(), peer.format());
    Link link =
        new Link(now, peer, writer, transport.tap(peer.node()), shared, readings.add(peer.node()));
    links.put(peer.node(), link);
    sorted.put(peer.node(), link);
    hasMany |= links.size() > slices.few();
    if (link.format != Format.BEAM) {
      link.handleConfirms(now);
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    remove(node);
  }

  private void remove(String node) {
    Link link = links.remove(node);
    traffic = null;
    if (link != null) {
      if (link.touched) {
        touched.remove(link);
      }
      readings.remove(link.row);
      sorted.remove(node);
      furtherTimers.remove(node);
      timed.remove(link);
      problems.solved(ProblemCause.LINK_OVERLOADED, node);
    }
  }

  /**
   * Sends a message after the earlier ones of its lane, in the shortest form that the node can
   * read. It is dropped if there is no connection, or if the node lacks the feature for it.
   */
  public void send(String node, Message message) {
    Link link = touch(node);
    if (link == null) {
      LinkWriter writer = transport.writer(node, Format.TERMS);
      writer.write(message, Integer.MAX_VALUE);
      if (writer.writtenBytes() > 0) {
        transport.tap(node).sent(message);
      }
    } else if (left) {
      // Nothing is sent later, and the last message must not overtake the others.
      link.drain();
      link.send(message);
      link.drain();
    } else {
      link.send(message);
    }
  }

  @Override
  public void handlePinging(String node, PeerKind kind, long sequence) {
    if (kind == PeerKind.BEAM) {
      pingBeam(node, sequence);
    }
  }

  /** Shows a message that has arrived to the tap of its connection. */
  public void tapReceived(String from, Message message) {
    Link link = links.get(from);
    (link == null ? transport.tap(from) : link.tap).received(message);
  }

  /** Pings a plain BEAM node. */
  public void pingBeam(String node, long sequence) {
    touch(node);
    transport.pingBeam(node, sequence);
  }

  @Override
  public void checkListener(String node, long check) {
    transport.checkListener(node, check);
  }

  /** Closes the connection to a node, if there is one. What waits for room is lost. */
  public void disconnect(String node) {
    remove(node);
    transport.disconnect(node);
  }

  private @Nullable Link touch(String node) {
    Link link = links.get(node);
    if (link != null && !link.touched) {
      link.touched = true;
      link.row.changed();
      touched.add(link);
    }
    return link;
  }

  @Override
  public void pullFrom(Lane lane, Source source) {
    sources.put(lane, source);
  }

  @Override
  public void wake(String node, Lane lane) {
    wake(node, lane, false);
  }

  @Override
  public void wakeBulk(String node) {
    wake(node, Lane.STATE, true);
  }

  private void wake(String node, Lane lane, boolean bulk) {
    Link link = touch(node);
    if (link != null) {
      link.wake(lane, bulk);
    }
  }

  @Override
  public void pull(Now now, String node) {
    Link link = touch(node);
    if (link != null) {
      link.pull(now);
    }
  }

  @Override
  public void letPass(String node, Lane lane) {
    Link link = links.get(node);
    if (link != null) {
      link.letPass(lane);
    }
  }

  @Override
  public long clockMillis(Now now) {
    return pauses.millis(now);
  }

  @Override
  public long handleDated(Now now, String node, long atMillis) {
    Link link = links.get(node);
    return link == null ? 0 : link.handleDated(now, atMillis);
  }

  @Override
  public long sharingMillis(String node, long bytes) {
    Link link = links.get(node);
    return link == null ? 0 : link.path.sharingNanos(bytes) / 1_000_000;
  }

  @Override
  public long sendingMillis(String node, long bytes) {
    Link link = links.get(node);
    return link == null ? 0 : link.sendingNanos(bytes) / 1_000_000;
  }

  @Override
  public void sendLater(String node, Message message) {
    Link link = links.get(node);
    if (link != null) {
      link.sendLater(message);
    }
  }

  @Override
  public boolean isWriting(String node, Lane lane) {
    Link link = links.get(node);
    return link != null && link.isWriting(lane);
  }

  @Override
  public int pieceBytes(String node) {
    Link link = links.get(node);
    return link == null ? 0 : link.pieceBytes();
  }

  @Override
  public boolean isIdle(String node) {
    Link link = links.get(node);
    return link == null || link.isIdle();
  }

  /** A node with bundles has sent a mark or a receipt. */
  public void handleMessage(Now now, String from, LinkMessage message) {
    Link link = touch(from);
    if (link == null || link.format != Format.BUNDLES) {
      return;
    }
    if (message instanceof LinkMessage.Mark mark) {
      link.handleMark(now, mark);
    } else if (message instanceof LinkMessage.Receipt receipt) {
      link.handleReceipt(now, receipt.mark(), receipt.atMillis() - pauses.millis(now));
    }
  }

  /** A node has answered a ping. Returns whether that ping was a mark, and not the monitor's. */
  public boolean handleAnswer(Now now, String from, long sequence) {
    boolean isMark = sequence > Link.FIRST_PING;
    Link link = isMark ? touch(from) : links.get(from);
    if (link != null && isMark) {
      link.handleReceipt(now, sequence, 0);
    } else if (link != null && sequence > 0) {
      link.handleConfirms(now);
    }
    return isMark;
  }

  /** A large Erlang message that the core has not sent waits for the link to a node. */
  public void handleForeign(String node) {
    Link link = touch(node);
    if (link != null) {
      link.handleForeign();
    }
  }

  /**
   * Returns the round trip that describes a link itself, without what the traffic of the swarm has
   * added to it.
   *
   * @param pingNanos a typical round trip of recent pings
   */
  public long unloadedNanos(Now now, String node, long pingNanos) {
    Link link = links.get(node);
    return link != null && link.path.delay.isMeasured() && pauses.isLoaded(now)
        ? Math.min(pingNanos, link.path.delay.certainNanos())
        : pingNanos;
  }

  @Override
  public long steadyNanos(String node, long pingNanos) {
    Link link = links.get(node);
    return link != null && link.path.delay.isMeasured() && link.path.isCrowded()
        ? Math.min(pingNanos, link.path.delay.leastBaseNanos())
        : pingNanos;
  }

  /** Takes a typical round trip of recent pings, which shows when an idle link has changed. */
  public void handlePings(Now now, String node, long pingNanos) {
    Link link = links.get(node);
    if (link != null) {
      link.path.outages.handlePings(pingNanos, link.path.delay.leastBaseNanos());
      if (!pauses.isLoaded(now)) {
        link.path.handleIdleRoundTrip(now, pingNanos);
        link.row.changed();
      }
    }
  }

  /** Returns the round trip of a link without any queue; 0 if it is not known. */
  public long baseNanos(String node) {
    Link link = links.get(node);
    return link == null ? 0 : link.path.delay.baseNanos();
  }

  /**
   * Returns about what the narrowest part of a link carries for all that share it; 0 if unknown.
   */
  public double lineBytesPerSecond(String node) {
    Link link = links.get(node);
    return link == null ? 0 : link.path.capacity.lineBytesPerSecond();
  }

  /**
   * Sets whether a link shares a crowded channel, so that its upkeep takes few packets of its own.
   */
  public void setCrowded(String node, boolean crowded) {
    Link link = links.get(node);
    if (link != null) {
      link.path.setCrowded(crowded);
    }
  }

  @Override
  public void handlePace(String node, @Nullable Pace pace) {
    Link link = links.get(node);
    if (link != null) {
      link.path.setPaced(pace != null);
    }
  }

  @Override
  public void hurryDigest(String node) {
    Link link = links.get(node);
    if (link != null) {
      link.sendDigest();
    }
  }

  @Override
  public boolean isCrowded(String node) {
    Link link = links.get(node);
    return link != null && link.path.isCrowded();
  }

  /** Returns false if links are neither measured nor limited. */
  public boolean pacing() {
    return pacing;
  }

  /**
   * Drops the result of {@link #lineBytesPerSecond}, until the link is calm enough to be measured.
   */
  public void forgetLine(String node) {
    Link link = links.get(node);
    if (link != null) {
      link.path.forgetLine();
    }
  }

  /** Measures the capacity of a link again. */
  public void measureAgain(String node) {
    Link link = links.get(node);
    if (link != null) {
      link.path.measureAgain();
    }
  }

  /** Returns whether traffic of this node or of a neighbor may delay any link of this node. */
  public boolean isLoaded(Now now) {
    return pauses.isLoaded(now);
  }

  /** Returns the measurements of all links, sorted by node name. Immutable. */
  public List<LinkTraffic> traffic(Now now) {
    List<LinkTraffic> current = traffic;
    if (current == null || now.nanos() - trafficNanos >= TRAFFIC_NANOS) {
      List<TrafficReading> all = readings.read(this::read);
      current =
          new LazyList<>(all.size(), () -> all.stream().map(each -> each.at(now.nanos())).toList());
      traffic = current;
      trafficNanos = now.nanos();
    }
    return current;
  }

  /**
   * Reads changed links ahead of the next call of {@link #traffic}, if enough of them have
   * gathered.
   */
  public void prepareTraffic() {
    if (readings.isBehind()) {
      readings.read(this::read);
    }
  }

  private TrafficReading read(String node) {
    return link(node).path.traffic();
  }

  /**
   * Lets the links send. This protocol comes last, so that it sees all that an input has caused.
   */
  @Override
  public void settle(Now now) {
    for (Link link = touched.poll(); link != null; link = touched.poll()) {
      try {
        link.finishInput(now);
      } finally {
        link.touched = false;
      }
      noteTimer(now, link);
      if (link.path.measure(now)) {
        reportOverload(now, link);
      }
    }
  }

  private void noteTimer(Now now, Link link) {
    long untilNanos = link.path.untilNextNanos(now);
    if (untilNanos == Long.MAX_VALUE) {
      if (!timed.isEmpty()) {
        timed.remove(link);
      }
    } else if (!hasMany || timed.size() < slices.size() || timed.contains(link)) {
      timed.add(link);
    } else {
      furtherTimers.put(link.node, now.nanos() + untilNanos);
    }
  }

  private void reportOverload(Now now, Link link) {
    if (!link.path.usage.isOverloaded()) {
      problems.solved(ProblemCause.LINK_OVERLOADED, link.node);
    } else if (!problems.has(ProblemCause.LINK_OVERLOADED, link.node)) {
      String text =
          String.format(
              Locale.ROOT,
              "more is offered than the link to this node carries, about %,.0f kbit/s, so"
                  + " messages and shared data below the priority critical arrive late; "
                  + ProblemCause.LINK_OVERLOADED.advice(),
              link.path.usage.bytesPerSecond() / 125);
      problems.report(now.epochMillis(), ProblemCause.LINK_OVERLOADED, link.node, text);
    }
  }

  @Override
  public void handleLeave(Now now) {
    left = true;
    for (Link link : List.copyOf(sorted.values())) {
      link.handleLeave();
      link.pull(now);
    }
  }

  /** Pauses the loaded links at the start of a period, each until its queue has drained. */
  @Override
  public void advance(Now now) {
    if (pauses.takePause(now)) {
      longestDrainNanos = 0;
      measuring.start();
      pauseSlice(now);
    } else if (hasMany) {
      pauseSlice(now);
      for (String node : furtherTimers.takeDue(now.nanos(), slices)) {
        Link link = link(node);
        if (link.path.untilNextNanos(now) <= 0) {
          touch(node);
        } else {
          noteTimer(now, link);
        }
      }
    }
    for (Link link : timed) {
      if (link.path.untilNextNanos(now) <= 0) {
        touch(link.node);
      }
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long until = touched.isEmpty() ? Long.MAX_VALUE : 0;
    if (hasMany) {
      until =
          measuring.isRunning() || pausing.isRunning()
              ? 0
              : Math.min(until, furtherTimers.untilNextNanos(now.nanos()));
    }
    if (pauses.isLoaded(now)) {
      until = Math.min(until, pauses.untilPauseNanos(now));
    }
    if (timed.isEmpty()) {
      return until;
    }
    for (Link link : timed) {
      until = Math.min(until, link.path.untilNextNanos(now));
    }
    return until;
  }

  private void pauseSlice(Now now) {
    if (measuring.isRunning()) {
      for (String node : measuring.next()) {
        Path path = link(node).path;
        if (path.isPartOfQueue(now)) {
          longestDrainNanos = Math.max(longestDrainNanos, path.drainNanos(now));
        }
      }
      if (!measuring.isRunning()) {
        pausing.start();
      }
    }
    for (String node : pausing.next()) {
      Link link = link(node);
      if (!link.sparesMarks(now)) {
        link.path.letDrain(now, longestDrainNanos);
      }
      noteTimer(now, link);
    }
  }

  private Link link(String node) {
    return Objects.requireNonNull(links.get(node));
  }

  /** All nodes follow the clock of the one with the lowest name that they are connected to. */
  private long commonClockAheadMillis() {
    for (Link link : sorted.headMap(self).values()) {
      if (link.format == Format.BUNDLES && link.path.delay.isMeasured()) {
        return link.path.delay.peerClockAheadMillis();
      }
    }
    return 0;
  }

  private final class SharedParts implements Link.Shared {
    @Override
    public @Nullable Source source(Lane lane) {
      return sources.get(lane);
    }

    @Override
    public boolean pacing() {
      return pacing;
    }

    @Override
    public int links() {
      return links.size();
    }

    @Override
    public DrainPauses pauses() {
      return pauses;
    }

    @Override
    public long busyNanos(String node) {
      return busyNanos.applyAsLong(node);
    }

    @Override
    public boolean isSlowInLargeSwarm() {
      return isSlowInLargeSwarm.getAsBoolean();
    }

    @Override
    public void pingBeam(String node, long sequence) {
      transport.pingBeam(node, sequence);
    }
  }
}
