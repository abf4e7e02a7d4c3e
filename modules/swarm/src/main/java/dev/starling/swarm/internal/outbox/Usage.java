package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.outbox.Letter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How much of the outbox the pending messages take, in all and for each receiver. */
final class Usage {
  /** A receiver may have this multiple of the free space, so that some is left for the others. */
  private static final int SHARE = 9;

  private record Amount(long messages, long bytes) {
    static final Amount NONE = new Amount(0, 0);

    Amount plus(Letter letter, int sign) {
      return new Amount(messages + sign, bytes + (long) sign * letter.bytes());
    }
  }

  private final OutboxLimits limits;
  private final Map<String, Amount> byReceiver = new HashMap<>();
  private Amount total = Amount.NONE;

  Usage(OutboxLimits limits) {
    this.limits = limits;
  }

  /** Counts a message with the sign 1, and takes that back with -1. */
  void count(Letter letter, int sign) {
    total = total.plus(letter, sign);
    byReceiver.put(letter.to(), of(letter.to()).plus(letter, sign));
    byReceiver.remove(letter.to(), Amount.NONE);
  }

  private Amount of(String receiver) {
    return byReceiver.getOrDefault(receiver, Amount.NONE);
  }

  /** Returns why a message does not fit; null if it does. */
  @Nullable OutboxException refusal(Letter letter) {
    Amount own = of(letter.to());
    Amount all = total.plus(letter, 1);
    if (own.messages() <= SHARE * (limits.maxMessages() - all.messages())
        && own.bytes() <= SHARE * (limits.maxBytes() - all.bytes())) {
      return null;
    }
    return new OutboxException(
        OutboxException.Reason.FULL,
        ("the outbox is full for " + letter.to() + ", for which " + own.messages() + " wait: ")
            + ("it holds " + total.messages() + " of " + limits.maxMessages() + " messages and ")
            + (total.bytes() + " of " + limits.maxBytes() + " bytes; wait, or cancel some"));
  }

  long bytes() {
    return total.bytes();
  }

  long percent() {
    return Math.max(
        100 * total.messages() / limits.maxMessages(), 100 * total.bytes() / limits.maxBytes());
  }
}
