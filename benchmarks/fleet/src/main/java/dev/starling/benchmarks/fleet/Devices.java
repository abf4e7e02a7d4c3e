package dev.starling.benchmarks.fleet;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Keeps the stand-ins connected, and lets them ping and move, all on one thread. */
final class Devices<D extends Device> implements AutoCloseable {
  static final Duration PING_INTERVAL = Duration.ofSeconds(20);

  private static final Duration PATIENCE = Duration.ofMinutes(20);
  private static final long TICK_MILLIS = 2;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<D> all = new ArrayList<>();
  private final List<InetSocketAddress> servers;
  private final Random random = new Random(1);
  private final List<Runnable> heldDials = new ArrayList<>();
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

  void add(D device) {
    loop.execute(
        () -> {
          all.add(device);
          dial(device, all.size());
        });
  }

  /** After the end of a connection, a device takes the next server, as behind a load balancer. */
  private void dial(D device, int attempt) {
    if (isHolding) {
      heldDials.add(() -> dial(device, attempt));
      return;
    }
    var unused =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    device.attach(channel.pipeline());
                  }
                })
            .connect(servers.get(attempt % servers.size()))
            .channel()
            .closeFuture()
            .addListener(closed -> dialLater(device, attempt + 1));
  }

  private void dialLater(D device, int attempt) {
    closedConnections++;
    if (!loop.isShuttingDown()) {
      var unused =
          loop.schedule(
              () -> dial(device, attempt), random.nextInt(500, 3_000), TimeUnit.MILLISECONDS);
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

  /** Lets devices that lose their connection wait for {@link #moveAndDialAtOnce}. */
  void holdDials() {
    loop.execute(() -> isHolding = true);
  }

  boolean areAllHeld() {
    return ask(() -> heldDials.size() == all.size());
  }

  void moveAndDialAtOnce() {
    loop.execute(
        () -> {
          isHolding = false;
          all.forEach(Device::move);
          heldDials.forEach(Runnable::run);
          heldDials.clear();
        });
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
            ask(
                () -> {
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
