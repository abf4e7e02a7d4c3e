package dev.starling.swarm;

import dev.starling.core.api.Value;
import dev.starling.swarm.internal.text.ReadableText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads a {@code Phoenix.Presence} through one Elixir node; see {@link Beam#presence}. Each key,
 * such as a user, has one map of metadata for each of its processes.
 */
public interface Presence {
  /**
   * Returns the metadata of all who are present in a topic, by key. Fails with a {@link
   * SwarmException} if the node does not answer within five seconds.
   */
  CompletionStage<Map<String, List<Value>>> list(String topic);

  /**
   * Calls {@code handler} with all who are present in a topic, and then with each change. A slow
   * handler receives several changes as one. While the node cannot be asked, nobody counts as
   * present; the cause is logged, and the node is asked again each second.
   */
  Subscription subscribe(String topic, Consumer<? super Change> handler);

  /**
   * A change of a topic. New metadata of a process is a leave and a join, as in Phoenix.
   *
   * @param present all who are present after the change
   */
  record Change(
      Map<String, List<Value>> joins,
      Map<String, List<Value>> leaves,
      Map<String, List<Value>> present) {
    @Override
    public String toString() {
      return "Change[joins=%s, leaves=%s, present=%s]"
          .formatted(ReadableText.of(joins), ReadableText.of(leaves), ReadableText.of(present));
    }
  }
}
