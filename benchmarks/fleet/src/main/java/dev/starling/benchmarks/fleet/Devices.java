package dev.starling.benchmarks.fleet;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the stand-ins connected, and lets them ping and move, all on one thread. */
final class Devices<D extends Device> implements AutoCloseable {
  static final Duration PING_INTERVAL = Duration.ofSeconds(20);

  private static final Duration PATIENCE = Duration.ofMinutes(20);
  private static final int TIMEOUT_MILLIS = 7_000;
  private static final long TICK_MILLIS = 2;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<D> all = new ArrayList<>();
  private final List<InetSocketAddress> servers;
  private final Random random = new Random(1);
  private final List<Dialer> dialers = new ArrayList<>();
  private final List<Dialer> held = new ArrayList<>();
  private boolean isHolding;
  private long lastTickNanos = System.nanoTime();
  private double pings;
  private double moves;
  private double movesPerNano;
  private long closedConnections;

  Devices(List<InetSocketAddress> servers) {
    this.servers = servers;
    var unused = loop.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Adds a device, which has an address of its own. {@code tls} is null for plain TCP. */
  void add(D device, @Nullable SslContext tls) {
    loop.execute(() -> {
      all.add(device);
      new Dialer(device, tls, all.size()).dial();
    });
  }

  /** Dials for one device, with the timeout and the pauses of a leaf. */
  private final class Dialer {
    private final D device;
    private final @Nullable SslContext tls;
    private final InetSocketAddress source;
    private int attempt;
    private int failures;
    private @Nullable Future<?> pause;

    Dialer(D device, @Nullable SslContext tls, int number) {
      this.device = device;
      this.tls = tls;
      this.source = new InetSocketAddress("127.1." + number / 256 + "." + number % 256, 0);
      this.attempt = number;
      dialers.add(this);
    }

    /** After the end of a connection, a device takes the next server, as behind a balancer. */
    InetSocketAddress server() {
      return servers.get(attempt % servers.size());
    }

    void dial() {
      pause = null;
      if (isHolding) {
        held.add(this);
        return;
      }
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
              .handler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      if (tls != null) {
                        channel.pipeline().addLast(handler(tls, channel));
                      }
                      device.attach(channel.pipeline());
                    }
                  })
              .connect(server(), source)
              .channel();
      channel.closeFuture().addListener(closed -> dialLater());
    }

    private SslHandler handler(SslContext context, Channel channel) {
      SslHandler handler = context.newHandler(channel.alloc());
      handler.setHandshakeTimeoutMillis(TIMEOUT_MILLIS);
      return handler;
    }

    private void dialLater() {
      closedConnections++;
      attempt++;
      failures = device.isConfirmed() ? 0 : failures;
      long millis = Math.min(500L << Math.min(failures++, 8), 10_000);
      if (isHolding) {
        held.add(this);
      } else if (!loop.isShuttingDown()) {
        pause =
            loop.schedule(this::dial, random.nextLong(millis / 2, millis), TimeUnit.MILLISECONDS);
      }
    }

    void endPause() {
      if (pause != null && pause.cancel(false)) {
        dial();
      }
    }
  }

  private void tick() {
    long nanos = System.nanoTime();
    double work = (double) all.size() * Math.min(nanos - lastTickNanos, 1_000_000_000);
    lastTickNanos = nanos;
    pings = takeTurns(pings, work / (double) PING_INTERVAL.toNanos(), Device::ping);
    moves = takeTurns(moves, work * movesPerNano, Device::move);
  }

  private double takeTurns(double done, double more, Consumer<Device> action) {
    for (long turn = (long) done; turn < (long) (done + more); turn++) {
      action.accept(all.get((int) (turn % all.size())));
    }
    return done + more;
  }

  /** Sets the time between two positions of a device; zero for none. */
  void moveEvery(Duration period) {
    loop.execute(() -> movesPerNano = period.isZero() ? 0 : 1 / (double) period.toNanos());
  }

  /** Ends all connections, and lets no device dial until it is told to. */
  void holdDialsAfter(Runnable killServers) throws InterruptedException {
    loop.execute(() -> {
      isHolding = true;
      dialers.forEach(Dialer::endPause);
    });
    killServers.run();
    await("the end of all connections", () -> ask(() -> held.size() == all.size()));
  }

  void moveAndDialAtOnce() {
    loop.execute(() -> {
      all.forEach(Device::move);
      release(dialer -> true);
    });
  }

  /** Lets the devices of each server dial at once, as soon as it listens. */
  void dialWhenListening() throws InterruptedException {
    List<InetSocketAddress> silent = new ArrayList<>(servers);
    await(
        "the ports of the servers",
        () -> {
          List<InetSocketAddress> open = silent.stream().filter(Devices::listens).toList();
          if (silent.removeAll(open)) {
            loop.execute(() -> release(dialer -> open.contains(dialer.server())));
          }
          return silent.isEmpty();
        });
  }

  private void release(Predicate<Dialer> isDue) {
    isHolding = false;
    List<Dialer> due = held.stream().filter(isDue).toList();
    held.removeIf(isDue);
    for (Dialer dialer : due) {
      dialer.failures = 0;
      dialer.dial();
    }
  }

  static boolean listens(InetSocketAddress server) {
    try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  long closedConnections() {
    return ask(() -> closedConnections);
  }

  long sum(ToLongFunction<D> figure) {
    return ask(() -> all.stream().mapToLong(figure).sum());
  }

  private <T> T ask(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, loop).join();
  }

  /** Waits until each device has met a condition, though not all at the same moment. */
  void awaitEach(String what, Predicate<D> condition) throws InterruptedException {
    List<D> left = ask(() -> new ArrayList<>(all));
    await(
        what,
        () ->
            ask(() -> {
              left.removeIf(condition);
              return left.isEmpty();
            }));
  }

  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    for (long start = System.nanoTime(); !condition.getAsBoolean(); Thread.sleep(100)) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("waited in vain for " + what);
      }
    }
  }

  @Override
  public void close() {
    var unused = loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
