package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.epmd.EpmdException.Kind;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.PatientTimeout;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Client for EPMDs on this host and others. Thread-safe. Each call opens a socket, and completes on
 * the event loop before the timeout, exceptionally with an {@link EpmdException}.
 */
public final class EpmdClient {
  private final EventLoop loop;
  private final Duration timeout;

  /**
   * @param timeout for one call, from connecting to the end of the response
   */
  public EpmdClient(EventLoop loop, Duration timeout) {
    this.loop = loop;
    this.timeout = timeout;
  }

  /** Returns a client that waits {@code factor} times as long. */
  EpmdClient withLongerTimeout(int factor) {
    return new EpmdClient(loop, timeout.multipliedBy(factor));
  }

  /** Registers {@code entry} until either side closes the returned registration. */
  public CompletionStage<EpmdRegistration> register(InetSocketAddress epmd, NodeEntry entry) {
    CompletableFuture<EpmdRegistration> result = new CompletableFuture<>();
    EpmdCall<EpmdAnswers.Alive> call =
        new EpmdCall<>(
            epmd,
            new EpmdRequest.Register(entry),
            (soFar, ended) -> EpmdAnswers.decodeAlive(soFar));
    start(
        call,
        (answered, failure) -> {
          if (answered == null) {
            result.completeExceptionally(failure);
          } else if (answered.answer().creation().isEmpty()) {
            Channels.close(answered.channel());
            result.completeExceptionally(refused(epmd, entry));
          } else {
            result.complete(new EpmdRegistration(answered.channel()));
          }
        });
    return result;
  }

  /** Looks up one name. The result is empty if the name is not registered. */
  public CompletionStage<Optional<NodeEntry>> lookup(InetSocketAddress epmd, String name) {
    EpmdCall<EpmdAnswers.Port> call =
        new EpmdCall<>(
            epmd,
            new EpmdRequest.Lookup(name),
            (soFar, ended) -> EpmdAnswers.decodePort(soFar, name));
    return ask(call, EpmdAnswers.Port::entry);
  }

  /** Lists all registered names. */
  public CompletionStage<List<RegisteredName>> names(InetSocketAddress epmd) {
    EpmdCall<List<RegisteredName>> call =
        new EpmdCall<>(epmd, new EpmdRequest.Names(), EpmdAnswers::decodeNames);
    return ask(call, Function.identity());
  }

  private <A, T> CompletionStage<T> ask(EpmdCall<A> call, Function<A, T> content) {
    CompletableFuture<T> result = new CompletableFuture<>();
    start(
        call,
        (answered, failure) -> {
          if (answered == null) {
            result.completeExceptionally(failure);
          } else {
            Channels.close(answered.channel());
            result.complete(content.apply(answered.answer()));
          }
        });
    return result;
  }

  /** Sends the request on the event loop, where {@code done} runs as well. */
  private <T> void start(
      EpmdCall<T> call, BiConsumer<EpmdCall.@Nullable Answered<T>, Throwable> done) {
    if (!loop.inEventLoop()) {
      loop.execute(() -> start(call, done));
      return;
    }
    ChannelFuture connected =
        SocketTransport.client(loop)
            .option(ChannelOption.TCP_NODELAY, true)
            // The timer below covers both connecting and waiting for the response.
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
            .handler(call)
            .connect(call.epmd());
    Channel channel = connected.channel();
    Future<?> timer =
        PatientTimeout.start(
            loop,
            timeout,
            () -> {
              call.fail(Kind.TIMEOUT, "no answer within " + timeout.toMillis() + " ms");
              Channels.close(channel);
            });
    connected.addListener(attempt -> {
      if (!attempt.isSuccess()) {
        Throwable cause = attempt.cause();
        Kind kind = cause instanceof ConnectException ? Kind.REFUSED : Kind.UNREACHABLE;
        call.fail(kind, Causes.describe(cause));
      }
    });
    call.result()
        .whenComplete((answered, failure) -> {
          timer.cancel(false);
          done.accept(answered, failure);
        });
  }

  private static EpmdException refused(InetSocketAddress epmd, NodeEntry entry) {
    return new EpmdException(
        Kind.NAME_REFUSED,
        "EPMD at "
            + Addresses.text(epmd)
            + " does not register \""
            + entry.name()
            + "\": another node on this host has the name, or its table is full");
  }
}
