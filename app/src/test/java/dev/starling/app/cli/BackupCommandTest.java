package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.text.ProgressLine;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.server.backup.BackupWriter;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves the data of one node, and restores it on another that has never met the first. */
@Tag("slow")
class BackupCommandTest {
  private static final Value.Dictionary VALUE =
      Value.map(Map.of("text", Value.of("ü\n"), "bytes", Value.of("x"), "n", Value.of(1.0)));

  @TempDir private Path folder;

  private static SwarmServer node(String name) throws IOException {
    int epmdPort;
    epmdPort = Ports.free();
    return SwarmServer.builder(
            Swarm.builder().name(name + "@127.0.0.1").cookie("backup").epmdPort(epmdPort)::start)
        .http("127.0.0.1:0")
        .start();
  }

  private static void done(CompletionStage<?> write) throws Exception {
    write.toCompletableFuture().get(10, TimeUnit.SECONDS);
  }

  private static void fill(Swarm swarm) throws Exception {
    done(swarm.overlay().updateEntity("a/b c", VALUE));
    done(swarm.overlay().addWaypoint(Value.map(Map.of("id", Value.of("w"), "x", Value.of(1)))));
    done(swarm.overlay().addAnnotation("note", VALUE));
    done(swarm.map("prices", String.class, Value.class).put("ACME", VALUE));
    done(swarm.map("prices", String.class, Value.class).put("B", VALUE, Duration.ofDays(1)));
    done(swarm.set("blocked", String.class).add("203.0.113.7"));
    done(swarm.counter("hits").add(5));
    done(swarm.counter("hits").subtract(2));
  }

  @Test
  void aNodeThatWaitsForItsSwarmLeavesTheFileAsItIs() throws Exception {
    Path file = Files.writeString(folder.resolve("saved"), "last night");
    SwarmBuilder empty =
        Swarm.builder().name("a@127.0.0.1").cookie("backup").epmdPort(Ports.free()).joinOnly(true);
    try (SwarmServer a = SwarmServer.builder(empty::start).http("127.0.0.1:0").start()) {
      Run refused = Run.of("backup", "--url=" + a.url(), file.toString());
      assertEquals(1, refused.exitCode());
      assertTrue(refused.err().contains("--incomplete"), refused.err());
      assertEquals("last night", Files.readString(file));
      URL direct = URI.create(a.url() + "/api/v1/backup").toURL();
      assertEquals(409, ((HttpURLConnection) direct.openConnection()).getResponseCode());

      Run forced = Run.of("backup", "--url=" + a.url(), "--incomplete", file.toString());
      assertEquals(0, forced.exitCode(), forced.err());
      assertTrue(Files.readString(file).contains("a@127.0.0.1"));
    }
  }

  @Test
  void aNodeThatHasEndedBeforeItsSearchCanStillBeSaved() throws Exception {
    Swarm node =
        Swarm.builder()
            .name("a@127.0.0.1")
            .cookie("backup")
            .epmdPort(Ports.free())
            .discovery("epmd", Map.of("hosts", "b@127.0.0.1"))
            .start();
    try (node) {
      fill(node);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write(node, out);
    assertTrue(out.toString(StandardCharsets.UTF_8).contains("ACME"));
  }

  @Test
  @Tag("smoke")
  void anEmptySwarmReceivesWhatWasSaved() throws Exception {
    Path file = folder.resolve("saved");
    OverlaySnapshot before;
    try (SwarmServer a = node("a")) {
      fill(a.swarm());
      before = a.swarm().overlay().snapshot();
      assertEquals(
          new Run(0, "saved 7 entries of a@127.0.0.1 in " + file + "\n", ""),
          Run.of("backup", file.toString(), "--url", a.url().toString()));
    }
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(file), files.toList());
    }

