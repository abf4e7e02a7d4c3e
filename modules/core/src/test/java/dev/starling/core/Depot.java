package dev.starling.core;

import com.sun.management.ThreadMXBean;
import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Rights;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.register.LeafCertificate;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Real bases and light stand-ins for restricted leaves, in virtual time. It measures what each step
 * of a base allocates, together with the snapshots that its event loop would publish.
 */
final class Depot {
  private static final long MILLI_NANOS = 1_000_000;
  private static final long ENTRY_BYTES = 400;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Rights RIGHTS =
      Rights.parse("*@depot all\ntruck*@fleet restricted subscribe:news\nunlisted refuse\n");
  private static final LeafPace PACE =
      new LeafPace(
          Duration.ofSeconds(20),
          Duration.ofSeconds(60),
          Duration.ofSeconds(90),
          Duration.ofSeconds(10));
  private static final List<String> FEATURES =
      List.of(
          "comms",
          "topics",
          "labels",
          "relabel",
          "leaves",
          "grants",
          "restricted",
          "pace",
          "topology",
          "problems");

  private record Event(long nanos, long number, Runnable action) {}

  final List<Vehicle> vehicles = new ArrayList<>();
  final Map<String, Base> bases = new TreeMap<>();
  long largestStepBytes;
  long labelsBetweenBases;

  /** The register of the bases that start from now on, and what each of them is shown. */
  @Nullable String register;

