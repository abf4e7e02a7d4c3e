package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.starling.beam.support.ShapedLink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes behind a {@link ShapedLink} speak the same protocol as without it. */
@Tag("full")
class ShapedLinkTest {
  @Test
  void passesTheAnnouncementOfResumption() throws IOException {
    byte[] name = {0, 5, 'N', 'R', 's', 'm', '1'};
    try (ServerSocket target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ShapedLink link = new ShapedLink(target.getLocalPort(), 1 << 16);
        Socket near = new Socket(target.getInetAddress(), link.port());
        Socket far = target.accept()) {
      near.getOutputStream().write(name);

      assertArrayEquals(name, far.getInputStream().readNBytes(name.length));
    }
  }
}
