package dev.starling.beam.erlang;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.app.crypto.NativeCrypto;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.internal.FirstTlsCaller;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.channel.EventLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The process that {@link NativeCryptoBeamTest} asks, one line at a time. Each question gets a new
 * endpoint, because an endpoint logs only one refusal in ten seconds.
 */
final class TlsAnswers implements DistHandler {
  private static final BlockingQueue<String> LOG = new LinkedBlockingQueue<>();

  private final EventLoop loop = SocketTransport.best().newNodeLoop(false).next();

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Logger.getLogger("").addHandler(new Lines());
    NativeCrypto.useForCallers();
    FirstTlsCaller.handleCaller();
    TlsAnswers answers = new TlsAnswers();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(answers.answer(line.split(" ", -1)));
    }
    System.exit(0);
  }

  private @Nullable Object answer(String[] words) throws InterruptedException {
    try {
      return switch (words[0]) {
        case "log" -> LOG.poll(30, TimeUnit.SECONDS);
        case "listen" -> start(words[1], 0).port();
        default ->
            start(words[1], Integer.parseInt(words[2]))
                .connect("erlang@127.0.0.1")
                .handle((connection, failure) -> String.valueOf(failure))
                .toCompletableFuture()
                .join();
      };
    } catch (IOException unusable) {
      return unusable.getMessage();
    }
  }

  private DistEndpoint start(String kind, int peerPort) throws IOException {
    LOG.clear();
    NodeName name = NodeName.parse("base@127.0.0.1");
    Path own = Path.of(kind + ".pem");
    InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort);
    return DistEndpoint.builder(
            name, Cookie.of("biscuit"), node -> CompletableFuture.completedStage(peer), loop, this)
        .tls(new NodeCertificates(name, own, own, Path.of("trusted.pem")))
        .build()
        .start()
        .toCompletableFuture()
        .join();
  }

  @Override
  public void connected(Connection connection) {}

  @Override
  public void received(Connection connection, TupleTerm control, @Nullable Term payload) {}

  @Override
  public void closed(Connection connection, CloseReason reason) {}

  private static final class Lines extends Handler {
    @Override
    public void publish(LogRecord line) {
      if (line.getMessage().contains("TLS") || line.getMessage().contains("certificate")) {
        LOG.add(line.getMessage().replaceAll(":\\d{4,5}", ""));
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
