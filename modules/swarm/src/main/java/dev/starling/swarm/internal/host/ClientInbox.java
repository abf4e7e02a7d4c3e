package dev.starling.swarm.internal.host;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Received messages that wait for a program outside this process. A critical one counts as handled
 * when it is deleted. Thread-safe.
 */
public interface ClientInbox {
  /** Implemented by the {@code Comms} of a node. */
  interface Source {
    /** Returns the inbox, which takes all messages in place of handlers until the node ends. */
    ClientInbox openInbox();

    /** Counts messages as handled, until it is closed, because a BEAM process gets their events. */
    Subscription confirmForSubscriber();
  }

  /**
   * A waiting message.
   *
   * @param id unique among all runs of all nodes
   * @param wasRead whether an earlier {@link #read} has returned it
   * @param remaining what is left of its lifetime; null unless it is from an outbox
   */
  record Entry(String id, MessageReceived message, boolean wasRead, @Nullable Duration remaining) {}

  /**
   * A client that will act on messages asks for them. BEAM subscribers confirm none from now on,
   * with a data directory also after a restart. It may wait for the disk.
   */
  void noteClient();

  /**
   * Returns the next messages, critical ones first, for a client that will act on them. The list
   * ends early at about 4 MiB.
   */
  List<Entry> read(int limit);

  /** Same as {@link #read}, for a client that only looks. */
  List<Entry> peek(int limit);

  /** Completes when a message waits. A caller that stops waiting must cancel it. */
  CompletableFuture<Void> filled();

  /** Removes a message as handled. Returns false if none has this id. */
  boolean delete(String id);
}
