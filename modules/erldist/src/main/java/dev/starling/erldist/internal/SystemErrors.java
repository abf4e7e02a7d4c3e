package dev.starling.erldist.internal;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;

/**
 * Recognizes errors of the operating system in any language.
 *
 * <p>The JDK reports several errors with the same class, and with the message of the C library,
 * which is in the language of the machine. If a message is not the English one, this class causes
 * the error itself, inside this process, and compares the two messages.
 */
public final class SystemErrors {
  /** Linux refuses at once. Systems that stay silent instead do not translate their messages. */
  private static final int PROBE_MILLIS = 100;

  private SystemErrors() {}

  private interface Probe {
    void fail() throws IOException;
  }

  /** Returns whether a host has answered that nothing listens at a port. */
  public static boolean isRefused(Throwable error) {
    if (!(error instanceof ConnectException)) {
      return false;
    }
    String message = String.valueOf(error.getMessage());
    if (message.contains(" failed with error(") && Epoll.isAvailable()) {
      return message.contains("(" + Errors.ERROR_ECONNREFUSED_NEGATIVE + ")");
    }
    return message.contains("Connection refused") || isLike(message, SystemErrors::beRefused);
  }

  /** Returns whether a read failed because the peer's system had dropped the connection. */
  public static boolean isReset(Throwable error) {
    // This message is the JDK's own, and is never translated.
    return error instanceof Errors.NativeIoException e
        ? e.expectedErr() == Errors.ERRNO_ECONNRESET_NEGATIVE
        : error instanceof IOException && "Connection reset".equals(error.getMessage());
  }

  /** Returns whether a write failed because nobody reads the pipe any more. */
  public static boolean isBrokenPipe(IOException error) {
    String message = String.valueOf(error.getMessage());
    return message.contains("Broken pipe") || isLike(message, SystemErrors::breakPipe);
  }

  private static boolean isLike(String message, Probe probe) {
    try {
      probe.fail();
      return false;
    } catch (IOException e) {
      // An address may follow the colon.
      String words = String.valueOf(e.getMessage()).split(":", -1)[0];
      return !words.isEmpty() && message.contains(words);
    }
  }

  private static void beRefused() throws IOException {
    try (Socket deaf = new Socket(Proxy.NO_PROXY);
        Socket caller = new Socket(Proxy.NO_PROXY)) {
      deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      caller.connect(deaf.getLocalSocketAddress(), PROBE_MILLIS);
    }
  }

  private static void breakPipe() throws IOException {
    Pipe pipe = Pipe.open();
    try (Pipe.SinkChannel sink = pipe.sink()) {
      pipe.source().close();
      sink.write(ByteBuffer.allocate(1));
    }
  }
}
