package dev.starling.discovery.dns;

import dev.starling.erldist.internal.Causes;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverChannelStrategy;
import io.netty.resolver.dns.DnsNameResolverTimeoutException;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Queries name servers over UDP, and over TCP if a response is truncated. Uses a new source port
 * for each query, and no cache of the JVM or the system.
 */
final class DnsLookup implements AutoCloseable {
  /** Avoids IP fragmentation on almost all networks; recommended by DNS Flag Day 2020. */
  private static final int MAX_UDP_BYTES = 1_232;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("starling-dns-io", true), NioIoHandler.newFactory());

  private final long defaultTimeoutMillis;

  /** Asks for the records of one type that a name has. */
  record Question(String name, DnsRecordType type) {}

  /** The result of a question. */
  sealed interface Outcome {
    /** The server responded, possibly without records. */
    record Answered(DnsAnswer answer) implements Outcome {}

    /**
     * There is no usable response.
     *
     * @param detail one line with the question and the cause
     */
    record Failed(String detail, Reason reason) implements Outcome {}
  }

  /** Why a question has failed. */
  enum Reason {
    /** NXDOMAIN. Other servers would say the same. */
    NO_SUCH_NAME,
    /** Another error response, such as SERVFAIL or REFUSED. */
    ERROR,
    NO_RESPONSE
  }

  /**
   * @param timeout of one question to one server, UDP and TCP together, unless the system sets one
   */
  DnsLookup(Duration timeout) {
    defaultTimeoutMillis = timeout.toMillis();
  }

  /** For one server: a resolver of Netty confuses servers at different loopback addresses. */
  private DnsNameResolver resolverFor(InetSocketAddress server, long timeoutMillis) {
    return new DnsNameResolverBuilder(loop.next())
        .datagramChannelType(NioDatagramChannel.class)
        .socketChannelType(NioSocketChannel.class)
        .datagramChannelStrategy(DnsNameResolverChannelStrategy.ChannelPerResolution)
        .maxPayloadSize(MAX_UDP_BYTES)
        .queryTimeoutMillis(timeoutMillis)
        // Without these three, Netty uses the system's settings.
        .nameServerProvider(new SingletonDnsServerAddressStreamProvider(server))
        .searchDomains(List.of())
        .ndots(1)
        .build();
  }

  /**
   * Asks the servers in turn, and again for the questions to which the last one has not responded.
   *
   * @param servers a server that does not respond is moved to the end, for further calls
   */
  Map<Question, Outcome> query(
      List<InetSocketAddress> servers, ResolvConf.Asking asking, List<Question> questions)
      throws InterruptedException {
    Map<Question, Outcome> outcomes = new LinkedHashMap<>();
    List<Question> open = questions;
    for (int attempt = 0; attempt < asking.attempts(); attempt++) {
      outcomes.putAll(askInTurn(servers, asking, open));
      open =
          open.stream()
              .filter(question ->
                  outcomes.get(question) instanceof Outcome.Failed failed
                      && failed.reason == Reason.NO_RESPONSE)
              .toList();
    }
    return outcomes;
  }

  /** Sends all questions to the first server, and those without a final result to the next ones. */
  private Map<Question, Outcome> askInTurn(
      List<InetSocketAddress> servers, ResolvConf.Asking asking, List<Question> questions)
      throws InterruptedException {
    long timeoutMillis =
        asking.timeoutSeconds() == 0 ? defaultTimeoutMillis : 1_000L * asking.timeoutSeconds();
    Map<Question, Outcome> outcomes = new LinkedHashMap<>();
    List<Question> open = questions;
    for (InetSocketAddress server : List.copyOf(servers)) {
      if (open.isEmpty()) {
        break;
      }
      DnsNameResolver resolver = resolverFor(server, timeoutMillis);
      Map<Question, Future<AddressedEnvelope<DnsResponse, InetSocketAddress>>> answers =
          new LinkedHashMap<>();
      for (Question question : open) {
        DnsQuestion sent = new DefaultDnsQuestion(question.name + ".", question.type);
        answers.put(
            question,
            asking.onlyTcp()
                ? TcpQuery.ask(loop.next(), server, sent, timeoutMillis)
                : resolver.query(server, sent));
      }
      open = new ArrayList<>();
      try {
        for (var each = answers.entrySet().iterator(); each.hasNext(); each.remove()) {
          var asked = each.next();
          Outcome outcome = await(asked.getKey(), server, timeoutMillis, asked.getValue());
          outcomes.put(asked.getKey(), outcome);
          if (outcome instanceof Outcome.Failed failed && failed.reason != Reason.NO_SUCH_NAME) {
            open.add(asked.getKey());
            if (failed.reason == Reason.NO_RESPONSE && servers.remove(server)) {
              servers.add(server);
            }
          }
        }
      } finally {
        answers.values().forEach(DnsLookup::releaseOnArrival);
        resolver.close();
      }
    }
    return outcomes;
  }

  /** Releases the buffers of a response that arrives after its caller has given up. */
  private static void releaseOnArrival(
      Future<AddressedEnvelope<DnsResponse, InetSocketAddress>> asked) {
    asked.addListener(answer -> {
      if (answer.isSuccess()) {
        ReferenceCountUtil.release(answer.getNow());
      }
    });
  }

  private static Outcome await(
      Question question,
      InetSocketAddress server,
      long timeoutMillis,
      Future<AddressedEnvelope<DnsResponse, InetSocketAddress>> asked)
      throws InterruptedException {
    String what = question.name + " " + question.type.name() + ": ";
    String from = " from " + NetUtil.toSocketAddressString(server);
    asked.await();
    if (!asked.isSuccess()) {
      String why =
          asked.cause() instanceof DnsNameResolverTimeoutException
              ? "no answer" + from + " within " + timeoutMillis + " ms"
              : "no answer" + from + ": " + Causes.describe(asked.cause());
      return new Outcome.Failed(what + why, Reason.NO_RESPONSE);
    }
    try (Envelope envelope = new Envelope(asked.getNow())) {
      DnsResponse response = envelope.response();
      if (response.code().equals(DnsResponseCode.NXDOMAIN)) {
        return new Outcome.Failed(
            question.name + ": NXDOMAIN, no such name," + from, Reason.NO_SUCH_NAME);
      }
      if (!response.code().equals(DnsResponseCode.NOERROR)) {
        return new Outcome.Failed(what + nameOf(response.code()) + from, Reason.ERROR);
      }
      if (response.isTruncated()) {
        return new Outcome.Failed(
            what + "truncated over UDP, and not available over TCP," + from, Reason.ERROR);
      }
      return new Outcome.Answered(DnsAnswer.of(response, question.type));
    }
  }

  private static String nameOf(DnsResponseCode code) {
    String text = code.toString().toUpperCase(Locale.ROOT);
    int number = text.indexOf('(');
    return number < 0 ? text : text.substring(0, number);
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
  }

  /** Releases a response when it is closed. */
  private record Envelope(AddressedEnvelope<DnsResponse, InetSocketAddress> held)
      implements AutoCloseable {
    DnsResponse response() {
      return held.content();
    }

    @Override
    public void close() {
      held.release();
    }
  }
}
