package dev.starling.core.comms;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Several {@link CommsManager}s connected by queues, on a virtual clock. */
final class Pair {
  long nanos = 1_000_000_000;

  private final Map<String, Node> nodes = new HashMap<>();

  record Sent(String to, Message message) {}

  /** One manager and its recorded effects. */
  final class Node extends FakeMembers implements NoMonitoring, ProtocolEffects {
    final String name;
    final long incarnation;
    final CommsManager comms;
    final Queue<Sent> sent = new ArrayDeque<>();
    final List<SwarmEvent.MessageReceived> received = new ArrayList<>();
    final List<Route> routes = new ArrayList<>();
    final Set<String> restricted = new HashSet<>();
    final Set<String> silent = new HashSet<>();
    final UnlimitedLinks links = new UnlimitedLinks(Pair.this::now, this::send);

    Node(String name, long incarnation, CommsConfig config) {
      this.name = name;
      this.incarnation = incarnation;
      FakePeers peers =
          new FakePeers() {
            @Override
            public @Nullable Grants grantsOf(String node) {
              return restricted.contains(node) ? Grants.UNKNOWN : null;
            }
          };
      this.comms =
          new CommsManager(
              name, incarnation, config, links, peers, this, this, new Problems(), this);
    }

    /** Receives a message from another node. */
    void receives(String from, CommsMessage message) {
      comms.handleMessage(now(), from, message);
    }

    void connected(String other, long otherIncarnation) {
      comms.handleConnected(now(), other, PeerKind.STARLING, otherIncarnation, otherIncarnation);
      comms.handleSample(now(), other, 1_000_000, 0);
    }

    @Override
    public void send(String node, Message message) {
      sent.add(new Sent(node, message));
    }

    @Override
    public boolean hasAnsweredRecently(Now now, String node) {
      return !silent.contains(node);
    }

    @Override
    public void reachableVia(Now now, Route route) {
      routes.add(route);
    }

    @Override
    public void emit(SwarmEvent event) {
      if (event instanceof SwarmEvent.MessageReceived message) {
        received.add(message);
      }
    }
  }

  Now now() {
    return new Now(nanos, 0);
  }

  Node node(String name, long incarnation, CommsConfig config) {
    Node node = new Node(name, incarnation, config);
    nodes.put(name, node);
    return node;
  }

  void connect(Node a, Node b) {
    a.connected(b.name, b.incarnation);
    b.connected(a.name, a.incarnation);
  }

  /** Delivers all sent messages, and those that are sent in response. */
  void deliver() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Node node : List.copyOf(nodes.values())) {
        for (Sent next = node.sent.poll(); next != null; next = node.sent.poll()) {
          Node to = nodes.get(next.to());
          if (to != null && next.message() instanceof CommsMessage message) {
            to.receives(node.name, message);
            moved = true;
          }
        }
      }
    }
  }

  void advance(long millis) {
    nanos += millis * 1_000_000;
    nodes.values().forEach(node -> node.comms.advance(now()));
  }
}
