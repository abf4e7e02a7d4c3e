package dev.starling.swarm.internal.messaging;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.LinkWriter;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Doorkeeper;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.swarm.internal.wire.BundleReader;
import dev.starling.swarm.internal.wire.BundleWriter;
import dev.starling.swarm.internal.wire.Compressors;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageEncoder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connections that carry bundles. Used only on the event loop. */
public final class Bundles {

  /** After such a handshake, a link counts as slow until it is measured. */
  private static final long SLOW_HANDSHAKE_MILLIS = 200;

  /** The memory that an element of a decoded term is assumed to take. */
  private static final int ELEMENT_BYTES = 32;

  private final ErlNode node;
  private final MessageEncoder encoder = new MessageEncoder();
  private final int maxMessageBytes;
  private final MemoryBudget unfinished;
  private final Compressors compressors;
  private final Map<String, Stream> streams = new HashMap<>();

  /** Streams with a bundle that leaves at the end of this turn. */
  private final Queue<Stream> open = new ArrayDeque<>();

  private final Runnable endOfTurn = this::endOfTurn;
  private boolean endScheduled;

  /** Apart from {@link #unfinished}, so that no fleet takes the memory of the ordinary nodes. */
  private final MemoryBudget ofRestricted;

  private Predicate<String> isRestricted = peer -> false;

  /**
   * Creates an instance without connections.
   *
   * @param maxMessageBytes a larger message of a peer is dropped. The unfinished messages of all
   *     peers may take twice as much
   */
  public Bundles(ErlNode node, int maxMessageBytes, Compressors compressors) {
    this.compressors = compressors;
    this.node = node;
    this.maxMessageBytes = maxMessageBytes;
    this.unfinished = new MemoryBudget(2L * maxMessageBytes);
    this.ofRestricted =
        new MemoryBudget(Math.max(maxMessageBytes, 2L * Doorkeeper.MAX_UNFINISHED_BYTES));
  }

  /** Sets which peers are restricted leaves. Each of these has a limit of its own. */
  public void restrict(Predicate<String> peers) {
    isRestricted = peers;
  }

  /** From now on, the current connection to a node carries bundles in both directions. */
  LinkWriter begin(String peer, TermWriter.Senders senders) {
    end(peer);
    Connection connection = node.connection(peer);
    Stream stream = new Stream(peer, senders, connection != null && connection.peer().encrypted());
    stream.ended = connection == null;
    if (connection != null) {
      stream.setSlow(connection.peer().handshake().toMillis() >= SLOW_HANDSHAKE_MILLIS);
      streams.put(peer, stream);
    }
    return stream;
  }

  /** Returns a decoder that needs no more memory for a message than one for fragments. */
  TermDecoder newDecoder() {
    TermLimits most = TermLimits.DEFAULT;
    int elements = (int) Math.min(most.maxElements(), unfinished.maxBytes() / ELEMENT_BYTES);
    return new TermDecoder(new TermLimits(most.maxDepth(), elements, 0));
  }

  /** Returns null if the connection to that node carries no bundles. */
  @Nullable BundleReader reader(String peer) {
    Stream stream = streams.get(peer);
    return stream == null ? null : stream.reader;
  }

  /** Returns the sum of {@link BundleReader#unfinishedStateBytes} over all connections. */
  public long unfinishedStateBytes() {
    return streams.values().stream().mapToLong(each -> each.reader.unfinishedStateBytes()).sum();
  }

  /** Sends what was written. */
  void flush(String peer) {
    Stream stream = streams.get(peer);
    if (stream != null) {
      stream.writer.flush();
    }
  }

  /** Sends what was written, and closes the connection. */
  void disconnect(String peer) {
    flush(peer);
    end(peer);
    node.disconnect(peer);
  }

  /** The connection to a node has ended. Nothing of it may reach the next one. */
  void end(String peer) {
    Stream stream = streams.remove(peer);
    if (stream != null) {
      stream.setSlow(false);
      stream.ended = true;
      stream.writer.close();
      stream.reader.close();
    }
  }

  private void endOfTurn() {
    endScheduled = false;
    for (Stream stream = open.poll(); stream != null; stream = open.poll()) {
      stream.isOpen = false;
      if (!stream.ended) {
        stream.writer.flush();
      }
    }
    encoder.trim();
  }

  private final class Stream implements LinkWriter {
    final BundleWriter writer;
    final BundleReader reader;
    boolean isOpen;
    boolean ended;

    /** Writes the foreign messages. */
    private final TermWriter terms;

    Stream(String peer, TermWriter.Senders senders, boolean encrypted) {
      this.reader =
          isRestricted.test(peer)
              ? new BundleReader(maxMessageBytes, Doorkeeper.MAX_UNFINISHED_BYTES, ofRestricted)
              : new BundleReader(maxMessageBytes, unfinished);
      this.terms = new TermWriter(senders, peer, false);
      terms.shortenFrames();
      LocalProcess sender = senders.of(Lane.SIGNAL); // It has sent the hello.
      this.writer =
          new BundleWriter(
              bundle -> sender.send(MessageCodec.NAME, peer, BinaryTerm.wrap(bundle)),
              encrypted,
              compressors);
    }

    @Override
    public boolean write(Message message, int maxBytes) {
      return !prepare() || writer.write(message.lane(), encoder.toBytes(message), maxBytes);
    }

    @Override
    public int restBytes(Lane lane) {
      return writer.restBytes(lane);
    }

    @Override
    public void writeIn(Lane lane, Message message) {
      if (prepare()) {
        writer.write(lane, encoder.toBytes(message), Integer.MAX_VALUE);
      }
    }

    @Override
    public boolean resume(Lane lane, int maxBytes) {
      return !prepare() || writer.resume(lane, maxBytes);
    }

    @Override
    public void flush() {
      if (!ended) {
        writer.flush();
      }
    }

    /** Returns false if the connection has ended. */
    private boolean prepare() {
      if (!isOpen && !ended) {
        isOpen = true;
        open.add(this);
        if (!endScheduled) {
          endScheduled = true;
          node.eventLoop().execute(endOfTurn);
        }
      }
      return !ended;
    }

    @Override
    public long writtenBytes() {
      return writer.writtenBytes() + terms.writtenBytes();
    }

    @Override
    public long unsentBytes() {
      return terms.unsentBytes();
    }

    @Override
    public void holdLargeMessages(boolean hold) {
      terms.holdLargeMessages(hold);
    }

    @Override
    public boolean writeForeign() {
      return terms.writeForeign();
    }

    @Override
    public void setCompressingControl(boolean compressing) {
      writer.setCompressingControl(compressing);
    }

    @Override
    public void setSlow(boolean slow) {
      terms.setSlow(slow);
      if (!ended) {
        writer.setCompressing(slow);
      }
    }
  }
}
