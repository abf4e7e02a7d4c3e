package check;

import static check.Instance.await;
import static check.Instance.require;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Two of three voters crash. The third keeps serving, and an operator resets the voters. */
public final class LostMajority {
  private static final Ledger LEDGER = new Ledger(Path.of("majority.ledger"));
  private static final String RESET = "/actuator/starling/reset-voters";

  private LostMajority() {}

  private static Instance start(int number, String setting) throws IOException {
    return Instance.start(
        "voter" + number,
        "127.0.0.1",
        8080 + number,
        Instance.java(
            Instance.classPath(Instance.REACTIVE + "|security|jdbc"),
            "mail.Mail",
            LEDGER.arguments(
                "mail",
                setting,
                "--starling.name=voter" + number + "@127.0.0.1",
                "--starling.discovery.strategies=local-epmd",
                "--starling.voters=3")));
  }

  private static void requireRefusalWithoutVoters() throws IOException {
    List<String> arguments =
        LEDGER.arguments(
            "mail", "--spring.profiles.active=shedlock", "--starling.discovery.strategies=none");
    String classPath = Instance.classPath(Instance.REACTIVE + "|security|jdbc");
    try (Instance alone =
        Instance.start(
            "no-voters", "127.0.0.1", 8080, Instance.java(classPath, "mail.Mail", arguments))) {
      await("the start fails", () -> !alone.process().isAlive());
      require(
          Instance.read(alone.log()).contains("locked has @SchedulerLock, which needs a quorum"),
          "the failure does not name the method");
    }
  }

  public static void main(String[] args) throws IOException {
    requireRefusalWithoutVoters();
    try (Instance a = start(1, "--management.endpoint.starling.access=unrestricted").awaitReady();
        Instance b = start(2, "--spring.profiles.active=shedlock").awaitReady();
        Instance c = start(3, "--starling.ready-needs-majority=true").awaitReady()) {
      await("the listener runs after the election", () -> !LEDGER.runs("greet", "mail").isEmpty());
      b.awaitLog("set spring.task.scheduling.pool.size");
      require(!Instance.read(a.log()).contains("pool.size"), "a warning without ShedLock");
      await("three voters", () -> a.get("/actuator/metrics/starling.voters").contains(":3.0"));
      String unasked = b.send("POST", b.port(), RESET, "");
      require(unasked.matches("(?s)40[45].*"), "a reset without write access: " + unasked);
      require(a.send("POST", a.port(), RESET, "").startsWith("409"), "a reset that is not needed");

      b.close();
      c.close();
      await("the detail shows it", () -> a.get("/actuator/health").contains("\"majority\":false"));
      require(a.get("/actuator/health/readiness").startsWith("200"), "it is out of service");
      await(
          "the alert's metric",
          () -> a.get("/actuator/metrics/starling.voters.present").contains(":1.0"));
      a.awaitLog("POST " + RESET);
      await("the reset", () -> a.send("POST", a.port(), RESET, "").startsWith("200"));
      LEDGER.awaitRuns("mail", "voter1");
      LEDGER.requireRisingTokens("mail");
      require(!Instance.read(c.log()).contains("is not known"), "the property is not known");
    }
    System.out.println("without a majority it keeps serving, and Actuator resets the voters");
  }
}
