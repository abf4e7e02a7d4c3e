package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The request of an operator for another number of voters, until this node sees its effect. */
final class Resizing {
  private final int wanted;
  private final Consumer<@Nullable String> outcome;
  private final long endNanos;
  private @Nullable Commander asked;

  /**
   * Starts the wait.
   *
   * @param outcome receives null, or why the request has failed
   */
  Resizing(int wanted, long endNanos, Consumer<@Nullable String> outcome) {
    this.wanted = wanted;
    this.endNanos = endNanos;
    this.outcome = outcome;
  }

  void fail(String why) {
    outcome.accept(why);
  }

  /**
   * Asks each commander once.
   *
   * @param commander the one that this node can reach; null if there is none
   * @return whether the request has ended
   */
  boolean advance(
      Now now,
      @Nullable VoterSet voters,
      @Nullable Commander commander,
      BiConsumer<String, VoteMessage> send) {
    if (voters != null && voters.wanted() == wanted) {
      outcome.accept(null);
      return true;
    }
    if (now.nanos() - endNanos >= 0) {
      fail("no commander has confirmed the number in time; it may still take effect");
      return true;
    }
    if (commander != null && !commander.equals(asked)) {
      asked = commander;
      send.accept(commander.node(), new VoteMessage.Resize(wanted));
    }
    return false;
  }
}
