package dev.starling.server.http.transport;

import dev.starling.erldist.internal.Causes;
import dev.starling.server.internal.LocalToken;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/** Recognizes the user of a node that was given no token. Nobody else may use its API. */
public sealed interface Owner extends AutoCloseable {
  /**
   * Returns the way that this system offers.
   *
   * @throws IOException if it needs a file that cannot be written; the message names the cure
   */
  static Owner of(HttpSocket socket) throws IOException {
    LocalUsers users = LocalUsers.at(socket);
    if (users != null) {
      return new BySocket(users);
    }
    Path file = LocalToken.file(socket.address().getAddress(), socket.port());
    try {
      Tokens token = Tokens.of(LocalToken.create(file));
      System.getLogger(Owner.class.getName())
          .log(Level.INFO, "HTTP clients need the token in {0}", file);
      return new ByToken(token, file);
    } catch (IOException e) {
      throw new IOException(
          "this system cannot tell which user calls, and the token for %s cannot be written (%s); set HOME to a writable folder, or set a token (--http-token-file)"
              .formatted(file, Causes.describe(e)),
          e);
    }
  }

  /** Throws an {@link ApiError} unless the request is that of the owner. Blocks. */
  void check(Exchange exchange);

  @Override
  default void close() {}

  /** Root counts, too, since it can read the node's files. */
  record BySocket(LocalUsers users) implements Owner {
    @Override
    public void check(Exchange exchange) {
      if (!exchange.isOfOwner(users)) {
        throw new ApiError(
            HttpStatus.FORBIDDEN,
            "Without a token only root and the user of the node are served; ask as one of them, as"
                + " with sudo, or start the node with --http-token-file.");
      }
    }
  }

  /** Whoever can read the file is the owner. */
  record ByToken(Tokens token, Path file) implements Owner {
    @Override
    public void check(Exchange exchange) {
      if (!token.contain(exchange.token())) {
        exchange.header("WWW-Authenticate", "Bearer");
        throw new ApiError(
            HttpStatus.UNAUTHORIZED,
            "Send the header \"Authorization: Bearer TOKEN\" with the token in ~/.starling/%s of the node's user, or start the node with --http-token-file."
                .formatted(file.getFileName()));
      }
    }

    @Override
    public void close() {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        System.getLogger(Owner.class.getName()).log(Level.DEBUG, "an invalid token remains", e);
      }
    }
  }
}
