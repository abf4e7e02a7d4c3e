package dev.starling.core.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.comms.OutboxChannel.Path;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.Problems;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends the stored messages of this node, and receives those of others. Not thread-safe. */
public final class OutboxManager implements PeerListener, Timed, OutboxChannel.Endpoint {

  /** The memory for waiting messages also tells how many receivers the heap can afford. */
  private static final int BYTES_FOR_RECEIVER = 1_024;

  /** So many destinations are looked after in one step. */
  private static final int SLICE = 64;

  /**
   * Among more than a slice, a sender without work is looked after only in one of so many rounds.
   */
  private static final int RESTING_ROUNDS = 64;

  private static final long SLICE_PAUSE_NANOS = 1_000_000;
  private static final long TICK_NANOS = 1_000_000_000;

  private final String self;
  private final CommsConfig config;
  private final OverlayLimits limits;
  private final OutboxChannel channel;
  private final PeerView peers;
  private final OutboxProblems problems;
  private final LongSupplier random;
  private final SwarmTime time;
  private final boolean firstStart;
  private final int maxReceivers;
  private final ReceiverChoice choice;
  private final Destinations destinations = new Destinations();
  private final Map<String, Sender> senders = destinations.senders;
  private final Map<String, PatternSender> patterns = destinations.patterns;

  /** The receivers whose senders are pumped at the end of the event loop's turn. */
  private final Set<String> awake = new LinkedHashSet<>();

  private final Set<String> awakePatterns = new LinkedHashSet<>();

  /** The rest of the present round. It is a copy, because a pattern may add a sender meanwhile. */
  private final Deque<Destination> unticked = new ArrayDeque<>(0);

  private long slicedNanos;
  private long oldestOfRoundMillis;
  private int rounds;
  private BooleanSupplier held = () -> false;
  private Receptions receptions;
  private @Nullable OutboxStore store;
  private long tickedNanos;
  private long oldestMillis;
  private boolean closed;

  /**
   * Creates an outbox that does nothing before {@link #start}.
   *
   * @param firstStart whether no earlier process has used the data directory
   */
  public OutboxManager(
      String self,
      CommsConfig config,
      OutboxChannel channel,
      PeerView peers,
      MembershipView members,
      Problems problems,
      SwarmTime time,
      boolean firstStart,
      LongSupplier random) {
    this.time = time;
    this.firstStart = firstStart;
    this.self = self;
    this.config = config;
    this.maxReceivers =
        (int)
            Math.max(
                SwarmSize.ORDINARY,
                Math.min(SwarmSize.NODES, config.maxUnhandledBytes() / BYTES_FOR_RECEIVER));
    this.limits =
        new OverlayLimits(
            Math.min(config.maxMessageBytes(), Letter.MAX_BYTES),
            OverlayLimits.DEFAULT.maxDepth(),
            0);
    this.channel = channel;
    this.peers = peers;
    this.problems = new OutboxProblems(self, peers, members, problems);
    this.random = random;
    this.choice = new ReceiverChoice(self, peers, members, channel, this::pathTo);
    this.receptions = new Receptions(channel, Handlers.NONE, handled -> {}, random, 0);
  }

  /**
   * Continues what earlier processes have stored. Call it once, before the first input.
   *
   * @param disk null without a data directory; the node then only receives
   */
  public void start(Now now, @Nullable OutboxStore disk, OutboxStore.Kept kept, Handlers handlers) {
    store = disk;
    tickedNanos = now.nanos() - TICK_NANOS;
    Consumer<Handled> note = disk == null ? handled -> {} : disk::note;
    receptions = new Receptions(channel, handlers, note, random, config.maxUnhandledBytes() / 2);
    kept.handled().forEach(receptions::remember);
    for (Letter letter : kept.pending()) {
      OutboxStore.ClockMark mark = Objects.requireNonNull(kept.clocks().get(letter.id().series()));
      destination(now, letter.to())
          .backlog
          .restore(now, letter, mark, kept.left().contains(letter.id()));
    }
    channel.serve(this);
  }

  private Destination destination(Now now, String receiver) {
    if (!Glob.isPattern(receiver)) {
      return senderTo(now, receiver);
    }
    OutboxStore disk = Objects.requireNonNull(store);
    return patterns.computeIfAbsent(
        receiver,
        to ->
            new PatternSender(
                now,
                to,
                random.getAsLong(),
                disk,
                new Dates(time, peers, to, firstStart),
                choice,
                this::senderForPattern,
                () -> awakePatterns.add(to)));
  }

  /** Exceeds the limit if it must, because the pattern's messages are accepted already. */
  private Sender senderForPattern(Now now, String node) {
    if (!senders.containsKey(node)) {
      makeRoom(now);
    }
    return senderTo(now, node);
  }

  private Sender senderTo(Now now, String node) {
    OutboxStore disk = Objects.requireNonNull(store);
    return senders.computeIfAbsent(
        node,
        to ->
            new Sender(
                now,
                to,
                disk,
                new Dates(time, peers, to, firstStart),
                channel,
                random,
                () -> awake.add(to)));
  }

