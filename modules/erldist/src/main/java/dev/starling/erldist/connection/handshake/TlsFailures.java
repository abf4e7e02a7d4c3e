package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.StalledHandshakes;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains why a TLS handshake failed, and on which side. */
public final class TlsFailures {
  public static final String NO_ANSWER =
      StalledHandshakes.TLS
          + "; does it use TLS?"
          + " If so, the path may drop large packets: lower the MTU";

  public static final String CLOSED =
      "the peer closed the connection during the TLS handshake; does it use TLS?";

  public static final String BUSY = "the peer is busy with the TLS handshakes of other callers";

  private static final String ALERT = "Received fatal alert: ";

  private TlsFailures() {}

  public static boolean isTls(Throwable error) {
    return find(error, SSLException.class) != null;
  }

  static String describe(Throwable error) {
    CertificateException refused = find(error, CertificateException.class);
    if (refused != null) {
      return "the peer's certificate is refused: " + Causes.describe(refused);
    }
    if (find(error, NotSslRecordException.class) != null) {
      return "the peer does not use TLS";
    }
    if (find(error, SslHandshakeTimeoutException.class) != null) {
      return NO_ANSWER;
    }
    SSLException tls = find(error, SSLException.class);
    String message = HandshakeMessages.printable(Causes.describe(tls == null ? error : tls));
    if (message.equals(BUSY)) {
      return BUSY;
    }
    if (message.startsWith(ALERT)) {
      return alert(message.substring(ALERT.length()).toLowerCase(Locale.ROOT));
    }
    if (message.startsWith("Empty client certificate chain")) {
      return "the peer has no certificate";
    }
    return find(error, ClosedChannelException.class) != null
            || message.contains("closed")
            || message.startsWith("failure when writing")
        ? CLOSED
        : "TLS failed: " + message;
  }

  private static String alert(String name) {
    return switch (name) {
      case "protocol_version", "handshake_failure", "insufficient_security" ->
          "the peer supports other versions or ciphers of TLS (" + name + ")";
      case "unexpected_message", "decode_error" ->
          "the peer does not understand TLS (" + name + ")";
      default ->
          "the peer refuses the certificate of this node (" + name + "); its log has the reason";
    };
  }

  private static <T extends Throwable> @Nullable T find(Throwable error, Class<T> type) {
    Throwable cause = error;
    for (int depth = 0; cause != null && depth < 16; depth++) {
      if (type.isInstance(cause)) {
        return type.cast(cause);
      }
      cause = cause.getCause();
    }
    return null;
  }
}
