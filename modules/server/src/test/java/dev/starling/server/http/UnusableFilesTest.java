package dev.starling.server.http;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Problem;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.HostedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that would make the next start of a vehicle fail is a problem that its base shows. */
@Tag("full")
class UnusableFilesTest {
  private static final String HOST = "127.0.0.1";
  private static final String TRUCK = "truck@" + HOST;

  @TempDir Path folder;

  @Test
  void eachUnusableFileIsShownUntilItIsBack() throws Exception {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve("certs"));
    authority.issue(HOST, List.of(), Duration.ofDays(100));
    Path certificate = authority.certificate(HOST);
    Path key = Files.copy(authority.key(HOST), folder.resolve("key"));
    Path rights = Files.writeString(folder.resolve("rights"), "unlisted refuse\n*@* all");
    Path cookie = Files.writeString(folder.resolve("cookie"), "unusable-files");
    Path token = Files.writeString(folder.resolve("token"), "a-token-of-this-test");
    Path readToken = Files.writeString(folder.resolve("read-token"), "a-read-token-of-this-test");
    List<Path> files = List.of(key, rights, cookie, token, readToken);
    int epmdPort = Ports.free();
    SwarmBuilder leaf = Swarm.builder().name(TRUCK).leaf(true).epmdPort(epmdPort);
    try (Swarm base =
            Swarm.builder()
                .name("base@" + HOST)
                .epmdPort(epmdPort)
                .cookie("unusable-files")
                .tls(certificate, authority.key(HOST), authority.certificate())
                .start();
        Swarm truck =
            leaf.cookieFile(cookie)
                .rightsFile(rights)
                .tls(certificate, key, authority.certificate())
                .start();
        SwarmServer unused =
            SwarmServer.builder(truck)
                .http(HOST + ":0")
                .tls(certificate, key)
                .tokenFile(token)
                .readTokenFile(readToken)
                .start()) {
      truck.connect(base.self().name()).toCompletableFuture().get(20, TimeUnit.SECONDS);
      for (Path file : files) {
        Files.move(file, Path.of(file + ".saved"));
        Files.createFile(file);
      }
      awaitUnusable(
          Set.of("TLS between nodes", "HTTPS", "rights", "cookie", "tokens", "read tokens"),
          () -> ((HostedNode) base).problemsOf(TRUCK));
      for (Path file : files) {
        Files.move(Path.of(file + ".saved"), file, REPLACE_EXISTING);
      }
      awaitUnusable(Set.of(), () -> ((HostedNode) base).problemsOf(TRUCK));
    }
  }

  private static void awaitUnusable(Set<String> subjects, Supplier<List<Problem>> problems) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!unusable(problems.get()).equals(subjects) && System.nanoTime() < end) {
      LockSupport.parkNanos(50_000_000);
    }
    assertEquals(subjects, unusable(problems.get()));
  }

  private static Set<String> unusable(List<Problem> problems) {
    return problems.stream()
        .filter(problem -> problem.code().startsWith("unusable-"))
        .map(Problem::about)
        .collect(Collectors.toSet());
  }
}
