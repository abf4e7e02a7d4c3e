package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistFlags;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The accepting side of a handshake. */
public final class Acceptor extends Handshake {
  private enum State {
    NAME,
    ALIVE_ANSWER,
    REPLY
  }

  /**
   * Decides whether to accept a peer that has sent its name, but has not yet proven that it knows
   * the cookie.
   */
  public interface Policy {
    /**
     * Returns the status to send.
     *
     * @throws HandshakeException to refuse the peer; the message says why
     */
    HandshakeStatus answer(HandshakePeer peer) throws HandshakeException;
  }

  /** Creations below are reserved. */
  private static final int MIN_CREATION = 4;

  private final HandshakePeer self;
  private final List<Cookie> cookies;
  private final int challenge;
  private final Policy policy;

  private State state = State.NAME;
  private @Nullable HandshakePeer peer;

  /**
   * @param cookies the valid cookies; the peer may have any of them
   * @param challenge random, and new for each handshake
   */
  public Acceptor(HandshakePeer self, List<Cookie> cookies, int challenge, Policy policy) {
    this.self = self;
    this.cookies = cookies;
    this.challenge = challenge;
    this.policy = policy;
  }

  @Override
  int maxMessageBytes() {
    return switch (state) {
      case NAME -> HandshakeMessages.MAX_NAME_MESSAGE;
      case ALIVE_ANSWER -> HandshakeMessages.MAX_STATUS_MESSAGE;
      case REPLY -> HandshakeMessages.REPLY_MESSAGE + resumption().maxFieldsBytes();
    };
  }

  @Override
  String expectedMessage() {
    return switch (state) {
      case NAME -> "the name";
      case ALIVE_ANSWER -> "the answer to \"alive\"";
      case REPLY -> "the challenge reply";
    };
  }

  @Override
  ConnectFailure failureWhenClosed() {
    return ConnectFailure.CLOSED;
  }

  @Override
  void handle(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException {
    switch (state) {
      case NAME -> name(message, effects);
      case ALIVE_ANSWER -> aliveAnswer(HandshakeMessages.readStatus(message), effects);
      case REPLY -> reply(message, effects);
    }
  }

  @Override
  void refuse(List<HandshakeEffect> effects, HandshakeException e) {
    if (state == State.NAME && e.failure() == ConnectFailure.NOT_ALLOWED) {
      sendStatus(effects, HandshakeMessages.NOT_ALLOWED);
    }
    super.refuse(effects, e);
  }

  private void name(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException {
    HandshakePeer sent = HandshakeMessages.readName(message);
    resumption().readAnnouncement(message);
    boolean needsName = (sent.flags() & DistFlags.NAME_ME) != 0;
    HandshakePeer named = needsName ? assignName(sent) : sent;
    checkFlags(named);
    peer = named;
    HandshakeStatus status = policy.answer(named);
    if (needsName) {
      effects.add(new HandshakeEffect.Send(HandshakeMessages.named(named)));
      // The peer keeps its new name only if the challenge has the flag, too.
      sendChallenge(effects, DistFlags.NAME_ME);
      return;
    }
    switch (status) {
      case OK, OK_SIMULTANEOUS -> {
        sendStatus(effects, status.text());
        sendChallenge(effects, 0);
      }
      case ALIVE -> {
        sendStatus(effects, status.text());
        state = State.ALIVE_ANSWER;
      }
      case NOK -> {
        sendStatus(effects, status.text());
        throw new HandshakeException(
            ConnectFailure.ALREADY_CONNECTED, "this side's own dial takes precedence");
      }
    }
  }

  /**
   * Names a node that was started with {@code -sname undefined} and has sent only its host. The
   * random challenge makes the name unique.
   */
  private HandshakePeer assignName(HandshakePeer sent) throws HandshakeException {
    String name = Integer.toUnsignedString(challenge, Character.MAX_RADIX) + "@" + sent.node();
    if (!NodeName.isValid(name)) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          "the peer asks for a name on \""
              + HandshakeMessages.printable(sent.node())
              + "\", which is no host");
    }
    long creation = Integer.toUnsignedLong(challenge | MIN_CREATION);
    return new HandshakePeer(name, sent.flags() & ~DistFlags.NAME_ME, creation);
  }

  private void aliveAnswer(String status, List<HandshakeEffect> effects) throws HandshakeException {
    switch (status) {
      case "true" -> sendChallenge(effects, 0);
      case "false" ->
          throw new HandshakeException(
              ConnectFailure.ALREADY_CONNECTED, "the peer keeps the existing connection");
      default ->
          throw new HandshakeException(
              ConnectFailure.PROTOCOL_ERROR,
              "the answer to \"alive\" is true or false, got \""
                  + HandshakeMessages.printable(status)
                  + "\"");
    }
  }

  private static void sendStatus(List<HandshakeEffect> effects, String status) {
    effects.add(new HandshakeEffect.Send(HandshakeMessages.status(status)));
  }

  private void sendChallenge(List<HandshakeEffect> effects, long extraFlags) {
    state = State.REPLY;
    HandshakePeer sender =
        new HandshakePeer(self.node(), self.flags() | extraFlags, self.creation());
    ByteBuf message = HandshakeMessages.challenge(sender, challenge);
    effects.add(new HandshakeEffect.Send(resumption().announceInChallenge(message)));
  }

  private void reply(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException {
    HandshakeMessages.Reply reply =
        HandshakeMessages.readReply(standardPart(message, HandshakeMessages.REPLY_MESSAGE));
    Cookie theirs = null;
    for (Cookie cookie : cookies) {
      theirs = cookie.verifies(reply.digest(), challenge) ? cookie : theirs;
    }
    if (theirs == null || peer == null) {
      throw new HandshakeException(
          ConnectFailure.COOKIE_REJECTED,
          "the peer's digest was made with another cookie" + SAME_COOKIE);
    }
    resumption().handleChallenges(reply.challenge(), challenge);
    ByteBuf ack = HandshakeMessages.ack(theirs.digest(reply.challenge()));
    effects.add(new HandshakeEffect.Send(resumption().answer(peer, message, ack)));
    establish(effects, peer);
  }
}
