package dev.starling.swarm.internal.messaging;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.node.From;
import dev.starling.erldist.node.GenServer;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.wire.BundleReader;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageReader;
import io.netty.buffer.ByteBuf;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.zip.DataFormatException;

/**
 * The process {@code starling}, which receives the messages of other Starling nodes and answers the
 * requests of BEAM nodes, sent by {@code gen_server:call}.
 */
public final class StarlingServer implements GenServer {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.messages");
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final int MAX_LOGGED_PEERS = 256;

  static final String LOST =
      "messages that it sends are dropped, because they are damaged or too large for the"
          + " memory of this node; send smaller ones, or raise -Xmx or --buffer-memory here";

  private final Bundles bundles;
  private final MessageReader messages;
  private final BiConsumer<String, Message> receiver;
  private final Refused refusals;
  private final Requests requests;
  private final LongSupplier nanoClock;
  private final LongAdder unknown = new LongAdder();
  private final LongAdder malformed = new LongAdder();
  private final LongAdder lost = new LongAdder();
  private final LongAdder refusedWrites = new LongAdder();

  private final Map<String, Throttle> throttles = new BoundedMap<>(MAX_LOGGED_PEERS, false);

  /** Takes note of what was refused. */
  public interface Refused {
    /**
     * See {@link dev.starling.core.session.SessionManager#handleRefused}.
     *
     * @param lostState whether it was a whole message of the shared state
     */
    void refused(String node, boolean lostState, String text);
  }

  /**
   * Creates a server, which is to be spawned.
   *
   * @param receiver receives the name of the sending node and the message
   * @param requests the requests of BEAM nodes
   */
  public StarlingServer(
      Bundles bundles,
      BiConsumer<String, Message> receiver,
      Refused refusals,
      Requests requests,
      LongSupplier nanoClock) {
    this.bundles = bundles;
    this.messages = new MessageReader(bundles.newDecoder());
    this.receiver = receiver;
    this.refusals = refusals;
    this.requests = requests;
    this.nanoClock = nanoClock;
  }

  public long unknownMessages() {
    return unknown.sum();
  }

  public long malformedMessages() {
    return malformed.sum();
  }

  /** Returns the number of messages in bundles that were damaged or too large. */
  public long lostMessages() {
    return lost.sum();
  }

  /** Returns the number of invalid overlay writes in otherwise valid messages. */
  public long refusedWrites() {
    return refusedWrites.sum();
  }

  @Override
  public void messageFrom(String node, LocalProcess self, Term message) {
    BundleReader reader = bundles.reader(node);
    if (reader != null && message instanceof BinaryTerm bundle) {
      handleBundle(node, reader, bundle);
    } else if (message instanceof TupleTerm tuple
        && tuple.arity() > 0
        && tuple.get(0).equals(MessageCodec.TAG)) {
      handle(node, MessageCodec.receive(tuple, System.currentTimeMillis()));
    } else {
      GenServer.super.messageFrom(node, self, message);
    }
  }

  @Override
  public void handleCall(LocalProcess self, From from, Term request) {
    requests.answer(from, request);
  }

  @Override
  public Term state(LocalProcess self) {
    return requests.describe();
  }

  @Override
  public void handleInfo(LocalProcess self, Term message) {
    malformed.increment();
  }

  private void handleBundle(String node, BundleReader reader, BinaryTerm bundle) {
    long epochMillis = System.currentTimeMillis();
    try {
      reader.read(
          bundle.toByteArray(),
          new BundleReader.Messages() {
            @Override
            public void received(Lane lane, ByteBuf message) {
              try {
                handle(node, messages.receive(message, epochMillis));
              } catch (TermFormatException e) {
                lost(lane);
              }
            }

            @Override
            public void lost(Lane lane) {
              lost.increment();
              logRarely("{1}: {0}", LOST, node);
              refusals.refused(node, lane == Lane.STATE, LOST);
            }
          });
    } catch (DataFormatException e) {
      handle(node, new MessageCodec.Malformed("bundle", "bundle: " + e.getMessage()));
      bundles.disconnect(node); // Later bundles depend on this one.
    }
  }

  private void handle(String node, MessageCodec.Decoded decoded) {
    if (decoded instanceof MessageCodec.Known known) {
      receiver.accept(node, known.message());
      if (known.refused() > 0) {
        refusedWrites.add(known.refused());
        logRarely(
            "invalid writes from {1} are ignored; the first: {0}",
            String.valueOf(known.refusal()), node);
        refusals.refused(
            node,
            false,
            "values that it wrote are refused, and are on no other node: "
                + known.refusal()
                + "; write them there again, within the limits");
      }
    } else if (decoded instanceof MessageCodec.Unknown kind) {
      unknown.increment();
      logRarely("ignored a message of unknown kind {0} from {1}", kind.kind(), node);
    } else if (decoded instanceof MessageCodec.NoCommonVersion versions) {
      unknown.increment();
      logRarely(
          "{1} supports only versions {0} of the Starling protocol, which this node does not;"
              + " it is treated as a BEAM node without Starling",
          versions.versions().toString(), node);
    } else if (decoded instanceof MessageCodec.Malformed problem) {
      malformed.increment();
      logRarely("ignored a malformed message from {1}: {0}", problem.detail(), node);
      refusals.refused(
          node,
          problem.isOfOverlay(),
          "messages that it sends are refused: " + problem.detail() + "; " + problem.cure());
    }
  }

  /** Logs a message, but at most one per minute and peer, so that a peer cannot flood the log. */
  private void logRarely(String format, String what, String node) {
    if (throttles.computeIfAbsent(node, first -> new Throttle(1, LOG_INTERVAL, nanoClock)).take()) {
      LOG.log(Level.WARNING, format, what, node);
    }
  }
}
