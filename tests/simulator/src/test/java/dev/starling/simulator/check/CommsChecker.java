package dev.starling.simulator.check;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.Now;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the messages of one simulated process, as its application and its connections see them.
 *
 * <ul>
 *   <li>Each received message was sent to this node by the named sender, and arrives once. A
 *       critical message that arrives again, at this process or at a later one of the node, is
 *       marked as redelivered.
 *   <li>The critical messages of one sending process arrive in the order in which they were sent.
 *   <li>Each message has one final outcome: delivered only if it was handled, expired only after
 *       the deadline, rejected only if the queue is full.
 *   <li>The quality of a link allows the priority of each message sent. The round trip, loss and
 *       silence that it rests on agree with the {@link ObservedPings}.
 *   <li>No node forwards a relayed message twice, back to its origin, or over too many links.
 * </ul>
 */
public final class CommsChecker implements Observer {
  private static final int SAMPLED = 5;
  private static final double[] BOUNDS_MS = {10, 50, 200, 1_000};
  private static final long SLACK_NANOS = 5_000_000;
  private static final int MAX_LINKS = 3;
  private static final int MAX_LINKS_WITH_VIEWS = 16;

  private final MessageLog messageLog;
  private final SimulatedProcess self;

  /** The last critical message of each sending process that was not marked as redelivered. */
  private final Map<Long, Long> lastOf = new HashMap<>();

  /** The numbers of all received messages, including redelivered ones. */
  private final Set<Long> seen = new HashSet<>();

  private final Map<String, Integer> open = new HashMap<>();
  private final Map<String, Integer> openCritical = new HashMap<>();
  private final Map<String, Gauge> gauges = new HashMap<>();
  private final Map<String, ObservedPings> pings = new HashMap<>();
  private final long firstIncarnation;

  /**
   * The nodes pinged since the last timer. The core updates the quality of their links at the next
   * timer.
   */
  private final Set<String> pinged = new LinkedHashSet<>();

  private @Nullable String firstPong;

  /** The round-trip times to {@link #firstPong} before it answered. */
  private long[] rttsBeforePong = {};

  /** The node whose ping may stand in for one of this node, and the round-trip times before it. */
  private Map.@Nullable Entry<String, long[]> vouching;

  private boolean timer;

  /**
   * The expected quality of a link, from 0 for excellent to 4 for disconnected; -1 if not measured.
   */
  private static final class Gauge {
    int grade = -1;
    int last = -1;
    boolean saidHello;
  }

  CommsChecker(MessageLog messageLog, SimulatedProcess self) {
    this.messageLog = messageLog;
    this.self = self;
    this.firstIncarnation = self.core().incarnation();
  }

  /** Sends a message and logs it. Must be called during an input. */
  public void send(Now now, String to, Priority priority, int bytes, int maxQueued) {
    MessageLog.SentMessage sent = messageLog.add(self, to, priority);
    boolean critical = priority == Priority.CRITICAL;
    int before = (critical ? openCritical : open).getOrDefault(to, 0);
    openCritical.merge(to, critical ? 1 : 0, Integer::sum);
    open.merge(to, 1, Integer::sum);
    sent.first =
        self.core()
            .comms()
            .send(
                now,
                to,
                MessageLog.body(sent.number, bytes),
                priority,
                CommsManager.NO_LIFETIME,
                last -> completed(sent, last));
    SendOutcome first = sent.first;
    if (first.reason() == SendOutcome.Reason.QUEUE_FULL) {
      check(before >= maxQueued, "%s although only %s messages wait", sent, before);
    }
    int criticals = openCritical.getOrDefault(to, 0);
    // High and normal messages each have a tenth more.
    check(
        criticals <= maxQueued
            && open.getOrDefault(to, 0) - criticals <= maxQueued + 2 * (maxQueued / 10),
        "%s: too many messages wait",
        sent);
    if (first.kind() == SendOutcome.Kind.QUEUED) {
      check(
          priority == Priority.CRITICAL || sent.last == null,
          "%s was queued and has a final outcome",
          sent);
    }
  }

  private void completed(MessageLog.SentMessage sent, SendOutcome last) {
    check(sent.last == null, "%s has a second outcome: %s", sent, last);
    sent.last = last;
    open.merge(sent.to, -1, Integer::sum);
    openCritical.merge(sent.to, sent.priority == Priority.CRITICAL ? -1 : 0, Integer::sum);
    switch (last.kind()) {
      case DELIVERED ->
          check(sent.handled, "%s is reported as delivered, but was not handled", sent);
      case QUEUED -> throw violation(sent + " ended as queued");
      case SENT -> check(sent.priority != Priority.CRITICAL, "%s is not delivered", sent);
      case DROPPED -> checkDropped(sent, last);
      case REJECTED -> {}
    }
  }

