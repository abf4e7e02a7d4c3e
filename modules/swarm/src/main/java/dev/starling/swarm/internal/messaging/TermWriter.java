package dev.starling.swarm.internal.messaging;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.erldist.connection.Connection;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageEncoder;
import dev.starling.swarm.internal.wire.ValueCodec;
import org.jspecify.annotations.Nullable;

/** Writes each message as an Erlang message of its own, for a node that reads no bundles. */
final class TermWriter implements LinkWriter {
  private final Senders senders;
  private final String to;
  private final boolean plain;
  private final @Nullable Connection connection;
  private long writtenBytes;

  /**
   * Erlang keeps the order of each sending process, and lets others overtake its large messages. So
   * the lanes use different processes.
   */
  static final class Senders {
    private final ErlNode node;
    private final MessageEncoder encoder = new MessageEncoder();
    private final LocalProcess control;
    private final LocalProcess critical;
    private final LocalProcess state;
    private final LocalProcess ordinary;

    Senders(ErlNode node) {
      this.node = node;
      this.control = spawn();
      this.critical = spawn();
      this.state = spawn();
      this.ordinary = spawn();
    }

    private LocalProcess spawn() {
      return node.spawn((self, message) -> {}).permanent();
    }

    /** Returns null for the node itself, which also sends the bundles that follow a hello. */
    private @Nullable LocalProcess of(Lane lane) {
      return switch (lane) {
        case SIGNAL -> null;
        case VOTES, MEMBERS -> control;
        case CRITICAL -> critical;
        case STATE -> state;
        case HIGH, NORMAL, LOW -> ordinary;
      };
    }

    private void send(Lane lane, String name, String to, Term term) {
      LocalProcess sender = of(lane);
      if (sender == null) {
        node.send(name, to, term);
      } else {
        sender.send(name, to, term);
      }
    }
  }

  /**
   * Creates a writer for the current connection.
   *
   * @param plain whether the node gets the messages of users without Starling's envelope
   */
  TermWriter(Senders senders, String to, boolean plain) {
    this.plain = plain;
    this.senders = senders;
    this.to = to;
    this.connection = senders.node.connection(to);
  }

  @Override
  public boolean write(Message message, int maxBytes) {
    if (plain && message instanceof CommsMessage.Ordinary ofUser) {
      Term term = TupleTerm.of(ErlTransport.SWARM_MSG, ValueCodec.toTerm(ofUser.body()));
      send(message.lane(), ErlTransport.COMMS, term);
    } else {
      send(message.lane(), MessageCodec.NAME, senders.encoder.encode(message));
    }
    return true;
  }

  /** Misses a message that fills the connection's batch, which happens only on fast links. */
  private void send(Lane lane, String name, Term term) {
    if (connection != null) {
      long before = connection.pendingBytes();
      senders.send(lane, name, to, term);
      writtenBytes += Math.max(0, connection.pendingBytes() - before);
    }
  }

  @Override
  public long writtenBytes() {
    return writtenBytes;
  }

  @Override
  public long overtakableBytes() {
    return connection == null ? 0 : connection.pendingBytes() - connection.committedBytes();
  }

  @Override
  public boolean holds(Lane lane) {
    LocalProcess sender = senders.of(lane);
    return connection != null && sender != null && connection.hasLargeMessageOf(sender.pid());
  }
}
