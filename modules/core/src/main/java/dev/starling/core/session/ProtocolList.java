package dev.starling.core.session;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.Timed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Passes each call to all protocols of a node, and each message to the one that reads it. */
public final class ProtocolList implements Protocol {
  /** Handles the messages of one protocol. */
  @FunctionalInterface
  public interface Reader<M extends Message> {
    /** A connected node has sent a message, and has the right for it. */
    void handleMessage(Now now, String from, M message);
  }

  private record Route<M extends Message>(Class<M> type, Reader<M> reader) {
    void deliver(Now now, String from, Message message) {
      reader.handleMessage(now, from, type.cast(message));
    }
  }

  private final List<Timed> timed = new ArrayList<>();
  private final List<PeerListener> protocols = new ArrayList<>();
  private final List<Protocol> settling = new ArrayList<>();
  private final List<HealthListener> listeners = new ArrayList<>();
  private final List<Route<?>> routes = new ArrayList<>();
  private final Map<Class<?>, Route<?>> byRecord = new HashMap<>();

  /** Adds a part of the node. It is told what its interfaces declare. */
  public ProtocolList add(Object part) {
    if (part instanceof Timed timer) {
      timed.add(timer);
    } else if (!(part instanceof HealthListener)) {
      throw new IllegalArgumentException("nothing to tell a " + part.getClass().getSimpleName());
    }
    if (part instanceof HealthListener listener) {
      listeners.add(listener);
    }
    if (part instanceof PeerListener listener) {
      protocols.add(listener);
    }
    if (part instanceof Protocol protocol) {
      settling.add(protocol);
    }
    return this;
  }

  /** Adds a protocol that reads the messages of one type. */
  public <M extends Message> ProtocolList add(
      PeerListener protocol, Class<M> type, Reader<M> reader) {
    routes.add(new Route<>(type, reader));
    return add(protocol);
  }

  /**
   * Checks that each type of message has a reader. The sessions read their own.
   *
   * @throws IllegalStateException if one has none
   */
  public void requireAllReaders() {
    for (Class<?> type : Message.class.getPermittedSubclasses()) {
      if (type != SessionMessage.class
          && routes.stream().noneMatch(route -> route.type() == type)) {
        throw new IllegalStateException("no protocol reads " + type.getSimpleName());
      }
    }
  }

  void handleMessage(Now now, String from, Message message) {
    Route<?> route = byRecord.get(message.getClass());
    if (route == null) {
      route = findRoute(message);
    }
    if (route != null) {
      route.deliver(now, from, message);
    }
  }

  private @Nullable Route<?> findRoute(Message message) {
    for (Route<?> route : routes) {
      if (route.type().isInstance(message)) {
        byRecord.put(message.getClass(), route);
        return route;
      }
    }
    return null;
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    for (PeerListener each : protocols) {
      each.handleConnected(now, peer);
    }
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    for (PeerListener each : protocols) {
      each.handleGreeted(now, greeting);
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    for (PeerListener each : protocols) {
      each.handleDisconnected(now, node);
    }
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    for (PeerListener each : protocols) {
      each.handleMemberChanged(now, event);
    }
  }

  @Override
  public void handleRightsChanged() {
    for (PeerListener each : protocols) {
      each.handleRightsChanged();
    }
  }

  @Override
  public void handleJoined(String node) {
    protocols.forEach(each -> each.handleJoined(node));
  }

  @Override
  public void handleBeamNode(Now now, ConnectedPeer peer) {
    protocols.forEach(each -> each.handleBeamNode(now, peer));
  }

  @Override
  public void handleIncompatible(String node, String reason) {
    protocols.forEach(each -> each.handleIncompatible(node, reason));
  }

  @Override
  public void handleRefused(String from, Message message) {
    protocols.forEach(each -> each.handleRefused(from, message));
  }

  @Override
  public void handleLost(Now now, String from) {
    protocols.forEach(each -> each.handleLost(now, from));
  }

  @Override
  public void handleFarewell(Now now, String node) {
    protocols.forEach(each -> each.handleFarewell(now, node));
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    protocols.forEach(each -> each.handleEnded(now, node, ending));
  }

  @Override
  public void handlePinging(String node, PeerKind kind, long sequence) {
    listeners.forEach(each -> each.handlePinging(node, kind, sequence));
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    listeners.forEach(each -> each.handleAnswered(now, node, kind, sequence));
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    listeners.forEach(each -> each.handleContact(now, node, contact));
  }

  @Override
  public void handleReachabilityChanged(Now now, String node) {
    listeners.forEach(each -> each.handleReachabilityChanged(now, node));
  }

  @Override
  public void handleGivenUp(Now now, String node) {
    listeners.forEach(each -> each.handleGivenUp(now, node));
  }

  @Override
  public void handleNotReached(Now now, String node, DialFailure failure, long dialedNanos) {
    listeners.forEach(each -> each.handleNotReached(now, node, failure, dialedNanos));
  }

  @Override
  public void handleForgotten(String node) {
    listeners.forEach(each -> each.handleForgotten(node));
  }

  @Override
  public void handlePace(String node, @Nullable Pace pace) {
    listeners.forEach(each -> each.handlePace(node, pace));
  }

  @Override
  public void settle(Now now) {
    for (Protocol each : settling) {
      each.settle(now);
    }
  }

  @Override
  public void handleLeave(Now now) {
    for (int i = protocols.size() - 1; i >= 0; i--) {
      protocols.get(i).handleLeave(now);
    }
  }

  @Override
  public void handleExit(Now now) {
    protocols.forEach(each -> each.handleExit(now));
  }

  @Override
  public void advance(Now now) {
    for (Timed each : timed) {
      each.advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    for (Timed each : timed) {
      until = Math.min(until, each.untilNextNanos(now));
    }
    return until;
  }
}
