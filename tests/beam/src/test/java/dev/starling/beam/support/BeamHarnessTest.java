package dev.starling.beam.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the test harness itself. If these tests fail, the results of all others are meaningless.
 */
@Tag("full")
class BeamHarnessTest {
  @Test
  void evaluatesAndKeepsBindings() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("harness@127.0.0.1", "cookie", epmd.port())) {
      assertEquals("3", beam.eval("X = 1 + 2"));
      assertEquals("{3,\"é\"}", beam.eval("{X, [233]}"));
      assertEquals("'harness@127.0.0.1'", beam.eval("node()"));
      assertTrue(
          assertThrows(AssertionError.class, () -> beam.eval("1 = 2"))
              .getMessage()
              .contains("badmatch"));
    }
  }

  /** With {@code -Dstarling.otp}, fails if the tests run on any other OTP release. */
  @Test
  void runsTheRequestedRelease() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("harness@127.0.0.1", "cookie", epmd.port())) {
      String release = beam.eval("list_to_integer(erlang:system_info(otp_release))");
      assertEquals(System.getProperty("starling.otp", release), release);
    }
  }

  @Test
  void processIsTheErlangNodeItself() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("harness@127.0.0.1", "cookie", epmd.port())) {
      assertEquals("\"" + beam.process().pid() + "\"", beam.eval("os:getpid()"));
    }
  }

  @Test
  void connectsTwoNodes() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam a = Beam.start("a@127.0.0.1", "cookie", epmd.port());
        Beam b = Beam.start("b@127.0.0.1", "cookie", epmd.port())) {
      assertEquals("pong", a.eval("net_adm:ping('b@127.0.0.1')"));
      assertEquals("['a@127.0.0.1']", b.eval("nodes()"));
    }
  }
}
