package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatDiagnosticsTest {
  private static final String SELF = "a@debian";

  private final HeartbeatDiagnostics useless = new HeartbeatDiagnostics();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nonode@nohost | a BEAM node at 10.0.0.5 is not distributed, so nobody can connect to it;"
            + " start it with --name or --sname",
        "a@debian | a node at 10.0.0.5 has the name of this one, a@debian; give it another --name,"
            + " such as a@10.0.0.5",
        "b@127.0.0.1 | the node at 10.0.0.5 is called b@127.0.0.1, which leads back to this host;"
            + " give it another --name, such as b@10.0.0.5",
        "b@localhost | the node at 10.0.0.5 is called b@localhost, which leads back to this host;"
            + " give it another --name, such as b@10.0.0.5"
      })
  void explainsAnUnreachableNameOnce(String name, String cause) throws Exception {
    InetAddress sender = InetAddress.getByName("10.0.0.5");
    assertTrue(HeartbeatDiagnostics.isUnreachable(name, SELF, false));
    assertEquals(cause, useless.unreachable(sender, name, SELF));
    assertNull(useless.unreachable(sender, name, SELF));
  }

  @Test
  void acceptsLoopbackNamesFromThisHost() {
    assertFalse(HeartbeatDiagnostics.isUnreachable("b@127.0.0.1", SELF, true));
    assertFalse(HeartbeatDiagnostics.isUnreachable(SELF, SELF, true));
    assertFalse(HeartbeatDiagnostics.isUnreachable("b@debian2", SELF, false));
    assertTrue(HeartbeatDiagnostics.isUnreachable("nonode@nohost", SELF, true));
  }

  @Test
  void limitsTheNumberOfReports() throws Exception {
    int reported = 0;
    for (int i = 0; i < 200; i++) {
      InetAddress sender = InetAddress.getByName("10.0.0." + i);
      reported += useless.unreachable(sender, "nonode@nohost", SELF) == null ? 0 : 1;
    }
    assertEquals(HeartbeatDiagnostics.MAX_REPORTS, reported);
  }
}
