package dev.starling.server.internal;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.support.WholeFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The token that a node makes for its own user, where the system cannot tell who calls. Each start
 * makes a new one, in a private file that is named after the node's address. So a token is of no
 * use to a stranger who gets it by listening at that address after the node has ended.
 */
public final class LocalToken {
  private static final int RANDOM_BYTES = 24;

  private LocalToken() {}

  /** Returns the file for a node at a loopback address. */
  public static Path file(InetAddress host, int port) {
    String variable = System.getenv("HOME");
    String home =
        variable == null || variable.isEmpty() ? System.getProperty("user.home") : variable;
    return Path.of(
        home, ".starling", host.getHostAddress().replace(':', '_') + "-" + port + ".token");
  }

  /** Writes a new token to a file that only its owner can read, and returns it. */
  public static String create(Path file) throws IOException {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    String token = HexFormat.of().formatHex(random);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    WholeFiles.write(file, token, "rw-------");
    return token;
  }

  /** Returns the token of the node at this address; null if it has made none for this user. */
  public static @Nullable String read(String host, int port) {
    try {
      return Addresses.isLoopback(host)
          ? Files.readString(file(InetAddress.getByName(host), port))
          : null;
    } catch (IOException e) {
      return null;
    }
  }

  /** Returns the link to a node's dashboard. A browser does not send the part with the token. */
  public static String dashboard(URI node) {
    String token = read(String.valueOf(node.getHost()), node.getPort());
    return token == null ? node.toString() : node + "/#token=" + token;
  }
}
