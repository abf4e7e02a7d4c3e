package dev.starling.server;

import dev.starling.erldist.internal.UnloadableNetty;
import dev.starling.server.http.ApiServer;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.HttpsFiles;
import dev.starling.server.http.transport.Owner;
import dev.starling.server.http.transport.Tokens;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Settings of a {@link SwarmServer}. Not thread-safe. */
public final class SwarmServerBuilder {
  static {
    UnloadableNetty.prepare();
  }

  private static final String DEFAULT_HOST = "127.0.0.1";

  private final Supplier<? extends Swarm> node;
  private final boolean ownsNode;
  private @Nullable HttpAddress address;
  private @Nullable Tokens tokens;
  private @Nullable Tokens readTokens;
  private @Nullable HttpsFiles tls;
  private NodeHandle.Receiver receiver = NodeHandle.Receiver.PROGRAM;

  SwarmServerBuilder(Supplier<? extends Swarm> node, boolean ownsNode) {
    this.node = node;
    this.ownsNode = ownsNode;
  }

  /**
   * The address to listen at, such as {@code 127.0.0.1:4040}, with port 0 for any free port.
   * Addresses other than loopback require a {@link #token}. Default: 127.0.0.1 and the first free
   * port from 4040 to 4059.
   *
   * @throws IllegalArgumentException if {@code address} does not have the form {@code HOST:PORT}
   */
  public SwarmServerBuilder http(String address) {
    return http(HttpAddress.parse(address));
  }

  /** Same as {@link #http(String)}. */
  public SwarmServerBuilder http(HttpAddress address) {
    this.address = Objects.requireNonNull(address);
    return this;
  }

  /**
   * A secret that clients must send as {@code Authorization: Bearer TOKEN}, except for health
   * checks and the files of the dashboard. Default: none, and the API serves only root and the user
   * of this process. Where the system cannot tell the user of a client, as on macOS and Windows,
   * each start writes a token to {@code ~/.starling/ADDRESS-PORT.token}.
   *
   * @throws IllegalArgumentException if it is blank, "null", or an unreplaced placeholder
   */
  public SwarmServerBuilder token(String token) {
    tokens = Tokens.of(Objects.requireNonNull(token));
    return this;
  }

  /**
   * Same as {@link #token}, with a file that contains one token per line. Each of them is valid.
   * Changes of the file take effect within 15 s, so that a token can be replaced.
   *
   * @throws IllegalArgumentException if the file cannot be used; the message gives the reason
   */
  public SwarmServerBuilder tokenFile(Path file) {
    tokens = read(file);
    return this;
  }

  private static Tokens read(Path file) {
    try {
      return Tokens.inFile(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * A second secret, which allows only reading, for dashboards and monitoring. If there is no
   * {@link #token}, nobody can write. Default: none.
   */
  public SwarmServerBuilder readToken(String token) {
    readTokens = Tokens.of(Objects.requireNonNull(token));
    return this;
  }

  /** Same as {@link #readToken}, with a file as for {@link #tokenFile}. */
  public SwarmServerBuilder readTokenFile(Path file) {
    readTokens = read(file);
    return this;
  }

  /**
   * Serves HTTPS instead of HTTP. Changes of the files take effect within 15 s.
   *
   * @param certificateChain PEM file with the certificate of the server and its issuers
   * @param privateKey PEM file with the private key (not encrypted); may be the same file
   * @throws IllegalArgumentException if the files cannot be used; the message gives the reason
   */
  public SwarmServerBuilder tls(Path certificateChain, Path privateKey) {
    try {
      tls = new HttpsFiles(certificateChain, privateKey);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return this;
  }

  /**
   * Makes the server a handler of messages ({@link dev.starling.swarm.Comms#onMessage}), for
   * programs that leave messages to HTTP clients. Critical messages are then acknowledged when the
   * server has them. Default: the server lists received messages, but only the handlers of the
   * program acknowledge them.
   */
  public SwarmServerBuilder handleMessages() {
    if (receiver == NodeHandle.Receiver.PROGRAM) {
      receiver = NodeHandle.Receiver.SERVER;
    }
    return this;
  }

  /**
   * Keeps received messages at {@code /api/v1/inbox} until a client deletes them. Only then is a
   * critical message acknowledged. Until the node ends, the inbox takes the place of {@link
   * #handleMessages} and of all {@linkplain dev.starling.swarm.Comms#onMessage handlers}. Default:
   * no inbox.
   */
  public SwarmServerBuilder inbox() {
    receiver = NodeHandle.Receiver.CLIENT;
    return this;
  }

  /**
   * Starts the server. Returns when it answers requests.
   *
   * @throws HttpAddressException if the server cannot listen at its address, or if other hosts can
   *     reach the address and there is no token; nothing is left running
   */
  public SwarmServer start() {
    HttpSocket socket = bind();
    ApiServer.Settings settings =
        new ApiServer.Settings(
            tokens, readTokens, owner(socket), tls, ApiServer.Settings.DEFAULT_IDLE_TIMEOUT);
    return SwarmServer.start(node, ownsNode, socket, settings, new NodeHandle(receiver));
  }

  private @Nullable Owner owner(HttpSocket socket) {
    try {
      return tokens == null && readTokens == null ? Owner.of(socket) : null;
    } catch (IOException e) {
      socket.close();
      throw new HttpAddressException(String.valueOf(e.getMessage()), e);
    }
  }

  private HttpSocket bind() {
    HttpSocket socket;
    try {
      socket =
          address == null
              ? HttpSocket.bindFirst(
                  DEFAULT_HOST, HttpAddress.FIRST_DEFAULT_PORT, HttpAddress.LAST_DEFAULT_PORT)
              : HttpSocket.bind(address.host(), address.port());
    } catch (IOException e) {
      throw new HttpAddressException(String.valueOf(e.getMessage()), e);
    }
    if (!socket.isLoopback() && tokens == null && readTokens == null) {
      socket.close();
      throw new HttpAddressException(
          "%s is reachable from elsewhere; set a token (--http-token), or serve on 127.0.0.1"
              .formatted(socket.authority()));
    }
    return socket;
  }
}