  /**
   * Stores a message, and returns the id that it has unless the store refuses it.
   *
   * @throws OutboxException if it is refused at once; {@code done} is not called then
   */
  public LetterId send(
      Now now,
      String node,
      Value body,
      long lifetimeMillis,
      @Nullable LetterKey key,
      OutboxStore.Stored done) {
    admit(node, body);
    if (destinations.get(node) == null && !makeRoom(now)) {
      throw new OutboxException(
          Reason.FULL, "the outbox is full: messages wait for " + maxReceivers + " other nodes");
    }
    Destination sender = destination(now, node);
    if (sender.isReady(now)) {
      Objects.requireNonNull(store).expectDeparture();
    }
    LetterId id =
        sender.backlog.add(
            now,
            body,
            lifetimeMillis,
            key,
            refusal -> {
              sender.wake.run();
              done.handle(refusal);
            });
    problems.checkName(now, sender);
    return id;
  }

  private void admit(String to, Value body) {
    if (closed) {
      throw new OutboxException(Reason.CLOSED, self + " has left the swarm");
    } else if (store == null) {
      throw new OutboxException(
          Reason.NO_DIRECTORY, "the outbox needs a data directory, and " + self + " has none");
    } else if (!mayStoreFor(to)) {
      throw new OutboxException(Reason.NOT_ALLOWED, whyNotAllowed(to));
    }
    checkBody(limits, body);
  }

  /** Throws an {@link OutboxException} unless a body is valid and within limits. Thread-safe. */
  public static void checkBody(OverlayLimits limits, Value body) {
    try {
      limits.checkValue(body);
    } catch (OverlayException e) {
      boolean large = e.reason() == OverlayException.Reason.TOO_LARGE;
      throw new OutboxException(
          large ? Reason.TOO_LARGE : Reason.BAD_VALUE, String.valueOf(e.getMessage()));
    }
  }

  /** Returns false if there is no room for a further destination. */
  private boolean makeRoom(Now now) {
    while (destinations.size() >= maxReceivers) {
      Destination unused =
          destinations.all().filter(Destination::isDispensable).findFirst().orElse(null);
      if (unused == null) {
        return false;
      }
      unticked.remove(unused);
      remove(now, unused);
    }
    return true;
  }

  private void remove(Now now, Destination unused) {
    unused.backlog.report(unused.backlog.inquiries.reportAll());
    problems.update(now, unused, true);
    if (unused instanceof PatternSender pattern) {
      pattern.release(now);
      patterns.remove(unused.to);
    } else {
      senders.remove(unused.to);
    }
  }

  /** For a pattern, it is enough that the grants allow some node that matches. */
  private boolean mayStoreFor(String to) {
    if (peers.maySendTo(to)) {
      return true;
    }
    Grants grants = peers.ownGrants();
    return grants != null && peers.grantsOf(to) == null && grants.maySendToSome(to);
  }

  private String whyNotAllowed(String to) {
    if (peers.isLeaf() && peers.grantsOf(to) != null) {
      return to + " is a restricted leaf, and gets no messages from another leaf";
    }
    return peers.ownGrants() == null
        ? self + " lacks the right to send"
        : Grants.lacking("to:" + to);
  }

  /** Ends a stored message for a node, unless it has ended. */
  public void cancel(Now now, String node, LetterId id, OutboxStore.Stored done) {
    Destination sender = destinations.get(node);
    Pending message = sender == null ? null : sender.backlog.find(id);
    if (sender != null && message != null) {
      sender.giveUp(now, message, OutboxMessage.State.CANCELED);
    }
    Objects.requireNonNull(store).sync(done);
  }

  /** Sends nothing to other nodes while a condition holds. */
  public void holdWhile(BooleanSupplier condition) {
    held = condition;
  }

  /** Returns the series of earlier processes that have pending messages. */
  public List<Long> restoredSeries() {
    return destinations.all().flatMap(sender -> sender.backlog.restoredSeries()).toList();
  }

  /** Returns the pending messages of some series. */
  public EarlierMessages messagesOf(List<Long> series) {
    return new EarlierMessages(destinations, store, series);
  }

  /** The handlers are done with the received message that has this number. */
  public void handleVerdict(long number, StoredMessage.Verdict verdict) {
    receptions.handleVerdict(number, verdict);
  }

  /** The program has failed again on a received message. Its sender is told the reason. */
  public void handleFailure(Now now, long number, String reason) {
    receptions.handleFailure(now, number, reason);
  }

  /** Returns why the receiver keeps failing on a message; null if it does not. Thread-safe. */
  public @Nullable String whyBlocked(LetterId id) {
    return problems.blocked.reason(id);
  }

  /** Returns the id of the received message with this number; null once it has a verdict. */
  public @Nullable LetterId idOfReceived(long number) {
    return receptions.idOf(number);
  }

  /** Returns for how long the oldest pending message has waited; 0 if there is none. */
  public long oldestMillis() {
    return oldestMillis;
  }

