package dev.starling.core.comms;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.value.ValueMemory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Received messages, and messages of this node to itself. Tracks critical ones until they are
 * handled.
 */
final class Inbound {
  static final int MAX_SENDERS = SwarmSize.NODES;

  private final CommsConfig config;
  private final Consumer<SwarmEvent> events;

  /** By sender. Those that were used last come last. */
  private final Map<String, CriticalReceiver> receivers = new LinkedHashMap<>(16, 0.75f, true);

  /** Critical messages that are not handled yet, by the number of their event. */
  private final Map<Long, Open> open = new HashMap<>();

  private long received;
  private long openBytes;
  private int openToSelf;
  private long openBytesToSelf;

  /**
   * A critical message that is not handled yet.
   *
   * @param last the callback if this node sent the message to itself; otherwise null
   */
  private record Open(
      SwarmEvent.MessageReceived event,
      long session,
      long receiver,
      long number,
      long bytes,
      @Nullable Completion last) {
    String from() {
      return event.from();
    }
  }

  Inbound(CommsConfig config, Consumer<SwarmEvent> events) {
    this.config = config;
    this.events = events;
  }

  SendOutcome sendToSelf(
      Now now, String from, Value body, long bytes, Priority priority, Completion last) {
    if (priority != Priority.CRITICAL) {
      last.complete(SendOutcome.SENT);
      handle(now, from, null, priority, body);
    } else if (openToSelf >= config.maxQueued()
        || openBytesToSelf + bytes > config.maxQueuedBytes()) {
      SendOutcome full = SendOutcome.rejected(Reason.QUEUE_FULL);
      last.complete(full);
      return full;
    } else {
      openToSelf++;
      openBytesToSelf += bytes;
      emit(new Open(toEvent(now, from, null, priority, false, body, null), 0, 0, 0, bytes, last));
    }
    return SendOutcome.SENT;
  }

  /** A message that is not critical. */
  void handle(Now now, String from, @Nullable String via, @Nullable Priority priority, Value body) {
    events.accept(toEvent(now, from, via, priority, false, body, null));
  }

  /**
   * Returns the incarnation that sent the last critical message from a node; 0 if there was none.
   */
  long sessionOf(String node) {
    CriticalReceiver receiver = receivers.get(node);
    return receiver == null ? 0 : Math.max(receiver.session(), 0);
  }

  /** A process has ended, and its successor has the same incarnation. */
  void forget(String node) {
    receivers.remove(node);
  }

  /** Returns the acknowledgement to send, or null. */
  CommsMessage.@Nullable CriticalAck handleProbe(
      String from, CommsMessage.CriticalProbe probe, long incarnation) {
    CriticalReceiver receiver =
        receiver(from, probe.session(), probe.receiver(), probe.floor(), incarnation);
    if (receiver == null) {
      return null;
    }
    receiver.probed(probe.number());
    return ack(receiver);
  }

  /** Returns the acknowledgement to send now, or null. */
  CommsMessage.@Nullable CriticalAck handleCritical(
      Now now,
      String from,
      @Nullable String via,
      CommsMessage.Critical critical,
      long incarnation) {
    CriticalReceiver receiver =
        receiver(from, critical.session(), critical.receiver(), critical.floor(), incarnation);
    if (receiver == null) {
      return null;
    }
    boolean allTaken = true;
    long number = critical.number();
    for (Value body : critical.bodies()) {
      long bytes = ValueMemory.bytes(body);
      if (hasRoom(receiver, bytes) && receiver.take(number, bytes)) {
        openBytes += bytes;
        SwarmEvent.MessageReceived event =
            toEvent(now, from, via, Priority.CRITICAL, critical.again(), body, null);
        emit(new Open(event, critical.session(), critical.receiver(), number, bytes, null));
      } else {
        allTaken = false;
      }
      number++;
    }
    // The sender will retry what was not taken.
    return allTaken ? null : ack(receiver);
  }

