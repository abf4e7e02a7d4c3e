package dev.starling.beam.support;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import dev.starling.erldist.node.NodeListener;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts Starling nodes for tests, and waits for their events. */
public final class ErlNodes {
  public static final String COOKIE = "secret";

  private ErlNodes() {}

  /** Returns a builder for a loopback node that uses the EPMD at {@code epmdPort}. */
  public static ErlNodeBuilder builder(String name, int epmdPort) {
    return ErlNode.builder(name, Cookie.of(COOKIE)).epmd(EpmdPolicy.EXTERNAL).epmdPort(epmdPort);
  }

  public static ErlNode start(String name, int epmdPort) throws Exception {
    return get(builder(name, epmdPort).build().start());
  }

  public static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  /** Returns the exception with which {@code stage} failed. */
  public static Throwable failure(CompletionStage<?> stage)
      throws InterruptedException, TimeoutException {
    try {
      Object result = stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
      throw new AssertionError("did not fail, but returned " + result);
    } catch (ExecutionException e) {
      return e.getCause();
    }
  }

  /** Records which nodes connected and disconnected. */
  public static final class Recorder implements NodeListener {
    public final List<String> events = new CopyOnWriteArrayList<>();

    @Override
    public void up(PeerInfo peer) {
      events.add("up " + peer.node());
    }

    @Override
    public void down(PeerInfo peer, CloseReason reason) {
      events.add("down " + peer.node() + " " + reason);
    }
  }
}
