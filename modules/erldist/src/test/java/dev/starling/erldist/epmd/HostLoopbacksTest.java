package dev.starling.erldist.epmd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the embedded EPMD answers where BEAM nodes with the host's name ask. */
class HostLoopbacksTest {
  private static InetAddress[] addresses(String... literals) throws UnknownHostException {
    InetAddress[] addresses = new InetAddress[literals.length];
    for (int i = 0; i < literals.length; i++) {
      addresses[i] = InetAddress.getByName(literals[i]);
    }
    return addresses;
  }

  private static Host.Member member(Host host, String hostName, HostResolver.Lookup lookup) {
    return host.member(builder -> builder.hostName(() -> hostName).lookup(lookup));
  }

  private static void awaitNames(Host host, String address, String... names) {
    Await.until("an answer at " + address, () -> host.names(address).equals(List.of(names)));
  }

  @Test
  void eachHolderOfTheTableAnswersAtAllLoopbackAddressesOfTheName() throws IOException {
    HostResolver.Lookup lookup = name -> addresses("127.0.1.1", "127.0.0.1", "127.0.0.2");
    try (Host host = new Host()) {
      Host.Member holder = member(host, "web1", lookup).register("a", 5001);
      awaitNames(host, "127.0.1.1", "a");
      for (String name : List.of("b", "c")) {
        Host.Member next = member(host, "web1", lookup).register(name, 5002);
        holder.leave();
        awaitNames(host, "127.0.1.1", name);
        awaitNames(host, "127.0.0.2", name);
        holder = next;
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"web1", "web1.example.com"})
  void aSlowNameServerDelaysNeitherTheStartNorTheOtherFormOfTheName(String slow)
      throws IOException {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    HostResolver.Lookup lookup =
        name -> {
          if (name.equals(slow)) {
            answer.join();
          }
          return addresses(name.equals(slow) ? "127.0.1.2" : "127.0.1.1");
        };
    try (Host host = new Host()) {
      member(host, "web1.example.com", lookup).register("a", 5001);
      awaitNames(host, "127.0.1.1", "a");
      assertEquals(List.of(), host.names("127.0.1.2"));
      answer.complete(null);
      awaitNames(host, "127.0.1.2", "a");
    }
  }

  @Test
  void networkAddressesOfTheNameAreLeftOut() throws IOException {
    CompletableFuture<List<InetAddress>> found = new CompletableFuture<>();
    new HostLoopbacks(() -> "web1", name -> addresses("192.0.2.1", "0.0.0.0", "127.0.1.1"))
        .find(found::complete);
    assertEquals(List.of(addresses("127.0.1.1")), Loop.await(found));
  }

  @Test
  void aNameThatDoesNotResolveDoesNoHarm() throws IOException {
    HostResolver.Lookup lookup =
        name -> {
          throw new UnknownHostException(name);
        };
    try (Host host = new Host()) {
      member(host, "web1", lookup).register("a", 5001);
      assertEquals(List.of("a"), host.names("127.0.0.1"));
    }
  }
}
