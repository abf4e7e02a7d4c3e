package check;

import static check.Instance.await;
import static check.Instance.require;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A service is upgraded from an earlier release while another service commands. Its jobs never run
 * on two instances. The arguments are the class path of that release, and {@code
 * --without-deputies} if it runs jobs only on the commander.
 */
public final class Upgrade {
  private static final Ledger LEDGER = new Ledger(Path.of("upgrade.ledger"));
  private static final String UNUSED = Instance.REACTIVE + "|security|jdbc";

  private Upgrade() {}

  private static Instance start(String name, int port, String application, String classPath)
      throws IOException {
    List<String> arguments =
        LEDGER.arguments(
            application,
            "--starling.name=" + name + "@127.0.0.1",
            "--starling.discovery.strategies=local-epmd",
            "--starling.voters=3");
    return Instance.start(name, "127.0.0.1", port, Instance.java(classPath, "mail.Mail", arguments))
        .awaitReady();
  }

  private static void promote(Instance instance, String name) {
    await(
        name + " commands",
        () ->
            instance.get("/promote").startsWith("200")
                && instance.get("/actuator/starling").contains("\"role\":\"commander\""));
  }

  public static void main(String[] args) throws IOException {
    String released = Instance.classPath(UNUSED + "|starling") + File.pathSeparator + args[0];
    boolean deputies = !List.of(args).contains("--without-deputies");
    String current = Instance.classPath(UNUSED);
    try (Instance old = start("old", 8081, "mail", released);
        Instance next = start("new", 8082, "mail", current);
        Instance shop = start("shop", 8083, "shop", current)) {
      promote(old, "old");
      LEDGER.awaitRuns("mail", "old");
      if (deputies) {
        LEDGER.awaitRuns("shop", "shop");
      } else {
        shop.awaitLog("the job shop/Mail.Jobs.poll may run nowhere");
      }
      promote(next, "new");
      LEDGER.awaitRuns("mail", "new");
      promote(old, "old");
      LEDGER.awaitRuns("mail", "old");

      promote(shop, "shop");
      LEDGER.awaitRuns("shop", "shop");
      int runs = LEDGER.runs("poll", "mail").size();
      if (deputies) {
        await("a deputy", () -> LEDGER.runs("poll", "mail").size() > runs);
      } else {
        await("a problem", () -> next.get("/actuator/starling").contains("commander-lacks-job"));
        require(LEDGER.runs("poll", "mail").size() == runs, "a deputy runs beside an old release");
      }

      old.stop();
      LEDGER.awaitRuns("mail", "new");
      await("no problem", () -> !next.get("/actuator/starling").contains("commander-lacks-job"));
      promote(next, "new");
      LEDGER.awaitRuns("shop", "shop");
      LEDGER.awaitRuns("mail", "new");
      LEDGER.requireRisingTokens("mail");
      LEDGER.requireRisingTokens("shop");
    }
    System.out.println("during an upgrade, each job runs on one instance, with rising tokens");
  }
}
