package check;

import static check.Instance.await;
import static check.Instance.require;

import dev.starling.core.api.Token;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The runs of the jobs of {@code mail.Mail}, which all its instances append to one file. */
record Ledger(Path file) {
  /** Returns the arguments of an instance that writes here, and shows all through Actuator. */
  List<String> arguments(String application, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.add("--ledger=" + file);
    all.add("--spring.application.name=" + application);
    all.add("--management.endpoints.web.exposure.include=*");
    all.add("--management.endpoint.health.show-details=always");
    return all;
  }

  List<Token> runs(String job, String application) {
    return Instance.read(file)
        .lines()
        .filter(line -> line.startsWith(job + " " + application + " "))
        .map(line -> Token.parse(line.split(" ")[2]))
        .toList();
  }

  /** Waits until both scheduled jobs have run again, on a node whose name begins with a text. */
  void awaitRuns(String application, String node) {
    for (String job : List.of("poll", "send")) {
      int before = runs(job, application).size();
      await(
          job + " of " + application + " runs on " + node,
          () ->
              runs(job, application).stream()
                  .skip(before)
                  .anyMatch(run -> run.node().startsWith(node)));
    }
  }

  /** A token that falls shows two instances that have run a job at the same time. */
  void requireRisingTokens(String application) {
    for (String job : List.of("poll", "send")) {
      List<Token> runs = runs(job, application);
      require(runs.equals(runs.stream().sorted().toList()), "a token of " + job + " falls");
    }
  }
}
