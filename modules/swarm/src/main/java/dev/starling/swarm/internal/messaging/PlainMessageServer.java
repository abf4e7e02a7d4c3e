package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Value;
import dev.starling.erldist.connection.contract.TermSize;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/** The process {@code swarm_comms}, which receives {@code {swarm_msg, Body}} from BEAM nodes. */
public final class PlainMessageServer implements ProcessHandler {
  private final BiConsumer<String, Value> receiver;
  private final StarlingServer.Refused refusals;
  private final int maxBodyBytes;
  private final LongAdder malformed = new LongAdder();
  private final LongAdder tooLarge = new LongAdder();

  /**
   * Creates a server, which is to be spawned.
   *
   * @param maxBodyBytes maximum size of a body in external term format
   * @param receiver receives the name of the sending node and the body
   */
  public PlainMessageServer(
      int maxBodyBytes, BiConsumer<String, Value> receiver, StarlingServer.Refused refusals) {
    this.refusals = refusals;
    this.maxBodyBytes = maxBodyBytes;
    this.receiver = receiver;
  }

  /** Returns the number of invalid messages. */
  public long malformedMessages() {
    return malformed.sum();
  }

  /** Returns the number of messages that were too large. */
  public long tooLargeMessages() {
    return tooLarge.sum();
  }

  @Override
  public void messageFrom(String node, LocalProcess self, Term message) {
    if (message instanceof TupleTerm tuple
        && tuple.arity() == 2
        && tuple.get(0).equals(ErlTransport.SWARM_MSG)) {
      if (TermSize.exceeds(tuple.get(1), maxBodyBytes)) {
        tooLarge.increment();
        refusals.refused(
            node,
            false,
            "a {swarm_msg, Body} that it sent is dropped: the body is larger than "
                + maxBodyBytes
                + " bytes; send a smaller one");
        return;
      }
      try {
        receiver.accept(node, ValueCodec.fromTerm(tuple.get(1)));
        return;
      } catch (IllegalArgumentException e) {
        // The body contains a term that values cannot represent, such as a pid.
      }
    }
    malformed.increment();
    refusals.refused(
        node,
        false,
        "a message that it sent to swarm_comms is dropped; send {swarm_msg, Body} without pids,"
            + " references, ports and funs");
  }

  @Override
  public void message(LocalProcess self, Term message) {
    malformed.increment();
  }
}
