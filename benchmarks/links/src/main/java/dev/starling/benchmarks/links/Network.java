package dev.starling.benchmarks.links;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Up to six hosts, each in a network namespace, with a shaped link between each two. */
final class Network implements AutoCloseable {
  enum Host {
    BASE(1),
    TRUCK(2),
    RELAY(3),
    DRONE(4),
    BOAT(5),
    ROVER(6);

    private final int number;

    Host(int number) {
      this.number = number;
    }

    String address() {
      return "10.0.0." + number;
    }

    String node() {
      return Main.word(this) + "@" + address();
    }
  }

  private static final int LAST_BYTE_OF_DESTINATION = 19;
  private static final AtomicInteger DEVICES = new AtomicInteger();

  /** So many samples begin at different places of a recording. */
  private static final int PARTS = 5;

  /** Timers for the same moment may run in any order, so each delivers the oldest packet. */
  private record Lane(Pipe pipe, Queue<byte[]> underWay) {}

  private record Namespace(Process holder, Tun device) {}

  final Lateness lateness = new Lateness();
  private final Map<Host, Namespace> namespaces = new ConcurrentHashMap<>();
  private final Map<Host, Map<Host, Lane>> lanes = new ConcurrentHashMap<>();
  private final Profile profile;
  private final int sample;
  private final List<Process> processes = new ArrayList<>();
  private final ScheduledThreadPoolExecutor deliveries =
      new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean shaped = true;

  /** Networks with the same number of a sample have the same jitter, or part of a recording. */
  Network(Profile profile, int sample) {
    this.profile = profile;
    this.sample = sample;
    rewind();
  }

  /** Empties the buffers, and lets jitter and recordings begin anew. */
  void rewind() {
    Recording recording = profile.recording();
    long skippedNanos = recording == null ? 0 : recording.up().lengthNanos() * (sample - 1) / PARTS;
    long originNanos = System.nanoTime() - skippedNanos;
    SplittableRandom random = new SplittableRandom(sample);
    for (Host from : Host.values()) {
      Map<Host, Lane> outgoing = new EnumMap<>(Host.class);
      for (Host to : Host.values()) {
        Pipe pipe = new Pipe(profile, from == Host.BASE, random.split(), originNanos);
        outgoing.put(to, new Lane(pipe, new ConcurrentLinkedQueue<>()));
      }
      lanes.put(from, outgoing);
    }
  }

  /** Until the next {@link #rewind}, all packets share one rate and one buffer. */
  void shareOneChannel() {
    Pipe channel = pipe(Host.BASE, Host.TRUCK);
    for (Host from : Host.values()) {
      Map<Host, Lane> outgoing = new EnumMap<>(Host.class);
      for (Host to : Host.values()) {
        outgoing.put(to, new Lane(channel, new ConcurrentLinkedQueue<>()));
      }
      lanes.put(from, outgoing);
    }
  }

  /** Starts a process on a host. It has the normal priority, and ends with this network. */
  Process start(Host host, File log, List<String> command)
      throws IOException, InterruptedException {
    if (!namespaces.containsKey(host)) {
      create(host);
    }
    long holder = Objects.requireNonNull(namespaces.get(host)).holder().pid();
    List<String> inside = new ArrayList<>(List.of("nsenter", "--net", "--target", "" + holder));
    // Linux shares the processor among sessions, so a busy node does not hold up the others.
    inside.addAll(List.of("chrt", "--other", "0", "setsid"));
    inside.addAll(command);
    Process process =
        new ProcessBuilder(inside).redirectError(ProcessBuilder.Redirect.appendTo(log)).start();
    processes.add(process);
    return process;
  }

  private void create(Host host) throws IOException, InterruptedException {
    Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
    processes.add(holder);
    if (holder.getInputStream().read() < 0) {
      throw new IOException("cannot create a network namespace");
    }
    String name = "link" + DEVICES.incrementAndGet();
    Tun device = new Tun(name);
    String script =
        """
        ip link set $0 netns $1
        nsenter --net --target $1 ip -batch - <<END
        link set lo up
        link set $0 txqueuelen 10000 up
        address add $2/32 dev $0
        route add 10.0.0.0/29 dev $0 congctl cubic
        END
        """;
    ProcessBuilder setUp =
        new ProcessBuilder("sh", "-ec", script, name, "" + holder.pid(), host.address());
    if (setUp.inheritIO().start().waitFor() != 0) {
      throw new IOException("cannot set up the device " + name);
    }
    namespaces.put(host, new Namespace(holder, device));
    new Thread(() -> device.readAll(packet -> carry(host, packet)), name).start();
  }

  private void carry(Host from, byte[] packet) {
    if (packet[0] >> 4 != 4) {
      return; // IPv6, in which the kernel looks for routers.
    }
    for (Host to : Host.values()) {
      Namespace target = namespaces.get(to);
      if (target == null || packet[LAST_BYTE_OF_DESTINATION] != to.number) {
        continue;
      }
      if (shaped) {
        Lane lane = lane(from, to);
        lane.pipe()
            .arrivalNanos(System.nanoTime(), packet.length)
            .ifPresent(dueNanos -> deliver(target.device(), lane, packet, dueNanos));
      } else {
        target.device().write(packet);
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A delivery throws nothing.
  private void deliver(Tun device, Lane lane, byte[] packet, long dueNanos) {
    lane.underWay().add(packet);
    Runnable delivery =
        () -> {
          lateness.add(System.nanoTime() - dueNanos);
          device.write(lane.underWay().remove());
        };
    deliveries.schedule(delivery, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private Pipe pipe(Host from, Host to) {
    return lane(from, to).pipe();
  }

  private Lane lane(Host from, Host to) {
    return Objects.requireNonNull(Objects.requireNonNull(lanes.get(from)).get(to));
  }

  /** Without shaping, packets arrive at once and are not counted. */
  void setShaped(boolean shaped) {
    this.shaped = shaped;
  }

  /** Cuts or restores both directions between the base and the truck. */
  void setCut(boolean cut) {
    pipe(Host.BASE, Host.TRUCK).setCut(cut);
    pipe(Host.TRUCK, Host.BASE).setCut(cut);
  }

  /**
   * Returns the bytes so far in both directions between the base and the truck, or on the channel.
   */
  long bytes() {
    return Stream.of(pipe(Host.BASE, Host.TRUCK), pipe(Host.TRUCK, Host.BASE))
        .distinct()
        .mapToLong(Pipe::bytes)
        .sum();
  }

  @Override
  public void close() {
    deliveries.shutdownNow();
    processes.forEach(Process::destroyForcibly);
  }
}