  @Override
  public void handle(Now now, String from, String via, StoredMessage message) {
    Sender sender = senders.get(from);
    if (message instanceof StoredMessage.Ask ask) {
      receptions.handleAsk(now, from, ask);
    } else if (message instanceof StoredMessage.Batch batch) {
      receptions.handleBatch(now, from, via, batch);
    } else if (message instanceof StoredMessage.Answer answer && sender != null) {
      sender.handleAnswer(now, answer, from.equals(self));
      problems.checkClock(now, sender);
    }
  }

  @Override
  public @Nullable StoredMessage poll(Now now, String node, int maxBytes) {
    Sender sender = senders.get(node);
    return sender == null ? null : sender.poll(now, pathTo(node), maxBytes);
  }

  private @Nullable Path pathTo(String node) {
    if (closed || !peers.maySendTo(node) || (held.getAsBoolean() && !node.equals(self))) {
      return null;
    }
    return node.equals(self) ? new Path(self, 0, OutboxChannel.Support.YES) : channel.pathTo(node);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    handlePathChanged(greeting.node());
    if (senders.containsKey(greeting.node())) {
      awake.add(greeting.node());
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    handlePathChanged(node);
    Sender sender = senders.get(node);
    if (sender != null) {
      sender.pump(now, null);
    }
  }

  private void handlePathChanged(String node) {
    if (!peers.isLeaf(node)) {
      patterns.values().forEach(PatternSender::handlePathsChanged);
    }
  }

  @Override
  public void handleLeave(Now now) {
    answer(now);
    receptions.closeAll();
    handleExit(now);
    closed = true;
  }

  @Override
  public void handleExit(Now now) {
    for (Destination each : destinations.all().toList()) {
      Backlog backlog = each.backlog;
      backlog.markClocks(now);
      backlog.report(backlog.inquiries.reportAtEnd(now));
      problems.reportExpired(now, each);
    }
  }

  @Override
  public void advance(Now now) {
    if (untilTickNanos(now) <= 0) {
      tick(now);
    }
    if (receptions.owesAnswers()) {
      answer(now);
    }
    if (!awakePatterns.isEmpty()) {
      pumpPatterns(now);
    }
    if (!awake.isEmpty()) {
      List<String> nodes = List.copyOf(awake);
      awake.clear();
      nodes.forEach(node -> pump(now, node));
    }
  }

  private void beginRound(Now now) {
    tickedNanos = now.nanos();
    oldestOfRoundMillis = 0;
    receptions.withdrawExpired(now);
    if (store != null) {
      problems.checkDisk(now, store);
    }
    int turn = rounds++;
    for (Sender each : senders.values()) {
      if (senders.size() <= SLICE || turn++ % RESTING_ROUNDS == 0 || !each.isResting()) {
        unticked.add(each);
      }
    }
    unticked.addAll(patterns.values());
  }

  private void tick(Now now) {
    if (unticked.isEmpty()) {
      beginRound(now);
    }
    slicedNanos = now.nanos();
    List<Destination> over = new ArrayList<>();
    for (int i = 0; i < SLICE && !unticked.isEmpty(); i++) {
      Destination each = unticked.remove();
      each.tick(now);
      problems.update(now, each, mayStoreFor(each.to));
      oldestOfRoundMillis = Math.max(oldestOfRoundMillis, each.backlog.oldestMillis(now));
      if (each.isOver(now)) {
        over.add(each);
      }
    }
    over.forEach(each -> remove(now, each));
    if (unticked.isEmpty()) {
      oldestMillis = oldestOfRoundMillis;
      problems.blocked.publish();
    }
  }

  private void answer(Now now) {
    receptions.answer(
        now,
        to -> time.millisFor(now, peers.isLeaf(to)),
        (to, answer) -> {
          if (to.equals(self)) {
            handle(now, self, self, answer);
          } else {
            channel.answer(to, answer);
          }
        });
  }

  private void pumpPatterns(Now now) {
    List<String> due = List.copyOf(awakePatterns);
    awakePatterns.clear();
    for (String to : due) {
      PatternSender pattern = patterns.get(to);
      if (pattern != null) {
        pattern.pump(now);
      }
    }
  }

  private void pump(Now now, String node) {
    Sender sender = senders.get(node);
    Path path = pathTo(node);
    if (sender == null || !sender.pump(now, path) || path == null) {
      return;
    }
    if (!node.equals(self)) {
      channel.wake(now, node, path);
      return;
    }
    StoredMessage message = sender.poll(now, path, Integer.MAX_VALUE);
    if (message != null) {
      handle(now, self, self, message);
      awake.add(self);
    }
  }

  private long untilTickNanos(Now now) {
    if (!unticked.isEmpty()) {
      return slicedNanos + SLICE_PAUSE_NANOS - now.nanos();
    }
    boolean hasWork =
        !senders.isEmpty()
            || !patterns.isEmpty()
            || receptions.hasOffers()
            || problems.awaitsDisk();
    return hasWork ? tickedNanos + TICK_NANOS - now.nanos() : Long.MAX_VALUE;
  }

  @Override
  public long untilNextNanos(Now now) {
    return receptions.owesAnswers() || !awake.isEmpty() || !awakePatterns.isEmpty()
        ? 0
        : untilTickNanos(now);
  }
}
