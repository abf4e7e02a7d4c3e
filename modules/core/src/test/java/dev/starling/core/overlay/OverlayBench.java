package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.store.DeltaLog;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.StateJournal.Image;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Several overlays connected in memory, on one virtual clock. Like a scheduler, it asks for
 * messages while a wire has room.
 */
public final class OverlayBench {

  public static final int WIRE_MESSAGES = 4;

  private static final long STEP_NANOS = 1_000_000;

  public final Map<String, TacticalOverlay> overlays = new LinkedHashMap<>();
  public final Map<String, List<SwarmEvent.OverlayChanged>> events = new HashMap<>();

  /** All sent messages, in order. */
  public final List<Message> sent = new ArrayList<>();

  /** A majority needs all of these. Without any, there is none. */
  final Set<String> voters = new TreeSet<>();

  /** Writes that nodes have set aside, as "node: id". */
  final Set<String> superseded = new TreeSet<>();

  private final Map<String, Deque<Message>> wires = new LinkedHashMap<>();
  private final Set<String> awake = new LinkedHashSet<>();
  private final Set<String> unreadable = new HashSet<>();
  private final TreeSet<String> links = new TreeSet<>();
  private final Map<String, Long> wallOffsets = new HashMap<>();
  private final Map<String, Long> monotonicOffsets = new HashMap<>();
  private final Map<String, Long> incarnations = new HashMap<>();
  private final Map<String, Long> nextIncarnations = new HashMap<>();
  private final Set<String> stopped = new HashSet<>();
  private final Random random;
  private OverlayConfig config;
  private long nanos = -5_000_000_000L;

  public OverlayBench(long seed, int maxRecords) {
    random = new Random(seed);
    config = OverlayConfig.DEFAULT.withRecords(maxRecords, OverlayConfig.DEFAULT.maxRecordBytes());
  }

  /** Sets the intervals of nodes that are started from now on. */
  public void setRetention(Duration retention, Duration antiEntropy) {
    config =
        config.withIntervals(config.syncInterval(), antiEntropy).withReplicaRetention(retention);
  }

  /** Sets the memory of nodes that are started from now on. */
  void setMemory(long limitBytes) {
    config = config.withMemory(OverlayMemory.of(limitBytes));
  }

  /** Suspends or resumes a node. Messages to a suspended node wait. */
  public void setStopped(String node, boolean isStopped) {
    if (isStopped) {
      stopped.add(node);
    } else {
      stopped.remove(node);
    }
  }

  /** Sets the incarnation with which a node starts next time. */
  public void setIncarnation(String node, long incarnation) {
    nextIncarnations.put(node, incarnation);
  }

  /** Removes a node from the lists of members, as if it had left. */
  public void forget(String node) {
    overlays.remove(node);
    incarnations.remove(node);
  }

  /** A node that was forgotten, and kept running, returns. */
  public void comeBack(String node, TacticalOverlay overlay, long incarnation) {
    overlays.put(node, overlay);
    incarnations.put(node, incarnation);
  }

  void setWallOffset(String node, Duration offset) {
    wallOffsets.put(node, offset.toMillis());
  }

  /** Sets how much longer a node's machine has been running than those of the others. */
  void setUpFor(String node, Duration longer) {
    monotonicOffsets.put(node, longer.toNanos());
  }

  public Now now(String node) {
    return new Now(
        nanos + monotonicOffsets.getOrDefault(node, 0L),
        1_800_000_000_000L + nanos / 1_000_000 + wallOffsets.getOrDefault(node, 0L));
  }

  /** Starts a node without stored state. */
  public TacticalOverlay start(String node) {
    return start(node, CausalStore.empty());
  }

  /** Starts a node with its stored state. */
  public TacticalOverlay start(String node, CausalStore<OverlayKey, Value.Dictionary> kept) {
    events.put(node, new ArrayList<>());
    Long given = nextIncarnations.remove(node);
    incarnations.put(node, given == null ? Long.valueOf(1_000 + random.nextInt(1 << 30)) : given);
    Surroundings surroundings =
        new Surroundings() {
          @Override
          public void send(String to, Message message) {
            transmit(node, to, message);
          }

          @Override
          public void wake(String to, boolean bulk) {
            awake.add(node + ">" + to);
          }

          @Override
          public long silentNanos(String other) {
            return stopped.contains(other) ? Long.MAX_VALUE : 0;
          }

          @Override
          public boolean supports(String other, Feature feature) {
            return true;
          }

          @Override
          public boolean isMajority(Now now, boolean withSelf, Predicate<String> has) {
            return !voters.isEmpty()
                && voters.stream().allMatch(it -> it.equals(node) ? withSelf : has.test(it));
          }

          @Override
          public boolean counts(String member) {
            return voters.isEmpty() || voters.contains(member);
          }

          @Override
          public void emit(SwarmEvent event) {
            events.get(node).add((SwarmEvent.OverlayChanged) event);
          }

          @Override
          public boolean areMembersComplete(Now now) {
            return overlays.keySet().stream()
                .allMatch(other -> other.equals(node) || links.contains(link(node, other)));
          }

          @Override
          public OptionalLong incarnationOf(String other) {
            return links.contains(link(node, other))
                ? OptionalLong.of(incarnations.get(other))
                : OptionalLong.empty();
          }

          @Override
          public void higherIncarnationSeen(Now now, long incarnation) {
            // Random, as on real nodes: an earlier process may have taken the next one.
            long raised = incarnation + 1 + random.nextInt(1_000_000);
            incarnations.put(node, raised);
            overlays.get(node).handleIncarnationChanged(now, Replica.of(node, raised));
          }
        };
    TacticalOverlay overlay =
        surroundings.overlay(
            config,
            Replica.of(node, incarnations.get(node)),
            kept,
            durability(node),
            new Random(random.nextLong()));
    overlays.put(node, overlay);
    return overlay;
  }

