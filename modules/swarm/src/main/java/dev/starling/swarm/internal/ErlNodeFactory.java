package dev.starling.swarm.internal;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.epmd.EpmdService;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.NativeTransport;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import dev.starling.erldist.node.ListenAddress;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.TlsMode;
import dev.starling.swarm.internal.security.CookieInFile;
import dev.starling.swarm.internal.security.WatchedIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the Erlang node for the settings of a swarm. */
final class ErlNodeFactory {
  private static final String DEFAULT_NAME = "starling";
  private static final Duration LONGEST_OUTAGE = Duration.ofDays(1);
  private static final AtomicBoolean TOLD_OF_SOCKETS = new AtomicBoolean();
  private static final String NO_NATIVE_TRANSPORT =
      "Netty's native transport for Linux is not available, so this node uses the JDK's sockets,"
          + " which do worse on slow links and on paths that drop large packets";

  private ErlNodeFactory() {}

  /**
   * Returns a builder with these settings.
   *
   * @param cookieFile from {@link #cookieFile}
   * @throws SwarmException if the listen address cannot be resolved
   * @throws IllegalArgumentException if a setting is invalid
   */
  static ErlNodeBuilder builder(SwarmSettings settings, @Nullable CookieInFile cookieFile) {
    return builder(
        settings.identity().name() == null ? DEFAULT_NAME : settings.identity().name(),
        settings,
        cookieFile);
  }

  /** Returns a builder with these settings, but another name. */
  static ErlNodeBuilder builder(
      String name, SwarmSettings settings, @Nullable CookieInFile cookieFile) {
    Supplier<List<Cookie>> cookies = cookies(settings, cookieFile);
    ErlNodeBuilder builder =
        ErlNode.builder(name, cookies.get().get(0))
            .cookies(cookies)
            .hidden(settings.identity().hidden())
            .busyPolling(settings.resources().busyPolling())
            .distPort(settings.network().distPort())
            .epmd(epmdMode(settings))
            .connections(endpoint -> endpoint.resumeWithin(resumeWithin(settings)));
    if (SocketTransport.best() == SocketTransport.NIO && !TOLD_OF_SOCKETS.getAndSet(true)) {
      BackgroundLogger.of("dev.starling.swarm")
          .log(System.Logger.Level.INFO, NO_NATIVE_TRANSPORT + NativeTransport.cure());
    }
    if (settings.network().listen() != null) {
      builder.listenAddress(address("listen", settings.network().listen()));
    }
    if (settings.network().epmdPort() != 0) {
      builder.epmdPort(settings.network().epmdPort());
    }
    return builder;
  }

  private static Duration resumeWithin(SwarmSettings settings) {
    Duration downAfter = settings.health().downAfter();
    return downAfter.compareTo(LONGEST_OUTAGE) < 0 ? downAfter : LONGEST_OUTAGE;
  }

  /**
   * Lets the node use TLS, if the settings say so.
   *
   * @return the certificates of the node; null without TLS
   * @throws SwarmException if the files are not usable
   */
  static @Nullable WatchedIdentity addTls(ErlNodeBuilder builder, SwarmSettings settings) {
    if (settings.security().tls() == null) {
      return null;
    }
    WatchedIdentity identity =
        new WatchedIdentity(
            tlsFiles(builder.name(), settings.security().tls(), settings.identity().leaf()));
    boolean plainAllowed = settings.security().tls().mode() == TlsMode.PREFER;
    builder.connections(endpoint -> endpoint.tls(identity).plainAllowed(plainAllowed));
    return identity;
  }

  /**
   * Refuses rights that restrict leaves on a base that other hosts reach without TLS.
   *
   * @throws IllegalArgumentException if they do
   */
  static void requireTlsForLeaves(SwarmSettings settings, NodeName name, Rights rights) {
    if (settings.security().tls() != null
        || settings.identity().leaf()
        || !RightsAccess.of(rights).hasRestricted()) {
      return;
    }
    if (!ListenAddress.isLoopback(name.toString(), settings.network().listen())) {
      throw new IllegalArgumentException(
          "rights: they restrict leaves, but without TLS any leaf can take the name of a base and"
              + " read everything; give this node a certificate (\"starling certs\"), with the TLS"
              + " mode prefer until each leaf has its own, or listen only on 127.0.0.1");
    }
  }

  /** Describes a started node to discovery strategies. */
  static DiscoveryRunner.LocalNode place(SwarmSettings settings, ErlNode node) {
    int epmdPort =
        settings.network().epmdPort() == 0
            ? EpmdService.environmentPort()
            : settings.network().epmdPort();
    return new DiscoveryRunner.LocalNode(node, epmdPort, settings.identity().leaf());
  }

  private static NodeCertificates tlsFiles(NodeName name, SwarmSettings.Tls tls, boolean isLeaf) {
    try {
      return tls.certificates().load(name, isLeaf);
    } catch (IOException e) {
      throw new SwarmException("tls: " + Causes.describe(e), e);
    }
  }

  /**
   * Returns the cookie file, which may change.
   *
   * @return null if the cookie is a setting
   * @throws SwarmException if the file cannot be read
   */
  static @Nullable CookieInFile cookieFile(SwarmSettings settings) {
    if (settings.security().cookie() != null) {
      return null;
    }
    try {
      Path file = settings.security().cookieFile();
      return new CookieInFile(file == null ? Cookie.fileOfUser() : file, System::nanoTime);
    } catch (IOException e) {
      throw new SwarmException("cookie-file: " + Causes.describe(e), e);
    }
  }

  /** Returns the valid cookies, the one of this node first. */
  private static Supplier<List<Cookie>> cookies(
      SwarmSettings settings, @Nullable CookieInFile file) {
    List<Cookie> fixed =
        Stream.concat(
                secret("cookie", settings.security().cookie()),
                secret("former-cookie", settings.security().formerCookie()))
            .toList();
    return file == null
        ? () -> fixed
        : () -> Stream.concat(file.get().stream(), fixed.stream()).toList();
  }

  private static Stream<Cookie> secret(String option, @Nullable String text) {
    Optional<Cookie> cookie = Optional.ofNullable(text).map(Cookie::of);
    Optional<String> why = cookie.flatMap(Cookie::whyNoSecret);
    if (why.isPresent()) {
      throw new IllegalArgumentException(option + ": the value " + why.get());
    }
    return cookie.stream();
  }

  private static EpmdPolicy epmdMode(SwarmSettings settings) {
    return switch (settings.network().epmd()) {
      case AUTO -> EpmdPolicy.AUTO;
      case EXTERNAL -> EpmdPolicy.EXTERNAL;
      case NONE -> EpmdPolicy.NONE;
    };
  }

  private static InetAddress address(String option, String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new SwarmException(
          option + ": " + host + " cannot be resolved; accepted: an IP address or a host name", e);
    }
  }
}
