package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.frame.Ledger;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of one handshake that decides whether its socket resumes an existing connection. It
 * appends fields to the four messages: both sides announce the extension after their names, the
 * dialing side offers a connection after its digest, and the accepting side agrees after its own.
 */
public final class Resumption {
  private enum Phase {
    /** This node does not resume connections. */
    OFF,
    /** The peer has not announced the extension. */
    ONE_SIDED,
    SHARED
  }

  /** "Rsm1" in ASCII. */
  private static final int ANNOUNCEMENT = 0x52736d31;

  private static final int FIELDS_BYTES = 2 * Long.BYTES;

  private final Function<HandshakePeer, @Nullable Ledger> ledgers;
  private Phase phase;
  private long id;
  private @Nullable Ledger offered;
  private @Nullable Agreement agreement;

  /** The connection that goes on, and where. The dialing side has yet to check the positions. */
  public record Agreement(Ledger ledger, Ledger.Positions positions) {}

  private Resumption(Phase phase, Function<HandshakePeer, @Nullable Ledger> ledgers) {
    this.phase = phase;
    this.ledgers = ledgers;
  }

  /** Returns an instance that leaves all messages as Erlang defines them. */
  public static Resumption off() {
    return new Resumption(Phase.OFF, peer -> null);
  }

  /**
   * Returns an instance that offers the extension to the peer.
   *
   * @param ledgers returns the ledger of the connection that a peer may resume, or null
   */
  public static Resumption of(Function<HandshakePeer, @Nullable Ledger> ledgers) {
    return new Resumption(Phase.ONE_SIDED, ledgers);
  }

  /** Returns whether both sides know the extension. */
  public boolean isShared() {
    return phase == Phase.SHARED;
  }

  /** Returns the id that a new connection gets from this handshake. */
  public long id() {
    return id;
  }

  /** Returns null if the socket begins a new connection. */
  public @Nullable Agreement agreement() {
    return agreement;
  }

  /** Returns how many bytes may follow a digest. */
  int maxFieldsBytes() {
    return isShared() ? FIELDS_BYTES : 0;
  }

  ByteBuf announceInName(ByteBuf message) {
    return phase == Phase.OFF ? message : withLength(message.writeInt(ANNOUNCEMENT));
  }

  ByteBuf announceInChallenge(ByteBuf message) {
    return isShared() ? announceInName(message) : message;
  }

  /** Reads what follows the name of the peer. */
  void readAnnouncement(ByteBuf rest) {
    if (phase == Phase.ONE_SIDED
        && rest.readableBytes() >= Integer.BYTES
        && rest.readInt() == ANNOUNCEMENT) {
      phase = Phase.SHARED;
    }
  }

  void handleChallenges(int ofDialer, int ofAcceptor) {
    id = (long) ofDialer << Integer.SIZE | Integer.toUnsignedLong(ofAcceptor);
  }

  ByteBuf offer(HandshakePeer peer, ByteBuf reply) {
    Ledger ledger = isShared() ? ledgers.apply(peer) : null;
    offered = ledger;
    return ledger == null
        ? reply
        : withLength(reply.writeLong(ledger.id()).writeLong(ledger.received()));
  }

  /** Answers the offer of a peer that has proven the cookie. {@code offer} may be empty. */
  public ByteBuf answer(HandshakePeer peer, ByteBuf offer, ByteBuf ack) throws HandshakeException {
    Ledger ledger = hasFields(offer) ? ledgers.apply(peer) : null;
    if (ledger == null || offer.readLong() != ledger.id()) {
      return ack;
    }
    long receivedByPeer = offer.readLong();
    Ledger.Positions at = ledger.positionsFor(receivedByPeer);
    if (receivedByPeer < 0 || !ledger.canResumeAt(at)) {
      return ack;
    }
    agreement = new Agreement(ledger, at);
    return withLength(ack.writeLong(at.inbound()).writeLong(at.outbound()));
  }

  /** Reads the answer of a peer that has proven the cookie. It may be empty. */
  public void readAnswer(ByteBuf answer) throws HandshakeException {
    if (!hasFields(answer)) {
      return;
    }
    if (offered == null) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR, "the peer resumes a connection that was not offered");
    }
    agreement = new Agreement(offered, new Ledger.Positions(answer.readLong(), answer.readLong()));
  }

  private static boolean hasFields(ByteBuf rest) throws HandshakeException {
    if (rest.isReadable() && rest.readableBytes() != FIELDS_BYTES) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          "0 or " + FIELDS_BYTES + " bytes follow a digest, got " + rest.readableBytes());
    }
    return rest.isReadable();
  }

  private static ByteBuf withLength(ByteBuf message) {
    return message.setShort(0, message.readableBytes() - HandshakeMessages.LENGTH_BYTES);
  }
}
