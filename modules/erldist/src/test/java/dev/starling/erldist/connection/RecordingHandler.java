package dev.starling.erldist.connection;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Records the events of an endpoint, in order. */
public class RecordingHandler implements DistHandler {
  public record Message(Connection connection, TupleTerm control, @Nullable Term payload) {}

  /** One line for each {@code connected} and {@code closed}. */
  public final List<String> events = new CopyOnWriteArrayList<>();

  public final List<Connection> connected = new CopyOnWriteArrayList<>();
  public final List<Message> messages = new CopyOnWriteArrayList<>();

  /** The control messages whose payload was dropped. */
  final List<@Nullable TupleTerm> lost = new CopyOnWriteArrayList<>();

  volatile int writableCalls;

  @Override
  public void connected(Connection connection) {
    connected.add(connection);
    events.add("connected " + connection.peer().node());
  }

  @Override
  public void received(Connection connection, TupleTerm control, @Nullable Term payload) {
    messages.add(new Message(connection, control, payload));
  }

  @Override
  public void lost(Connection connection, @Nullable TupleTerm control) {
    lost.add(control);
  }

  @Override
  public void closed(Connection connection, CloseReason reason) {
    events.add("closed " + connection.peer().node() + " " + reason);
  }

  @Override
  public void writable(Connection connection) {
    writableCalls++;
  }

  public void awaitEvents(String... expected) {
    Await.until(
        "events are " + List.of(expected) + ", not " + events,
        () -> events.equals(List.of(expected)));
  }

  public void awaitEvent(String expected) {
    Await.until("there is " + expected + " in " + events, () -> events.contains(expected));
  }
}