  final Map<String, LeafCertificate> certificates = new HashMap<>();
  final Set<LeafCertificate> revoked = new HashSet<>();

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::number));

  /** What the current step has caused. The growth of the queue of events must not count. */
  private final List<Event> caused = new ArrayList<>(1 << 16);

  private long nanos;
  private long numbers;
  private long processes;

  Now now() {
    return new Now(nanos, 1_800_000_000_000L + nanos / MILLI_NANOS);
  }

  private void after(long delayNanos, Runnable action) {
    caused.add(new Event(nanos + delayNanos, ++numbers, action));
  }

  void run(double seconds) {
    long endNanos = nanos + (long) (seconds * 1e9);
    for (int steps = 0; steps < 5_000_000; steps++) {
      events.addAll(caused);
      caused.clear();
      if (events.isEmpty() || events.element().nanos > endNanos) {
        nanos = endNanos;
        return;
      }
      Event next = events.remove();
      nanos = next.nanos;
      next.action.run();
    }
    throw new AssertionError("a base does not come to rest");
  }

  /** Starts a base, and connects it to the others. */
  Base start(String name) {
    return start(name, RIGHTS);
  }

  Base start(String name, Rights rights) {
    Base base = new Base(name + "@depot", rights);
    base.step((core, now) -> core.topology().handleDiscoveryStarted(now));
    base.tag("started");
    for (Base other : bases.values()) {
      base.meet(other);
      other.meet(base);
    }
    bases.put(base.name, base);
    return base;
  }

  Vehicle addVehicle(Base base) {
    Vehicle vehicle = new Vehicle("truck" + vehicles.size() + "@fleet", base);
    vehicles.add(vehicle);
    vehicle.call(base);
    return vehicle;
  }

  final class Base implements Transport, LeafCertificate.Source {
    final String name;
    final long creation = ++processes;
    final SwarmCore core;
    private final Map<String, Consumer<Message>> receivers = new HashMap<>();
    private long wakeNanos = Long.MAX_VALUE;
    private long publishedNanos;
    private boolean isDead;

    private Base(String name, Rights rights) {
      this.name = name;
      CoreConfig config =
          new CoreConfig(
              name,
              creation,
              "test",
              HealthConfig.DEFAULT,
              OverlayConfig.DEFAULT,
              CommsConfig.DEFAULT,
              TopologyConfig.DEFAULT,
              ViewConfig.OFF,
              rights,
              "",
              false,
              register);
      core =
          new SwarmCore(
              config,
              now().epochMillis() * 1_000,
              StateJournal.Image.EMPTY,
              null,
              new Random(creation),
              this,
              event -> {});
      if (register != null) {
        Objects.requireNonNull(core.register()).useCertificates(this);
      }
    }

    @Override
    public @Nullable LeafCertificate shownBy(String node) {
      return certificates.get(node);
    }

    @Override
    public boolean isRevoked(String node, LeafCertificate certificate) {
      return revoked.contains(certificate);
    }

    void step(BiConsumer<SwarmCore, Now> input) {
      if (isDead) {
        return;
      }
      boolean wasEmpty = core.overlay().staged().size() == 0;
      long before = THREADS.getCurrentThreadAllocatedBytes();
      core.handle(now(), input);
      core.prepareSnapshots(now());
      if (nanos - publishedNanos >= 100 * MILLI_NANOS) {
        publishedNanos = nanos;
        core.rosters().leaves();
        core.monitor().members().snapshot(now());
        core.comms().links();
        core.links().traffic(now());
        core.topology().snapshot(now());
      }
      long untilNanos = Math.max(0, Math.min(core.untilNextNanos(now()), 1_000 * MILLI_NANOS));
      long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
      // An empty node merges the whole store of its partner in one step, whatever is in it.
      if (!wasEmpty || core.overlay().staged().size() < vehicles.size() || register == null) {
        largestStepBytes = Math.max(largestStepBytes, bytes);
      }
      if (nanos + untilNanos < wakeNanos) {
        wakeNanos = nanos + untilNanos;
        after(untilNanos, this::wake);
      }
    }

    private void wake() {
      if (nanos == wakeNanos) {
        wakeNanos = Long.MAX_VALUE;
        step(SwarmCore::advance);
      }
    }

    void tag(String value) {
      step((any, now) ->
          core.labels()
              .announce(now, core.labels().snapshot().own().with(LabelKind.TAG, "state", value)));
    }

    @Nullable NodeStatus statusOf(Vehicle vehicle) {
      NodeHealth member = core.monitor().members().health(now(), vehicle.name);
      return member == null ? null : member.status();
    }

    void kill() {
      isDead = true;
      bases.remove(name);
      bases.values().forEach(other -> other.lose(name));
    }

    private void meet(Base other) {
      accept(
          other.name,
          other.creation,
          message -> {
            labelsBetweenBases +=
                message instanceof LabelMessage.Records all ? all.records().size() : 0;
            other.receive(name, message);
          });
    }

    private void accept(String node, long process, Consumer<Message> receiver) {
      receivers.put(node, receiver);
      step((any, now) ->
          core.sessions().handleConnected(now, new ConnectedPeer(node, process, true, true, 0)));
    }

    private void receive(String from, Message message) {
      step((any, now) -> core.sessions().handleMessage(now, from, message));
    }

    void lose(String node) {
      receivers.remove(node);
      step((any, now) -> core.sessions().handleDisconnected(now, node));
    }

    @Override
    public void dial(String node) {
      after(
          MILLI_NANOS,
          () ->
              step((any, now) ->
                  core.connector().handleDialFailed(now, node, DialFailure.NAME_GONE, "gone")));
    }

    @Override
    public void redial(String node, long quietNanos) {
      after(
          MILLI_NANOS,
          () -> step((any, now) -> core.connector().redials().handleRedialed(now, node, false)));
    }

    @Override
    public void disconnect(String node) {
      receivers.remove(node);
    }

    @Override
    public void pingBeam(String node, long sequence) {}

    @Override
    public LinkWriter writer(String node, LinkWriter.Format format) {
      return new LinkWriter() {
        private long bytes;

        @Override
        public boolean write(Message message, int maxBytes) {
          // Without a size, the window of the link would let all shared data leave in one step.
          if (message instanceof OverlayMessage.Changes changes) {
            bytes += ENTRY_BYTES * changes.delta().entries().size();
          } else if (message instanceof OverlayMessage.News news) {
            bytes += ENTRY_BYTES * news.range().writes().size();
          } else if (message instanceof OverlayMessage.Range range) {
            bytes += ENTRY_BYTES * range.writes().size();
          }
          Consumer<Message> receiver = receivers.get(node);
          if (receiver != null) {
            after(MILLI_NANOS, () -> receiver.accept(message));
          }
          return true;
        }

        @Override
        public long writtenBytes() {
          return bytes;
        }
      };
    }
  }

  /** It answers pings, and notes what it is told. It confirms no message. */
  final class Vehicle {
    final String name;
    final Map<String, RosterEntry.State> roster = new HashMap<>();
    final Map<String, Map<String, String>> tags = new HashMap<>();
    Base base;
    long creation = ++processes;
    long answerMillis = 50;
    boolean isSilent;
    @Nullable Commander commander;

    int publications;

    private Vehicle(String name, Base base) {
      this.name = name;
      this.base = base;
    }

    void call(Base next) {
      base = next;
      roster.clear();
      base.accept(name, creation, this::receive);
      LabelRecord labels = LabelRecord.empty(name, creation).with(LabelKind.TOPIC, "news", "");
      send(
          new SessionMessage.Hello(
              creation, OptionalLong.empty(), "test", FEATURES, "", labels, PACE));
      send(new LabelMessage.Follow(LongList.EMPTY));
    }

    void restart() {
      base.lose(name);
      creation = ++processes;
      call(base);
    }

    void send(Message message) {
      base.receive(name, message);
    }

    private void receive(Message message) {
      if (message instanceof SessionMessage.Ping ping && !isSilent) {
        Base asker = base;
        after(
            answerMillis * MILLI_NANOS,
            () -> asker.receive(name, new SessionMessage.Pong(ping.sequence())));
      } else if (message instanceof RosterMessage.Changes changes) {
        changes.entries().forEach(entry -> roster.put(entry.node(), entry.state()));
      } else if (message instanceof LabelMessage.Records all) {
        all.records().forEach(record -> tags.put(record.node(), record.of(LabelKind.TAG)));
      } else if (message instanceof TopologyMessage.State state) {
        commander = state.commander();
      } else if (message instanceof CommsMessage.Relayed relayed) {
        receive(relayed.payload());
      } else if (message instanceof CommsMessage.Topical topical
          && topical.payload() instanceof CommsMessage.Ordinary) {
        publications++;
      }
    }
  }
}
