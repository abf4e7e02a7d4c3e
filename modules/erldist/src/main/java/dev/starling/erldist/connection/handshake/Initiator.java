package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Cookie;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The dialing side of a handshake. */
public final class Initiator extends Handshake {
  private enum State {
    STATUS,
    CHALLENGE,
    ACK
  }

  /** Checks a challenge before it is answered. */
  public interface Check {
    void accept(HandshakeMessages.Challenge message) throws HandshakeException;

    /** Checks a peer that has another name than the wanted one, before that is believed. */
    default void verifyOther(String name) throws HandshakeException {}
  }

  private final HandshakePeer self;
  private final @Nullable String node;
  private final Cookie cookie;
  private final int challenge;
  private final Check check;
  private final BooleanSupplier stillWanted;

  private State state = State.STATUS;
  private boolean peerHasConnection;
  private @Nullable String answeredAs;
  private @Nullable HandshakePeer peer;

  /**
   * @param node the name that the peer must have; null for any
   * @param challenge random, and new for each handshake
   * @param check decides whether to answer a peer that has the right name
   * @param stillWanted called if the peer reports an existing connection; returns whether the new
   *     connection should replace it
   */
  public Initiator(
      HandshakePeer self,
      @Nullable String node,
      Cookie cookie,
      int challenge,
      Check check,
      BooleanSupplier stillWanted) {
    this.self = self;
    this.node = node;
    this.cookie = cookie;
    this.challenge = challenge;
    this.check = check;
    this.stillWanted = stillWanted;
  }

  @Override
  List<HandshakeEffect> start() {
    return List.of(
        new HandshakeEffect.Send(resumption().announceInName(HandshakeMessages.name(self))));
  }

  @Override
  int maxMessageBytes() {
    return switch (state) {
      case STATUS -> HandshakeMessages.MAX_STATUS_MESSAGE;
      case CHALLENGE -> HandshakeMessages.MAX_NAME_MESSAGE;
      case ACK -> HandshakeMessages.ACK_MESSAGE + resumption().maxFieldsBytes();
    };
  }

  @Override
  String expectedMessage() {
    return switch (state) {
      case STATUS -> "the status";
      case CHALLENGE -> "the challenge";
      case ACK -> "the acknowledgement";
    };
  }

  @Override
  ConnectFailure failureWhenClosed() {
    return state == State.ACK ? ConnectFailure.COOKIE_REJECTED : ConnectFailure.CLOSED;
  }

  @Override
  void handle(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException {
    switch (state) {
      case STATUS -> status(HandshakeMessages.readStatus(message), effects);
      case CHALLENGE -> {
        HandshakeMessages.Challenge read = HandshakeMessages.readChallenge(message);
        resumption().readAnnouncement(message);
        challenge(read, effects);
      }
      case ACK -> ack(message, effects);
    }
  }

  private void status(String status, List<HandshakeEffect> effects) throws HandshakeException {
    switch (status) {
      case "ok", "ok_simultaneous" -> state = State.CHALLENGE;
      case "nok" ->
          throw new HandshakeException(
              ConnectFailure.ALREADY_CONNECTED, "the peer's own dial takes precedence");
      case "alive" -> answerAlive(effects);
      case HandshakeMessages.NOT_ALLOWED ->
          throw new HandshakeException(
              ConnectFailure.NOT_ALLOWED,
              "the peer does not allow the connection; its log has the reason");
      default ->
          throw new HandshakeException(
              ConnectFailure.PROTOCOL_ERROR,
              status.startsWith("named:")
                  ? "the peer assigned a name, but none was asked for"
                  : "unknown status \"" + HandshakeMessages.printable(status) + "\"");
    }
  }

  private void answerAlive(List<HandshakeEffect> effects) throws HandshakeException {
    peerHasConnection = true;
    boolean wanted = stillWanted.getAsBoolean();
    effects.add(new HandshakeEffect.Send(HandshakeMessages.status(Boolean.toString(wanted))));
    if (!wanted) {
      throw new HandshakeException(
          ConnectFailure.LOCAL, "the connection is not wanted any more on this side");
    }
    state = State.CHALLENGE;
  }

  /** Returns whether the peer has reported a connection to this node. */
  public boolean peerHasConnection() {
    return peerHasConnection;
  }

  /** Returns whether the challenge of that node was answered. */
  public boolean hasAnswered(String other) {
    return peer != null && peer.node().equals(other);
  }

  /** Returns the name of the node that answered if it is not the dialed one, otherwise null. */
  public @Nullable String answeredAs() {
    return answeredAs;
  }

  private void challenge(HandshakeMessages.Challenge message, List<HandshakeEffect> effects)
      throws HandshakeException {
    String name = message.peer().node();
    if (node == null ? !NodeName.isValid(name) || name.equals(self.node()) : !name.equals(node)) {
      check.verifyOther(name);
      answeredAs = message.peer().node();
      throw new HandshakeException(
          ConnectFailure.WRONG_NODE,
          "the node that answered is " + HandshakeMessages.printable(message.peer().node()));
    }
    check.accept(message);
    checkFlags(message.peer());
    peer = message.peer();
    state = State.ACK;
    resumption().handleChallenges(challenge, message.challenge());
    ByteBuf reply = HandshakeMessages.reply(challenge, cookie.digest(message.challenge()));
    effects.add(new HandshakeEffect.Send(resumption().offer(message.peer(), reply)));
  }

  private void ack(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException {
    ByteBuf digest =
        HandshakeMessages.readAck(standardPart(message, HandshakeMessages.ACK_MESSAGE));
    if (!cookie.verifies(digest, challenge) || peer == null) {
      throw new HandshakeException(
          ConnectFailure.COOKIE_REJECTED,
          "the peer's acknowledgement was made with another cookie" + SAME_COOKIE);
    }
    resumption().readAnswer(message);
    establish(effects, peer);
  }
}
