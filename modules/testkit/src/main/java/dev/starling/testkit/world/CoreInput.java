package dev.starling.testkit.world;

import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.DialFailure;
import org.jspecify.annotations.Nullable;

/**
 * Describes an input of the core for the observers that check the reaction to it.
 *
 * @param about the node that the input came from or refers to; null if none
 * @param detail distinguishes inputs of the same kind in the trace
 */
public record CoreInput(
    Kind kind,
    @Nullable String about,
    long detail,
    @Nullable Message message,
    @Nullable DialFailure failure) {
  public enum Kind {
    TIMER,
    SIGHTED,
    CONNECTED,
    DISCONNECTED,
    DIAL_FAILED,
    BEAM_PING,
    BEAM_ANSWER,
    MESSAGE,
    WRITE,
    SEND,
    HANDLED,
    PROMOTE,
    CALL,
    KEPT,
    NOT_KEPT,
    HANDOVER,
    LEAVE
  }

  public static final CoreInput TIMER = new CoreInput(Kind.TIMER, null, 0, null, null);
  public static final CoreInput HANDOVER = new CoreInput(Kind.HANDOVER, null, 0, null, null);
  public static final CoreInput LEAVE = new CoreInput(Kind.LEAVE, null, 0, null, null);

  public static CoreInput of(Kind kind, String about) {
    return new CoreInput(kind, about, about.hashCode(), null, null);
  }

  public static CoreInput dialFailed(String about, DialFailure failure) {
    return new CoreInput(Kind.DIAL_FAILED, about, failure.name().hashCode(), null, failure);
  }

  public static CoreInput beamAnswer(String about, long sequence) {
    return new CoreInput(Kind.BEAM_ANSWER, about, sequence, null, null);
  }

  /** Returns the input for a received message; {@code hash} is the hash of its bytes. */
  public static CoreInput message(String from, Message message, int hash) {
    return new CoreInput(Kind.MESSAGE, from, hash, message, null);
  }

  /** Returns whether the input is the answer of that node to a ping. */
  public boolean isAnswerOf(String node) {
    return node.equals(about)
        && (kind == Kind.BEAM_ANSWER || message instanceof SessionMessage.Pong);
  }

  /** Returns whether another node reports in it that the node answered an indirect ping. */
  public boolean isReportAbout(String node) {
    return message instanceof SessionMessage.Probed probed && probed.target().equals(node);
  }
}
