package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.internal.Listening;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandshakePlacesTest {
  private static final class Base extends RecordingHandler implements Listening, Callers {
    private final int spared;

    Base(int spared) {
      this.spared = spared;
    }

    @Override
    public boolean listens() {
      return true;
    }

    @Override
    public Callers callers() {
      return this;
    }

    @Override
    public boolean includes(String node) {
      return node.startsWith("truck");
    }

    @Override
    public int sparedHandshakes() {
      return spared;
    }

    @Override
    public int maxSockets() {
      return 4;
    }
  }

  @Test
  void theUsualPlacesDoNotDependOnTheEstimateOfFiles() throws IOException {
    List<RawPeer> peers = new ArrayList<>();
    try (TestNode node =
        TestNode.startWithHandler("m@127.0.0.1", new Base(2), it -> it.maxHandshakes(8))) {
      for (int i = 0; i < 8; i++) {
        peers.add(RawPeer.dial(node).sendName("truck" + i + "@127.0.0.1", 1));
        peers.get(i).expectStatus("ok");
      }
      peers.get(3).finishDialing();
      node.handler.awaitEvents("connected truck3@127.0.0.1");
    } finally {
      for (RawPeer peer : peers) {
        peer.close();
      }
    }
  }

  /** With 256 further places, the files run out first. */
  @ParameterizedTest
  @ValueSource(ints = {2, 256})
  void theOldestHandshakeAndThatOfABaseOutlastAStorm(int spared) throws IOException {
    List<RawPeer> peers = new ArrayList<>();
    try (TestNode node =
        TestNode.startWithHandler("m@127.0.0.1", new Base(spared), it -> it.maxHandshakes(2))) {
      for (int i = 0; i < 20; i++) {
        peers.add(RawPeer.dial(node).sendName((i == 5 ? "base" : "truck" + i) + "@127.0.0.1", 1));
        peers.get(i).expectStatus("ok");
      }
      peers.get(0).finishDialing();
      peers.get(5).finishDialing();
      node.handler.awaitEvents("connected truck0@127.0.0.1", "connected base@127.0.0.1");
      assertThrows(IOException.class, () -> peers.get(6).finishDialing());
    } finally {
      for (RawPeer peer : peers) {
        peer.close();
      }
    }
  }
}
