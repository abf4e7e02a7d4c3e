package dev.starling.swarm.internal.messaging;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageEncoder;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes each message as an Erlang message of its own, for a node that reads no bundles. The pieces
 * of a large one are Erlang's fragments.
 */
final class TermWriter implements LinkWriter {
  /** With its header, such a fragment fits into one packet. */
  private static final int SLOW_FRAGMENT_BYTES = 1_300;

  private final Senders senders;
  private final String to;
  private final boolean plain;
  private final @Nullable Connection connection;
  private long writtenBytes;
  private boolean holding;
  private boolean slow;

  /**
   * Erlang keeps the order of each sending process, and lets others overtake its large messages. So
   * each lane has a process.
   */
  static final class Senders {
    private final ErlNode node;
    private final MessageEncoder encoder = new MessageEncoder();
    private final List<LocalProcess> byLane = new ArrayList<>();
    private final Set<Pid> pids = new HashSet<>();
    private final Consumer<String> foreignWaits;

    /**
     * Starts the processes.
     *
     * @param foreignWaits told of a node for which a large message of any other process waits
     */
    Senders(ErlNode node, Consumer<String> foreignWaits) {
      this.node = node;
      this.foreignWaits = foreignWaits;
      while (byLane.size() < Lane.values().length) {
        LocalProcess process = node.spawn((self, message) -> {}).permanent();
        byLane.add(process);
        pids.add(process.pid());
      }
    }

    LocalProcess of(Lane lane) {
      return byLane.get(lane.number());
    }

    private boolean isForeign(Pid sender) {
      return !pids.contains(sender);
    }
  }

  /**
   * Creates a writer for the current connection.
   *
   * @param plain whether the node gets the messages of users without Starling's envelope
   */
  TermWriter(Senders senders, String to, boolean plain) {
    this.senders = senders;
    this.to = to;
    this.plain = plain;
    this.connection = senders.node.connection(to);
  }

  @Override
  public boolean write(Message message, int maxBytes) {
    Lane lane = message.lane();
    if (plain && message instanceof CommsMessage.Ordinary ofUser) {
      Term term = TupleTerm.of(ErlTransport.SWARM_MSG, ValueCodec.toTerm(ofUser.body()));
      send(lane, ErlTransport.COMMS, term);
    } else {
      send(lane, MessageCodec.NAME, senders.encoder.encode(message));
    }
    return !isHeld(lane);
  }

  private void send(Lane lane, String name, Term term) {
    if (connection instanceof PacedConnection paced) {
      long before = paced.streamBytes();
      senders.of(lane).send(name, to, term);
      writtenBytes += paced.streamBytes() - before;
    }
  }

  private boolean isHeld(Lane lane) {
    return holding
        && lane != Lane.SIGNAL
        && connection != null
        && connection.hasLargeMessageOf(senders.of(lane).pid());
  }

  @Override
  public boolean resume(Lane lane, int maxBytes) {
    return !release(senders.of(lane).pid()::equals) || !isHeld(lane);
  }

  @Override
  public boolean writeForeign() {
    return release(senders::isForeign);
  }

  private boolean release(Predicate<Pid> of) {
    if (!holding || !(connection instanceof PacedConnection paced)) {
      return false;
    }
    long before = paced.streamBytes();
    // The size cannot change within a message, so it does not follow the window.
    boolean released = paced.release(of, slow ? SLOW_FRAGMENT_BYTES : Integer.MAX_VALUE);
    writtenBytes += paced.streamBytes() - before;
    return released;
  }

  @Override
  public void holdLargeMessages(boolean hold) {
    holding = hold;
    if (connection instanceof PacedConnection paced) {
      // Marks must not wait for the room that their receipts would make.
      Pid signals = senders.of(Lane.SIGNAL).pid();
      paced.hold(sender -> hold && !sender.equals(signals), this::handleWaiting);
    }
  }

  private void handleWaiting(Pid sender) {
    if (senders.isForeign(sender)) {
      senders.node.eventLoop().execute(() -> senders.foreignWaits.accept(to));
    }
  }

  @Override
  public long writtenBytes() {
    return writtenBytes;
  }

  @Override
  public long unsentBytes() {
    return connection == null ? 0 : connection.committedBytes();
  }

  /** From now on, bundles do not repeat the control message of Erlang's protocol. */
  void shortenFrames() {
    if (connection instanceof PacedConnection paced) {
      paced.shortenBinaries(senders.of(Lane.SIGNAL).pid());
    }
  }

  @Override
  public void setSlow(boolean next) {
    slow = next;
  }
}