  private void checkDropped(MessageLog.SentMessage sent, SendOutcome last) {
    if (last.reason() == SendOutcome.Reason.EXPIRED) {
      long waited = self.world().nowNanos() - sent.sentNanos;
      long least =
          sent.priority == Priority.CRITICAL ? messageLog.deadline().toNanos() : 5_000_000_000L;
      check(waited >= least, "%s expires after %s ns", sent, waited);
    } else {
      check(
          sent.priority.compareTo(Priority.HIGH) > 0 || last.reason() == SendOutcome.Reason.CLOSED,
          "%s is dropped: %s",
          sent,
          last);
    }
  }

  @Override
  public void eventEmitted(SwarmEvent event) {
    if (event instanceof SwarmEvent.MessageReceived message) {
      received(message);
    }
  }

  private void received(SwarmEvent.MessageReceived event) {
    MessageLog.SentMessage sent = messageLog.sentMessage(event);
    check(sent.to.equals(self.node()), "%s arrived at the wrong node", sent);
    check(sent.sender.node().equals(event.from()), "%s came from %s", sent, event.from());
    check(
        sent.priority == event.priority(),
        "%s arrived with the priority %s",
        sent,
        event.priority());
    boolean first = seen.add(sent.number);
    if (!first) {
      // The same process receives a message twice only if one of the two nodes had to take a higher
      // incarnation.
      check(event.redelivered() && hasRisen(sent), "%s was received twice", sent);
    }
    if (event.redelivered()) {
      check(
          sent.priority == Priority.CRITICAL
              && (hasRisen(sent) || !sent.receivers.isEmpty() || sent.first != null),
          "%s is marked",
          sent);
      return;
    }
    check(
        sent.receivers.isEmpty(),
        "%s arrived at another process before, and is not marked as redelivered",
        sent);
    sent.receivers.add(self.creation());
    if (sent.priority == Priority.CRITICAL) {
      Long before = lastOf.put(sent.sender.creation(), sent.number);
      check(before == null || before < sent.number, "%s arrived after %s", sent, before);
    }
  }

  private boolean hasRisen(MessageLog.SentMessage sent) {
    return self.core().incarnation() != firstIncarnation
        || messageLog.checker(sent.sender).firstIncarnation != sent.sender.core().incarnation();
  }

  @Override
  public void messageHandled(SwarmEvent.MessageReceived message) {
    messageLog.sentMessage(message).handled = true;
  }

  @Override
  public void connected(String node, boolean visible) {
    gauges.put(node, new Gauge());
  }

  @Override
  public void disconnected(String node) {
    pings(node).handleDisconnected();
  }

  private ObservedPings pings(String node) {
    return pings.computeIfAbsent(node, any -> new ObservedPings());
  }

  @Override
  public void messageSent(String to, Message message) {
    if (message instanceof SessionMessage.Ping) {
      pinged(to);
    } else if (message instanceof CommsMessage.Ordinary note) {
      checkPriority(to, note.priority());
    } else if (message instanceof CommsMessage.Relayed relayed) {
      checkRelayed(to, relayed);
    }
  }

  @Override
  public void pinged(String node) {
    pinged.add(node);
    pings(node).handleSent(self.now().nanos());
  }

  @Override
  public void messageReceived(String from, Message message) {
    if (message instanceof SessionMessage.Ping ping && ping.rttMicros() > 0) {
      pings(from).add(1_000 * ping.rttMicros());
      vouching = Map.entry(from, rtts(from));
    }
    Gauge gauge = gauges.get(from);
    if (gauge != null && message instanceof SessionMessage.Hello) {
      gauge.saidHello = true;
    } else if (message instanceof SessionMessage.Pong) {
      pong(from);
    }
  }

  private void pong(String from) {
    pings(from).handleAnswered(self.now().nanos());
    Gauge gauge = gauges.get(from);
    if (gauge != null && gauge.grade < 0 && gauge.saidHello) {
      firstPong = from;
      rttsBeforePong = rtts(from);
    }
  }

  @Override
  public void beforeInput(CoreInput input) {
    timer = input.kind() == CoreInput.Kind.TIMER;
    if (input.kind() == CoreInput.Kind.BEAM_ANSWER && input.detail() > 0 && input.about() != null) {
      pong(input.about());
    }
  }

  /** Samples the links after the core has updated them. */
  @Override
  public void afterInput() {
    if (vouching != null && !Arrays.equals(vouching.getValue(), rtts(vouching.getKey()))) {
      pinged.add(vouching.getKey());
    }
    vouching = null;
    if (firstPong != null) {
      // The answer to a ping on an earlier connection is ignored.
      if (!Arrays.equals(rttsBeforePong, rtts(firstPong))) {
        sample(firstPong, true);
      }
      firstPong = null;
    }
    if (timer) {
      pinged.forEach(node -> sample(node, false));
      pinged.clear();
    }
  }

  private long[] rtts(String node) {
    return self.world()
        .health(self.node(), node)
        .map(health -> health.rtt().historyNanos())
        .orElse(new long[0]);
  }