  /**
   * Beyond the memory that all senders share, half as much is kept for those that hold little. None
   * gets more than half of what is free there, so any number of floods leave some.
   */
  private boolean hasRoom(CriticalReceiver sender, long bytes) {
    long freeBytes = config.maxUnhandledBytes() - openBytes;
    return openBytes == 0
        || bytes <= freeBytes
        || 8 * sender.heldBytes() + 2 * bytes <= freeBytes + config.maxUnhandledBytes() / 2;
  }

  /** Offers a sender half of the memory that the others leave. */
  private CommsMessage.CriticalAck ack(CriticalReceiver sender) {
    return sender.ack((config.maxUnhandledBytes() - openBytes + sender.openBytes()) / 2);
  }

  /** Returns null if the session has ended, or belongs to another incarnation of this node. */
  @Nullable CriticalReceiver receiver(
      String from, long session, long to, long floor, long incarnation) {
    if (to != incarnation) {
      return null;
    }
    CriticalReceiver receiver = receivers.get(from);
    if (receiver == null) {
      if (receivers.size() >= MAX_SENDERS) {
        Iterator<String> eldest = receivers.keySet().iterator();
        eldest.next();
        eldest.remove();
      }
      receiver = new CriticalReceiver();
      receivers.put(from, receiver);
    }
    return receiver.enter(session, to, floor) ? receiver : null;
  }

  /** Marks messages as handled. Returns the acknowledgement to send to each node. */
  Map<String, CommsMessage.CriticalAck> handled(List<Long> numbers, boolean failed) {
    SendOutcome outcome =
        failed ? SendOutcome.dropped(Reason.HANDLER_FAILED) : SendOutcome.DELIVERED;
    Map<String, CriticalReceiver> progressed = new LinkedHashMap<>();
    for (Long number : numbers) {
      Open message = release(number, outcome);
      if (message == null) {
        continue;
      }
      CriticalReceiver receiver = receivers.get(message.from());
      if (receiver != null
          && receiver.handled(
              message.session(), message.receiver(), message.number(), message.bytes(), failed)) {
        progressed.put(message.from(), receiver);
      }
    }
    Map<String, CommsMessage.CriticalAck> answers = new LinkedHashMap<>();
    progressed.forEach((from, receiver) -> answers.put(from, ack(receiver)));
    return answers;
  }

  /** Drops messages that no listener has handled. They are never acknowledged. */
  void unhandled(List<Long> numbers) {
    for (Long number : numbers) {
      Open message = release(number, SendOutcome.dropped(Reason.EXPIRED));
      if (message == null) {
        continue;
      }
      CriticalReceiver receiver = receivers.get(message.from());
      if (receiver != null) {
        receiver.giveUp(message.session(), message.receiver(), message.number(), message.bytes());
      }
    }
  }

  /**
   * Frees the space of a message, and returns it if it came from another node.
   *
   * @param outcome reported if this node sent the message to itself
   */
  private @Nullable Open release(Long number, SendOutcome outcome) {
    Open message = open.remove(number);
    if (message == null) {
      return null;
    }
    if (message.last() == null) {
      openBytes -= message.bytes();
      return message;
    }
    openToSelf--;
    openBytesToSelf -= message.bytes();
    message.last().complete(outcome);
    return null;
  }

  /** Drops all messages that this node has sent to itself. */
  void close() {
    open.values()
        .forEach(message -> {
          if (message.last() != null) {
            message.last().complete(SendOutcome.dropped(Reason.CLOSED));
          }
        });
    open.clear();
    openBytes = 0;
  }

  /** Returns the critical messages that are not handled yet, the oldest first. */
  List<SwarmEvent.MessageReceived> waiting() {
    return open.values().stream()
        .map(Open::event)
        .sorted(Comparator.comparingLong(SwarmEvent.MessageReceived::number))
        .toList();
  }

  private void emit(Open message) {
    open.put(message.event().number(), message);
    events.accept(message.event());
  }

  SwarmEvent.MessageReceived toEvent(
      Now now,
      String from,
      @Nullable String via,
      @Nullable Priority priority,
      boolean again,
      Value body,
      @Nullable String storedId) {
    return new SwarmEvent.MessageReceived(
        now.epochMillis(), ++received, from, priority, again, body, via, storedId);
  }
}
