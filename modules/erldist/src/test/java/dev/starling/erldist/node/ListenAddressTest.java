package dev.starling.erldist.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.NodeName;
import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListenAddressTest {
  @ParameterizedTest
  @CsvSource({
    "a@127.0.0.1, 127.0.0.1",
    "a@127.0.1.1, 127.0.1.1",
    "a@::1, ::1",
    "a@localhost, 127.0.0.1",
    "a@LocalHost, 127.0.0.1",
    "a@localhost.localdomain, 127.0.0.1",
    "a@a.localhost, 127.0.0.1"
  })
  void loopbackNameListensOnLoopbackOnly(String name, String address) throws IOException {
    assertEquals(InetAddress.getByName(address), ListenAddress.of(NodeName.parse(name), true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a@debian", "a@MY_HOST", "a@no-such-host.invalid"})
  void hostNamesListenOnAllAddresses(String name) throws IOException {
    assertTrue(ListenAddress.of(NodeName.parse(name), true).isAnyLocalAddress());
  }
}
