package dev.starling.discovery.tailscale;

import dev.starling.erldist.internal.Causes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the status from the local API of {@code tailscaled}: HTTP over a Unix socket. */
final class LocalApi implements StatusSource {
  private static final String REQUEST =
      "GET /localapi/v0/status HTTP/1.1\r\n"
          // tailscaled rejects other host names.
          + "Host: local-tailscaled.sock\r\n"
          + "Accept: application/json\r\n"
          + "Connection: close\r\n"
          + "\r\n";

  private final Path socket;

  LocalApi(Path socket) {
    this.socket = socket;
  }

  @Override
  public TailscaleStatus read(Duration limit) throws IOException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
        throw new IOException("connection refused");
      }
      try (InputStream answers = new ChannelInput(channel, deadlineNanos, limit)) {
        channel.write(ByteBuffer.wrap(REQUEST.getBytes(StandardCharsets.US_ASCII)));
        return TailscaleStatus.read(HttpResponseReader.readBody(new BufferedInputStream(answers)));
      }
    } catch (IOException e) {
      throw new IOException("tailscaled at " + socket + ": " + Causes.describe(e), e);
    }
  }
}
