package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Not concurrent, because a doctor notes the warnings of the whole process. */
@Tag("full")
class DoctorRightsTest {
  @ParameterizedTest
  @CsvSource({"doctor-*@* all, true", "a@* restricted, false", "*@* restricted, false"})
  void appliesTheRightsUnlessTheyAreThoseOfARestrictedLeaf(
      String line, boolean applies, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("rights"), line);
    String name = "examined@127.0.0.1";
    try (Swarm other = Swarm.builder().name(name).listen("127.0.0.1").cookie("right").start()) {
      Run run =
          Run.of(
              "doctor",
              other.self().name(),
              "--name",
              "a@127.0.0.1",
              "--strategy",
              "epmd",
              "--hosts",
              name,
              "--cookie",
              "right",
              "--rights-file",
              file.toString());
      assertTrue(run.out().contains("passes in both directions"), run.out() + run.err());
      assertEquals(applies, run.err().contains("do not grant it"), run.err());
    }
  }
}