    try (SwarmServer b = node("b")) {
      String url = b.url().toString();
      assertEquals(
          new Run(
              0,
              "restored 6 values; 0 were there already\nrestored 1 counters; 0 were there already\n",
              ""),
          Run.of("restore", file.toString(), "--url", url));
      Swarm swarm = b.swarm();
      assertEquals(before.entities(), swarm.overlay().snapshot().entities());
      assertEquals(before.waypoints(), swarm.overlay().snapshot().waypoints());
      assertEquals(before.annotations(), swarm.overlay().snapshot().annotations());
      assertEquals(
          Map.of("ACME", VALUE, "B", VALUE),
          swarm.map("prices", String.class, Value.class).entries());
      assertEquals(Set.of("203.0.113.7"), swarm.set("blocked", String.class).elements());
      assertEquals(3, swarm.counter("hits").value());

      done(swarm.counter("hits").add(10));
      done(swarm.overlay().updateEntity("a/b c", Value.map(Map.of())));
      Run again = Run.of("restore", file.toString(), "--url", url);
      assertEquals(
          "restored 0 values; 6 were there already\nrestored 0 counters; 1 were there already\n",
          again.out());
      assertEquals(13, swarm.counter("hits").value());
      Run.of("restore", file.toString(), "--overwrite", "--url", url);
      assertEquals(VALUE, swarm.overlay().snapshot().entity("a/b c"));
      assertEquals(3, swarm.counter("hits").value());
    }
  }

  @Test
  void aFileThatIsIncompleteIsRefused() throws Exception {
    Path file = folder.resolve("saved");
    try (SwarmServer a = node("a")) {
      fill(a.swarm());
      Run.of("backup", file.toString(), "--url", a.url().toString());
      List<String> lines = Files.readAllLines(file);
      Files.write(file, lines.subList(0, lines.size() - 1));
      Run cut = Run.of("restore", file.toString(), "--url", a.url().toString());
      assertEquals(1, cut.exitCode());
      assertTrue(cut.err().contains("is incomplete"), cut.err());
      Files.writeString(file, "{\"backup\":12}\n");
      Run later = Run.of("restore", file.toString(), "--url", a.url().toString());
      assertTrue(later.err().contains("in format 12"), later.err());

      Files.writeString(file, "something else\n");
      Run other = Run.of("restore", file.toString(), "--url", a.url().toString());
      assertTrue(other.err().contains("is no backup"), other.err());
      if (Files.exists(Path.of("/dev/zero"))) {
        Run endless = Run.of("restore", "/dev/zero", "--url", a.url().toString());
        assertTrue(endless.err().contains("is no backup"), endless.err());
      }
    }
    Path missing = folder.resolve("saved-later");
    assertEquals(3, Run.of("backup", missing.toString(), "--url", "http://127.0.0.1:1").exitCode());
    assertFalse(Files.exists(missing));
  }

  @Test
  void namesWhatIsWrongWithThePathBeforeItAsksTheNode() {
    Run toFolder = Run.of("backup", folder + "/", "--url", "http://127.0.0.1:1");
    assertEquals(1, toFolder.exitCode());
    assertTrue(toFolder.err().contains(folder + " is a folder; name a file"), toFolder.err());

    Run nowhere = Run.of("backup", folder + "/no/file", "--url", "http://127.0.0.1:1");
    assertTrue(nowhere.err().contains("there is no folder " + folder + "/no"), nowhere.err());
  }

  @Test
  void valuesAloneLeaveTheOldWritersBehind() throws Exception {
    String file = folder.resolve("saved").toString();
    try (SwarmServer a = node("a")) {
      done(a.swarm().set("admins", String.class).add("eve"));
      done(a.swarm().counter("hits").add(7));
      Run.of("backup", file, "--url", a.url().toString());
    }
    try (SwarmServer b = node("b")) {
      for (int i = 0; i < 2; i++) {
        Run run = Run.of("restore", file, "--values-only", "--url", b.url().toString());
        assertEquals(0, run.exitCode(), run.toString());
      }

      assertEquals(Set.of("eve"), b.swarm().set("admins", String.class).elements());
      assertEquals(7, b.swarm().counter("hits").value());
      assertEquals(1, b.swarm().overlay().snapshot().store().vector().size());
    }
  }

  @Test
  void whatWasRemovedComesBackUnlessItShouldNot() throws Exception {
    String file = folder.resolve("saved").toString();
    try (SwarmServer a = node("a")) {
      String url = a.url().toString();
      SharedSet<String> admins = a.swarm().set("admins", String.class);
      done(admins.add("eve"));
      Run.of("backup", file, "--url", url);
      done(admins.remove("eve"));

      assertEquals(
          new Run(0, "restored 0 values; 0 were there already; 1 stay removed\n", ""),
          Run.of("restore", file, "--keep-removals", "--url", url));
      assertEquals(Set.of(), admins.elements());
      assertEquals(
          new Run(0, "restored 1 values; 0 were there already\n", ""),
          Run.of("restore", file, "--url", url));
      assertEquals(Set.of("eve"), admins.elements());
    }
  }

  @Test
  void progressIsPrintedEveryTwoSeconds() {
    StringWriter err = new StringWriter();
    AtomicLong nanos = new AtomicLong();
    ProgressLine progress = new ProgressLine(new PrintWriter(err), nanos::get);

    for (int second = 1; second <= 5; second++) {
      long bytes = (long) second << 20;
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
      progress.report(() -> TypedValues.sizeText(bytes));
    }

    assertEquals(List.of("2 MiB", "4 MiB"), err.toString().lines().toList());
  }
}
