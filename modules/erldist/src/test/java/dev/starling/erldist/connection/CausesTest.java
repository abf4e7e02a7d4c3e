package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class CausesTest {
  @Test
  void describesExceptionsWithoutMessage() {
    assertEquals("no route to host", Causes.describe(new NoRouteToHostException()));
    IOException annotated = new IOException("null: /10.0.0.7:4369", new NoRouteToHostException());
    assertEquals("no route to host", Causes.describe(annotated));
    assertEquals(
        "Address already in use",
        Causes.describe(
            new IOException("bind(..) failed with error(-98): Address already in use")));
    assertEquals("closed channel", Causes.describe(new ClosedChannelException()));
    assertEquals("out of memory", Causes.describe(new OutOfMemoryError()));
    assertEquals(
        "no route to host", Causes.describe(new IOException(null, new NoRouteToHostException())));
  }

  @Test
  void explainsMessagesThatAreOnlyNames() {
    assertEquals("no such file: /x", Causes.describe(new NoSuchFileException("/x")));
    assertEquals("access denied: /x", Causes.describe(new AccessDeniedException("/x")));
    assertEquals("unknown host: h", Causes.describe(new UnknownHostException("h")));
    assertEquals(
        "h: Name or service not known",
        Causes.describe(new UnknownHostException("h: Name or service not known")));
  }

  @Test
  void usesTheFirstLineOfTheRootCause() {
    assertEquals(
        "broken",
        Causes.describe(
            new CompletionException(new UncheckedIOException(new IOException("broken\nat x")))));
  }
}
