import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.core.api.Rights;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.PemFiles;
import dev.starling.erldist.tls.TlsFiles;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A vehicle that installs the certificate that the office has put into the map {@code certs}, and
 * reports the result in the tag {@code renewal}.
 */
public class Renewal {
  /** The register keeps only the tags that fit into its entry. */
  private static final int MAX_REASON = 160;

  private final NodeName name;
  private final Path certificate;
  private final Path key;
  private final Path authority;

  Renewal(NodeName name, Path folder) {
    this.name = name;
    this.certificate = folder.resolve(name + ".pem");
    this.key = folder.resolve(name + "-key.pem");
    this.authority = folder.resolve("ca.pem");
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 3) {
      System.err.println("usage: Renewal NODE_NAME BASE_HOST:PORT FOLDER");
      System.exit(2);
    }
    Path folder = Path.of(arguments[2]).toAbsolutePath();
    Renewal vehicle = new Renewal(NodeName.parse(arguments[0]), folder);
    try (Swarm swarm =
        Swarm.builder()
            .name(arguments[0])
            .leaf(true)
            .bases(arguments[1])
            .rights(Rights.NONE.restrict(arguments[0]))
            .dataDirectory(folder.resolve("data"))
            .tls(vehicle.certificate, vehicle.key, vehicle.authority)
            .start()) {
      vehicle.follow(swarm);
    }
  }

  /** Looks at each change, and hourly, since a wrong clock or a full disk may have recovered. */
  void follow(Swarm swarm) throws InterruptedException {
    SharedMap<String, String> certs = swarm.map("certs", String.class, String.class);
    Semaphore changes = new Semaphore(0);
    certs.subscribe(change -> changes.release(), missed -> changes.release());
    while (true) {
      String offered = certs.get(name.alive()).orElse(null);
      try {
        if (offered != null) {
          if (install(offered)) {
            System.out.println("installed a new certificate");
          }
          // Also if nothing has changed, since a tag ends with its process.
          var end = PemFiles.certificates(certificate).get(0).getNotAfter().toInstant();
          swarm.setTag("renewal", "installed, expires " + end);
        }
      } catch (IOException e) {
        System.out.println("kept the present certificate: " + e.getMessage());
        String why = String.valueOf(e.getMessage()).replace(certificate.getParent() + "/", "");
        swarm.setTag("renewal", "refused: " + why.substring(0, Math.min(why.length(), MAX_REASON)));
      }
      changes.tryAcquire(1, TimeUnit.HOURS);
    }
  }

  /** Returns whether the file has changed. After a power cut it is the old one or the new one. */
  boolean install(String offered) throws IOException {
    Path next = certificate.resolveSibling(name + ".next");
    try {
      Files.writeString(next, offered);
      var present = PemFiles.certificates(certificate).get(0);
      var renewed = PemFiles.certificates(next).get(0);
      if (renewed.equals(present)) {
        return false;
      } else if (isOlder(renewed, present)) {
        // An old entry of the map must not undo a renewal in the workshop.
        throw new IOException("the offered one is older");
      }
      // Throws unless it fits the key, the name, the authority and the date, and is not revoked.
      new TlsFiles(name, next, key, authority);
      sync(next, WRITE);
      Files.move(next, certificate, StandardCopyOption.ATOMIC_MOVE);
      sync(certificate.getParent(), READ);
      return true;
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /** Certificates are backdated by different times, so a later one may start earlier. */
  private static boolean isOlder(X509Certificate offered, X509Certificate present) {
    boolean prolongs =
        offered.getIssuerX500Principal().equals(present.getIssuerX500Principal())
            && offered.getNotAfter().after(present.getNotAfter());
    return !prolongs && offered.getNotBefore().before(present.getNotBefore());
  }

  private static void sync(Path file, StandardOpenOption mode) throws IOException {
    try (FileChannel channel = FileChannel.open(file, mode)) {
      channel.force(true);
    }
  }
}
