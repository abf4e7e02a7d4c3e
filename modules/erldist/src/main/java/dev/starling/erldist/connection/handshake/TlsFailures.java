package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.handshake.HandshakeEffect.Failed;
import dev.starling.erldist.internal.Causes;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Explains why a TLS handshake failed, and on which side. */
public final class TlsFailures {
  static final Failed NO_ANSWER =
      new Failed(
          ConnectFailure.TLS_STALLED,
          "the peer does not answer the TLS handshake; does it use TLS?"
              + " If so, the path may drop large packets: lower the MTU");

  private static final Failed CLOSED =
      new Failed(
          ConnectFailure.TLS_CLOSED,
          "the peer closed the connection during the TLS handshake; does it use TLS?");

  private static final Set<CertPathValidatorException.Reason> OUTDATED =
      Set.of(BasicReason.EXPIRED, BasicReason.NOT_YET_VALID, BasicReason.REVOKED);

  private static final String ALERT = "Received fatal alert: ";

  /** The JDK puts the name of the alert before its messages. */
  private static final Pattern ALERT_NAME = Pattern.compile("^\\(\\w+\\) ");

  private TlsFailures() {}

  public static boolean isTls(Throwable error) {
    return find(error, SSLException.class) != null;
  }

  /** The peer has answered with {@link TlsHandlers#busyAlert}. */
  static final class BusyException extends SSLException {
    private static final long serialVersionUID = 1L;

    BusyException() {
      super("the peer is busy with the TLS handshakes of other callers");
    }
  }

  /**
   * Judges an error of TLS. The JDK and Netty tell some causes only by their messages.
   *
   * @param isEstablished whether the handshake of TLS had succeeded on this side
   */
  static Failed describe(Throwable error, boolean isEstablished) {
    CertificateException refused = find(error, CertificateException.class);
    if (refused != null) {
      CertPathValidatorException path = find(error, CertPathValidatorException.class);
      boolean isOutdated = path != null && OUTDATED.contains(path.getReason());
      return new Failed(
          isOutdated ? ConnectFailure.TLS_OUTDATED : ConnectFailure.TLS,
          "the peer's certificate is refused: " + Causes.describe(refused));
    }
    if (find(error, NotSslRecordException.class) != null) {
      return new Failed(ConnectFailure.TLS_GARBLED, "the peer does not use TLS");
    }
    if (find(error, SslHandshakeTimeoutException.class) != null) {
      return NO_ANSWER;
    }
    SSLException tls = find(error, SSLException.class);
    String described = Causes.describe(tls == null ? error : tls);
    String message = HandshakeMessages.printable(ALERT_NAME.matcher(described).replaceFirst(""));
    if (tls instanceof BusyException) {
      return new Failed(ConnectFailure.TLS_BUSY, message);
    }
    boolean isVerdict = isEstablished || find(error, SSLHandshakeException.class) != null;
    ConnectFailure failure = isVerdict ? ConnectFailure.TLS : ConnectFailure.TLS_GARBLED;
    if (message.startsWith(ALERT)) {
      return new Failed(failure, alert(message.substring(ALERT.length()).toLowerCase(Locale.ROOT)));
    }
    if (message.startsWith("Empty client certificate chain")) {
      return new Failed(failure, "the peer has no certificate");
    }
    return find(error, ClosedChannelException.class) != null
            || message.contains("closed")
            || message.startsWith("failure when writing")
        ? CLOSED
        : new Failed(failure, "TLS failed: " + message);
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
