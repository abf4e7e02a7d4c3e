package dev.starling.swarm.internal.messaging;

import dev.starling.swarm.SwarmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Pending calls of {@code connect}. Used only on the event loop. */
final class ConnectRequests {
  static final int MAX_WAITING = 1_024;

  private final Map<String, List<CompletableFuture<Void>>> waiting = new HashMap<>();
  private int size;

  /** Adds a call. Fails it and returns false if too many calls are pending. */
  boolean add(String node, CompletableFuture<Void> call) {
    if (size >= MAX_WAITING) {
      call.completeExceptionally(
          new SwarmException(
              "connect: " + MAX_WAITING + " calls are already pending; try again later"));
      return false;
    }
    size++;
    waiting.computeIfAbsent(node, n -> new ArrayList<>()).add(call);
    return true;
  }

  void connected(String node) {
    take(node).forEach(call -> call.complete(null));
  }

  void failed(String node, String detail) {
    take(node).forEach(call -> call.completeExceptionally(new SwarmException(detail)));
  }

  private List<CompletableFuture<Void>> take(String node) {
    List<CompletableFuture<Void>> calls = waiting.remove(node);
    if (calls == null) {
      return List.of();
    }
    size -= calls.size();
    return calls;
  }
}
