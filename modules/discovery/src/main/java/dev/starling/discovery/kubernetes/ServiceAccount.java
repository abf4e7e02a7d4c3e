package dev.starling.discovery.kubernetes;

import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * The service account files that Kubernetes mounts in a pod. They are read each time, because
 * Kubernetes replaces them while the pod runs, the token about once an hour.
 */
record ServiceAccount(Path directory) {
  static final Path DEFAULT_DIRECTORY = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private static final Pattern TOKEN = Pattern.compile("[!-~]+");
  private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  static boolean isNamespace(String text) {
    return NAMESPACE.matcher(text).matches();
  }

  /** Returns the bearer token of the pod. */
  String token() throws IOException {
    return text("token", TOKEN);
  }

  /** Returns the namespace of the pod. */
  String namespace() throws IOException {
    return text("namespace", NAMESPACE);
  }

  /** Returns the CA certificates for the API server, in PEM format. */
  byte[] caCertificates() throws IOException {
    return bytes("ca.crt");
  }

  /** Returns a TLS context that trusts only these CA certificates. */
  SSLContext tlsContext() throws IOException {
    return PemFiles.trusting(directory.resolve("ca.crt"));
  }

  /** Reads and checks a file. Errors do not include its content, which may be secret. */
  private String text(String file, Pattern form) throws IOException {
    String text = TextFile.of(file, bytes(file)).lenientText().strip();
    if (!form.matcher(text).matches()) {
      throw new IOException(directory.resolve(file) + " holds no " + file);
    }
    return text;
  }

  private byte[] bytes(String file) throws IOException {
    Path path = directory.resolve(file);
    try {
      return TextFile.bytes(path, TextFile.MAX_BYTES);
    } catch (NoSuchFileException e) {
      throw new IOException(
          "cannot read " + path + ": is automountServiceAccountToken off, or is this no pod?", e);
    }
  }
}