  private void sample(String node, boolean first) {
    Gauge gauge = gauges.get(node);
    NodeHealth health = self.world().health(self.node(), node).orElse(null);
    if (gauge == null || health == null || (gauge.grade < 0 && !first)) {
      return;
    }
    if (health.rtt().isEmpty() || isUnanswered(node)) {
      return;
    }
    long medianNanos = self.core().monitor().members().medianNanos(node, SAMPLED);
    double millis = self.core().links().unloadedNanos(self.now(), node, medianNanos) / 1e6;
    int grade = 0;
    while (grade < BOUNDS_MS.length && millis >= BOUNDS_MS[grade]) {
      grade++;
    }
    // The loss in the snapshot may be older than this sample.
    double loss = self.core().monitor().members().loss(self.now(), node);
    check(
        pings(node).allowsMedian(medianNanos, SLACK_NANOS) && millis <= medianNanos / 1e6,
        "no pings to %s explain a round trip of %s ms",
        node,
        millis);
    check(
        loss == 0 || pings(node).allowsLoss(self.now().nanos(), SLACK_NANOS),
        "no ping to %s was lost",
        node);
    grade = Math.min(4, grade + (loss >= 0.2 ? 2 : loss >= 0.05 ? 1 : 0));
    if (gauge.grade < 0) {
      gauge.grade = grade;
    } else if (grade > gauge.grade && gauge.last > gauge.grade) {
      gauge.grade = Math.min(grade, gauge.last);
    } else if (grade < gauge.grade && gauge.last < gauge.grade) {
      gauge.grade = Math.max(grade, gauge.last);
    }
    gauge.last = grade;
  }

  private boolean isUnanswered(String node) {
    boolean claimed = self.core().monitor().members().isUnanswered(node);
    HealthConfig health = self.config().health();
    long leastNanos = health.suspectAfter().minus(health.pingInterval()).toNanos() - SLACK_NANOS;
    long waitedNanos = pings(node).unansweredNanos(self.now().nanos());
    check(
        !claimed || waitedNanos >= leastNanos,
        "%s counts as unanswered after %s ns",
        node,
        waitedNanos);
    return claimed;
  }

  private void checkPriority(String to, Priority priority) {
    // inspect() checks the quality that the core reports; this method checks that the core respects
    // it.
    int grade = grade(self.core().comms().quality(to));
    boolean allowed =
        switch (priority) {
          case CRITICAL, HIGH -> true;
          case NORMAL -> grade < 3;
          case LOW -> grade < 2;
        };
    check(allowed, "a %s message leaves for %s, whose link has grade %s", priority, to, grade);
  }

  private void checkRelayed(String to, CommsMessage.Relayed message) {
    if (message.payload() instanceof CommsMessage.Ordinary note) {
      check(note.priority() == Priority.HIGH, "%s is relayed", note);
    }
    check(!to.equals(message.origin()), "%s is sent back to its origin", message);
    String name = message.origin() + "#" + message.incarnation() + "#" + message.number();
    Set<Long> carriers = messageLog.forwarders.computeIfAbsent(name, key -> new HashSet<>());
    check(carriers.add(self.creation()), "%s is forwarded a second time", message);
    int most = self.core().view().isActive() ? MAX_LINKS_WITH_VIEWS : MAX_LINKS;
    check(carriers.size() <= most, "%s crosses more than %s links", message, most);
  }

  private static int grade(LinkQuality quality) {
    return switch (quality) {
      case EXCELLENT -> 0;
      case GOOD -> 1;
      case DEGRADED -> 2;
      case POOR -> 3;
      case DISCONNECTED -> 4;
    };
  }

  @Override
  public void checkEachSecond() {
    for (Link link : self.core().comms().links()) {
      int expected = open.getOrDefault(link.node(), 0);
      check(link.queued() == expected, "%s; %s messages have no last outcome", link, expected);
      Gauge gauge = gauges.get(link.node());
      boolean connected = self.connectedTo().contains(link.node());

      if (link.via() != null) {
        boolean isGreeted = connected && gauge != null && gauge.saidHello;
        check(!isGreeted || isUnanswered(link.node()), "%s avoids a working connection", link);
        check(link.quality() == LinkQuality.DISCONNECTED, "%s is relayed", link);
      } else if (connected && gauge != null && gauge.grade >= 0) {
        check(
            grade(link.quality()) == gauge.grade
                || (link.quality() == LinkQuality.DISCONNECTED && isUnanswered(link.node())),
            "%s; its round trips require grade %s",
            link,
            gauge.grade);
      } else if (!connected) {
        check(link.quality() == LinkQuality.DISCONNECTED, "%s has no connection", link);
      }
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would add a dependency for users.
  private void check(boolean holds, String problem, @Nullable Object... details) {
    if (!holds) {
      throw violation(problem.formatted(details));
    }
  }

  private AssertionError violation(String problem) {
    return MessageLog.violation(self.world(), "messages of " + self.node() + ": " + problem);
  }
}
