package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.erldist.connection.contract.Cookie;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CookieInFileTest {
  private static final Cookie FIRST = Cookie.of("first");
  private static final Cookie SECOND = Cookie.of("second");

  @TempDir Path directory;

  @Test
  void theFormerCookieIsValidForAnHour() throws IOException {
    AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    Path file = directory.resolve("cookie");
    write(file, "first");
    CookieInFile cookie = new CookieInFile(file, nanos::get);
    assertEquals(List.of(FIRST), cookie.get());

    write(file, "second\n");
    cookie.refresh();
    assertEquals(List.of(SECOND, FIRST), cookie.get());
    Files.delete(file);
    cookie.refresh();
    assertEquals(List.of(SECOND, FIRST), cookie.get());

    write(file, "second");
    nanos.addAndGet(Duration.ofMinutes(59).toNanos());
    cookie.refresh();
    assertEquals(List.of(SECOND, FIRST), cookie.get());
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    cookie.refresh();
    assertEquals(List.of(SECOND), cookie.get());
  }

  @Test
  void aPipeIsReadOnce() throws Exception {
    Path pipe = directory.resolve("pipe");
    assumeTrue(
        new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0,
        "mkfifo cannot create a named pipe");
    CompletableFuture<Void> written =
        CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> write(pipe, "first")));
    CookieInFile cookie = new CookieInFile(pipe, System::nanoTime);
    written.get();
    cookie.refresh(); // Would wait for ever if it opened the pipe.
    assertEquals(List.of(FIRST), cookie.get());
  }

  private static void write(Path file, String cookie) throws IOException {
    Files.writeString(file, cookie);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
