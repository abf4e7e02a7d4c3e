package dev.starling.core.session;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.api.Rights;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionFeaturesTest {
  @Test
  void aPeerGetsOnlyMessagesOfFeaturesThatItHasAnnounced() {
    Session session =
        new Session(new ConnectedPeer("b@127.0.0.1", 1, true, true, 0), Rights.NONE, 0, 0);
    Message fetch = new LockMessage.Fetch(1, 0, 0);
    assertNotNull(session.readable(fetch), "its hello has not arrived");

    session.protocol = ProtocolNumber.CURRENT;
    session.features = Feature.named(List.of("overlay", "later"));
    assertNull(session.readable(fetch));
    assertNotNull(session.readable(new OverlayMessage.Offer()));
    assertNotNull(session.readable(new SessionMessage.Ping(1, 0)));
  }
}
