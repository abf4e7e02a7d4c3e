package dev.starling.app.client;

import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Describes why a request failed, with a remedy if one is known. */
final class FailureText {
  /**
   * Matches messages such as "No subject alternative names matching IP address 127.0.0.1 found".
   */
  private static final Pattern NAMES = Pattern.compile("(?i)\\bno (name|subject)");

  private FailureText() {}

  static String describe(IOException error, NodeUrl url) {
    if (error instanceof SSLException tls) {
      return ofTls(tls, url);
    }
    if (error instanceof SocketTimeoutException) {
      return isConnecting(error)
          ? "no connection within " + HttpCall.CONNECT_TIMEOUT.toSeconds() + " s"
          : "no answer within " + HttpCall.ANSWER_TIMEOUT.toSeconds() + " s";
    }
    if (error instanceof UnknownHostException) {
      return "the host " + url.host() + " is not known here";
    }
    if (error instanceof ConnectException) {
      return "nothing listens there";
    }
    boolean silent =
        error instanceof HttpCall.NoAnswerException || error instanceof HttpCall.NotHttpException;
    if (silent && !url.secure()) {
      return error.getMessage() + "; if it serves HTTPS, write https://";
    }
    return Causes.describe(error);
  }

  /** Returns whether an error is one of connecting, so that no request was sent. */
  static boolean isBeforeRequest(IOException error) {
    return error instanceof ConnectException
        || error instanceof NoRouteToHostException
        || error instanceof UnknownHostException
        || error instanceof SSLHandshakeException
        || (error instanceof SocketTimeoutException && isConnecting(error));
  }

  private static boolean isConnecting(IOException timeout) {
    return String.valueOf(timeout.getMessage()).toLowerCase(Locale.ROOT).contains("connect");
  }

  private static String ofTls(SSLException error, NodeUrl url) {
    if (has(error, CertificateExpiredException.class)) {
      return "its certificate has expired";
    }
    if (has(error, CertificateNotYetValidException.class)) {
      return "its certificate is not valid yet; compare the clocks";
    }
    CertPathValidatorException invalid = find(error, CertPathValidatorException.class);
    if (invalid != null && invalid.getReason() == CertPathValidatorException.BasicReason.REVOKED) {
      return "its certificate was revoked";
    }
    if (has(error, CertPathBuilderException.class)) {
      return "its certificate was issued by an unknown authority; pass the certificate of that"
          + " authority with --cacert";
    }
    CertificateException other = find(error, CertificateException.class);
    if (other != null && NAMES.matcher(String.valueOf(other.getMessage())).find()) {
      return "its certificate is not for the name " + url.host();
    }
    if (other != null && url.host().contains("_")) {
      return "certificates cannot be checked for the host name "
          + url.host()
          + ", because of its \"_\"; use another name of the host, or its address";
    }
    if (String.valueOf(error.getMessage()).contains("Unsupported or unrecognized SSL message")) {
      return "it does not speak TLS; write http://";
    }
    return "TLS failed: " + Causes.describe(error);
  }

  private static boolean has(Throwable error, Class<? extends Throwable> type) {
    return find(error, type) != null;
  }

  private static <T extends Throwable> @Nullable T find(Throwable error, Class<T> type) {
    for (Throwable at = error; at != null; at = at.getCause()) {
      if (type.isInstance(at)) {
        return type.cast(at);
      }
    }
    return null;
  }
}
