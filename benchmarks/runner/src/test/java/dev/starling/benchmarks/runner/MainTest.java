package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class MainTest {
  @Test
  void theShortRunOmitsSlowWork() throws IOException {
    Main main = parse("--short");
    assertTrue(main.selectedRows().contains(Row.ONE_WAY));
    assertFalse(main.selectedRows().contains(Row.SIMULATION));
    assertFalse(main.selectedContenders(Row.CLUSTER).contains(Contender.STARLING_C1));
    assertFalse(main.selectedContenders(Row.CLUSTER).contains(Contender.PEKKO));
    assertFalse(main.selectedContenders(Row.REPLICATION).contains(Contender.STARLING_WARM));
    assertFalse(main.selectedContenders(Row.REPLICATION).contains(Contender.PEKKO_MAP));
    assertFalse(main.selectedContenders(Row.ONE_WAY).contains(Contender.PEKKO));
    assertTrue(main.selectedContenders(Row.REPLICATION).contains(Contender.PEKKO));
  }

  @Test
  void theShortRunMeasuresWhatTheUserNames() throws IOException {
    Main main = parse("--short --rows cluster-of-9 --contenders starling-c1,pekko");
    assertEquals(Set.of(Row.CLUSTER_OF_9), main.selectedRows());
    assertEquals(
        Set.of(Contender.STARLING_C1, Contender.PEKKO), main.selectedContenders(Row.CLUSTER_OF_9));
  }

  @Test
  void conflictingOptionsAreRefused() {
    for (String options : List.of("--short --pairs 3", "--quick --pairs 3", "--short --quick")) {
      assertEquals(
          "use only one of --pairs, --short and --quick",
          assertThrows(ParameterException.class, parse(options)::effort).getMessage());
    }
  }

  @Test
  void fewerThanFiveSamplesAreNeverWritten() {
    for (String options : List.of("--quick", "--short", "--pairs 4")) {
      String message =
          assertThrows(ParameterException.class, parse(options + " --write")::effort).getMessage();
      assertTrue(message.startsWith("--write needs at least 5 samples"), message);
    }
    assertEquals(5, parse("--write").effort().pairs());
  }

  @Test
  void aRunThatWritesMeasuresThePublishedRowsWithAllPeers() throws IOException {
    Main main = parse("--write");
    assertTrue(main.selectedRows().contains(Row.TOPIC));
    assertFalse(main.selectedRows().contains(Row.SIMULATION));
    assertTrue(main.selectedContenders(Row.CLUSTER).contains(Contender.SCALECUBE));
    assertFalse(main.selectedContenders(Row.CLUSTER).contains(Contender.STARLING_C1));
    assertThrows(ParameterException.class, parse("--write --contenders starling")::effort);
  }

  private static Main parse(String options) {
    return CommandLine.populateCommand(new Main(), ("--root ../.. " + options).split(" ", -1));
  }
}
