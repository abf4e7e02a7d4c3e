package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.FaultyPath;
import dev.starling.erldist.connection.RecordingHandler;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A drone reaches its base over a radio, and prefers Wi-Fi. */
@Tag("slow")
class PreferredPathsTest {
  private static final String BASE = "base@127.0.0.1";
  private static final Duration LONG = Duration.ofMinutes(5);

  private final TestNode drone = node("drone@127.0.0.1", 10);
  private final TestNode base = node(BASE, 11);
  private final FaultyPath wifi = new FaultyPath(drone, base);
  private final FaultyPath radio = new FaultyPath(drone, base);
  private final List<Term> sent = new ArrayList<>();
  private final TcpConnection connection;

  PreferredPathsTest() throws IOException {
    connection = (TcpConnection) Await.result(drone.endpoint.connectAt(address(radio)));
    Await.result(drone.endpoint.connectAt(address(wifi)));
    base.onLoop(() -> ((TcpConnection) base.handler.connected.get(0)).leaveDialsToPeer());
  }

  private static TestNode node(String name, int creation) {
    return TestNode.start(
        name,
        options ->
            options
                .resumeWithin(LONG)
                .connectTimeout(LONG)
                .handshakeTimeout(LONG)
                .creation(creation));
  }

  private static String address(FaultyPath path) {
    return "127.0.0.1:" + path.port();
  }

  @AfterEach
  void close() throws IOException {
    drone.close();
    base.close();
    wifi.close();
    radio.close();
  }

  private void preferWifi() {
    drone.onLoop(() ->
        connection.preferInOrder(List.of(address(wifi), address(radio)), Duration.ofMillis(5)));
  }

  private void sendUntilOn(FaultyPath path) {
    AtomicInteger port = new AtomicInteger();
    Await.until(
        "the connection is there",
        () -> {
          send();
          drone.onLoop(() -> {
            if (!connection.isInterrupted()) {
              port.set(((InetSocketAddress) connection.channel().remoteAddress()).getPort());
            }
          });
          return port.get() == path.port();
        });
    for (TestNode to : List.of(drone, base)) {
      Await.until("all arrive", () -> to.handler.messages.size() >= sent.size());
      assertEquals(
          sent, to.handler.messages.stream().map(RecordingHandler.Message::payload).toList());
      assertEquals(1, to.handler.events.size(), to.handler.events::toString);
    }
  }

  private void send() {
    Term number = IntegerTerm.of(sent.size());
    sent.add(number);
    for (TestNode from : List.of(drone, base)) {
      Pid sender = new Pid(Atom.of(from.name), 1, 0, 1);
      TupleTerm control = TupleTerm.of(IntegerTerm.of(6), sender, Atom.EMPTY, Atom.of("x"));
      from.onLoop(() -> from.handler.connected.get(0).send(control, number));
    }
  }

  @Test
  void itReturnsAfterEachOutageAndLosesNothing() {
    try (TestNode other = node("other@127.0.0.1", 12)) {
      preferWifi();
      sendUntilOn(wifi);
      for (int outage = 0; outage < 2; outage++) {
        wifi.balance(other);
        wifi.reset();
        sendUntilOn(radio);
        radio.silence();
        wifi.balance(base);
        sendUntilOn(wifi);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"other@127.0.0.1", BASE})
  void anotherNodeOrProcessAtTheEarlierAddressCostsNothing(String name) {
    try (TestNode other = node(name, 12)) {
      wifi.balance(other);
      int before = wifi.sockets();
      preferWifi();
      Await.until("a move has failed", () -> wifi.sockets() > before + PathTrial.PROBES + 1);
      sendUntilOn(radio);
      assertEquals(List.of(), other.handler.events);
    }
  }

  @Test
  void aMoveThatHangsDoesNotHoldUpAResumption() {
    wifi.setDown(true);
    preferWifi();
    Await.until("the move has begun", () -> wifi.sockets() > PathTrial.PROBES + 1);
    radio.reset();
    sendUntilOn(radio);
  }
}