  private void transmit(String from, String to, Message message) {
    if (links.contains(link(from, to))) {
      sent.add(message);
      wires.computeIfAbsent(from + ">" + to, w -> new ArrayDeque<>()).add(message);
    }
  }

  /** Fills the wires whose senders have something for them. */
  public void poll() {
    for (String wire : List.copyOf(awake)) {
      String from = wire.substring(0, wire.indexOf('>'));
      String to = wire.substring(wire.indexOf('>') + 1);
      while (awake.contains(wire)
          && !stopped.contains(from)
          && (!wires.containsKey(wire) || wires.get(wire).size() < WIRE_MESSAGES)) {
        TacticalOverlay overlay = overlays.get(from);
        Message message =
            overlay == null ? null : overlay.poll(now(from), to, DeltaLog.MAX_BATCH_BYTES);
        if (message == null) {
          awake.remove(wire);
        } else {
          transmit(from, to, message);
        }
      }
    }
  }

  /** A journal that stores everything immediately. */
  private Durability durability(String node) {
    Durability[] made = new Durability[1];
    made[0] =
        new Durability(
            new StateJournal() {
              @Override
              public void add(long number, Entry entry) {
                if (entry instanceof Superseded aside) {
                  aside.writes().forEach(write -> superseded.add(node + ": " + write.key().id()));
                }
                made[0].handleStored(now(node), number);
              }

              @Override
              public void replace(long number, Image image) {
                made[0].handleStored(now(node), number);
              }
            },
            () -> StateJournal.Image.EMPTY,
            false);
    return made[0];
  }

  private static String link(String a, String b) {
    return a.compareTo(b) < 0 ? a + "-" + b : b + "-" + a;
  }

  public void connect(String a, String b) {
    if (links.add(link(a, b))) {
      overlays.get(a).handleConnected(now(a), b);
      overlays.get(b).handleConnected(now(b), a);
    }
  }

  public void disconnect(String a, String b) {
    if (links.remove(link(a, b))) {
      wires.remove(a + ">" + b);
      wires.remove(b + ">" + a);
      overlays.get(a).handleDisconnected(now(a), b);
      overlays.get(b).handleDisconnected(now(b), a);
    }
  }

  public void connectAll() {
    for (String a : overlays.keySet()) {
      for (String b : overlays.keySet()) {
        if (a.compareTo(b) < 0) {
          connect(a, b);
        }
      }
    }
  }

  /** Starts and connects nodes, lets them compare their stores, and clears {@link #sent}. */
  public void startConnected(String... nodes) {
    for (String node : nodes) {
      start(node);
    }
    connectAll();
    advance(Duration.ofSeconds(3));
    sent.clear();
  }

  public <M extends Message> List<M> sent(Class<M> type) {
    return sent.stream().filter(type::isInstance).map(type::cast).toList();
  }

  public long countSent(Class<? extends Message> type) {
    return sent.stream().filter(type::isInstance).count();
  }

  public void put(String node, String id, String text) {
    overlays.get(node).put(now(node), OverlayKind.ENTITY, id, value(text));
    poll();
  }

  public boolean remove(String node, String id) {
    boolean removed = overlays.get(node).remove(now(node), OverlayKind.ENTITY, id);
    poll();
    return removed;
  }

  public static Value.Dictionary value(String text) {
    return Value.map(Map.of("text", Value.of(text)));
  }

  /** Returns the text that a node has for an id, or null. */
  public String text(String node, String id) {
    Value.Dictionary value = overlays.get(node).snapshot().entity(id);
    return value == null ? null : value.text("text");
  }

  /** Advances the time, and delivers messages. */
  public void advance(Duration duration) {
    long end = nanos + duration.toNanos();
    while (nanos < end) {
      step(1 + random.nextInt(4));
    }
  }

  public void step(int rounds) {
    for (int i = 0; i < rounds; i++) {
      for (String wire : List.copyOf(wires.keySet())) {
        Deque<Message> waiting = wires.get(wire);
        int at = wire.indexOf('>');
        String from = wire.substring(0, at);
        String to = wire.substring(at + 1);
        if (waiting != null
            && !waiting.isEmpty()
            && overlays.containsKey(to)
            && !stopped.contains(to)
            && random.nextInt(4) != 0) {
          Message message = waiting.remove();
          if (unreadable.contains(wire)) {
            overlays.get(to).handleLost(now(to), from);
          } else {
            overlays.get(to).handleMessage(now(to), from, (OverlayMessage) message);
            overlays.get(to).settle(now(to));
          }
          poll();
        }
      }
    }
    nanos += STEP_NANOS;
    for (Map.Entry<String, TacticalOverlay> entry : overlays.entrySet()) {
      Now now = now(entry.getKey());
      if (!stopped.contains(entry.getKey()) && entry.getValue().untilNextNanos(now) <= 0) {
        entry.getValue().advance(now);
      }
    }
    poll();
  }

  /** Sets whether {@code to} cannot decode the messages of {@code from}. */
  public void setUnreadable(String from, String to, boolean isUnreadable) {
    if (isUnreadable) {
      unreadable.add(from + ">" + to);
    } else {
      unreadable.remove(from + ">" + to);
    }
  }

  public boolean isConverged() {
    TacticalOverlay first = overlays.values().iterator().next();
    return overlays.values().stream()
        .allMatch(o -> o.snapshot().store().equals(first.snapshot().store()));
  }

  /** Returns whether all nodes have the same state within the given time. */
  public boolean converges(Duration atMost) {
    long end = nanos + atMost.toNanos();
    while (!isConverged() && nanos < end) {
      step(1 + random.nextInt(4));
    }
    return isConverged();
  }
}
