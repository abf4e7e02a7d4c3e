package dev.starling.beam.recipes;

import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.StarlingException;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.recipes.RecipePage;
import dev.starling.testkit.recipes.RecipePage.Recipe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A voter that serves HTTP, and runs the programs of the page. */
final class JavaCaller extends Caller {
  static final String COOKIE = "recipes";

  private final Recipe bank;
  private final Recipe jobs;
  private final Recipe slots;
  private final Recipe settings;

  private JavaCaller(Ledger ledger, RecipePage page, Swarm swarm) {
    super(ledger);
    bank = page.create("Bank", swarm);
    jobs = page.create("Jobs", swarm);
    slots = page.create("Slots", swarm, SLOTS);
    settings = page.create("Settings", swarm);
  }

  /** Takes the folder of the test, the names of node and caller, and the ports of epmd and HTTP. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path folder = Path.of(args[0]);
    Swarm swarm =
        Swarm.builder()
            .name(args[1] + "@127.0.0.1")
            .cookie(COOKIE)
            .epmdPort(Integer.parseInt(args[3]))
            .dataDirectory(folder.resolve(args[1]))
            .discovery("epmd", Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.1"))
            .quorum(Quorum.majorityOf(3))
            .lease(Duration.ofSeconds(2))
            .start();
    var _ = SwarmServer.builder(swarm).http("127.0.0.1:" + args[4]).start();
    swarm.awaitReady(Duration.ofMinutes(2));
    Ledger ledger = new Ledger(folder, args[2]);
    RecipePage page = RecipePage.compiledIn(folder.resolve("page"));
    JavaCaller caller = new JavaCaller(ledger, page, swarm);
    for (String account : ACCOUNTS) {
      caller.insist(() -> call(caller.bank, "open", account, OPENING_BALANCE));
    }
    Consumer<Map<String, String>> listener = all -> ledger.write("heard", joined(all.values()));
    caller.insist(() -> call(caller.settings, "follow", "db/", listener));
    Recipe registry = page.create("Registry", swarm, "billing");
    Set<String> addresses = ConcurrentHashMap.newKeySet();
    call(registry, "follow", addresses);
    caller.repeat(
        false,
        500,
        () -> {
          ledger.write("instances", joined(addresses));
          ledger.write("voters", swarm.topology().voters().seats().size());
          swarm.topology().commander().ifPresent(it -> ledger.write("leader", it.node().charAt(0)));
          call(registry, "keepRegistered", ledger.caller());
        });
    caller.start();
    // The input ends with the test's process.
    var _ = System.in.read();
    System.exit(0);
  }

  private void insist(Step step) throws InterruptedException {
    while (true) {
      try {
        step.run();
        return;
      } catch (Failure failure) {
        ledger.write("failed", failure.getMessage());
        Thread.sleep(100);
      }
    }
  }

  private static Object call(Recipe recipe, String method, Object... arguments) {
    try {
      return recipe.call(method, arguments);
    } catch (StarlingException e) {
      throw new Failure(e instanceof OutcomeUnknownException, method + " " + e);
    }
  }

  @Override
  boolean transfer(String id, String from, String to, long cents) {
    return (Boolean) call(bank, "transfer", id, from, to, cents);
  }

  @Override
  Collection<?> balances() {
    return ((Map<?, ?>) call(bank, "balances")).values();
  }

  @Override
  void submit(String job) {
    call(jobs, "submit", job, job);
  }

  @Override
  void work() {
    List<String> results = new ArrayList<>();
    UnaryOperator<String> task =
        job -> {
          results.add(runJob(job));
          return results.getLast();
        };
    Object finished = call(jobs, "work", task);
    if (!results.isEmpty()) {
      ledger.write("finished", finished, joined(results));
    }
  }

  @Override
  void useSlot() throws InterruptedException {
    if (!(((Optional<?>) call(slots, "tryTake", "acme")).orElse(null) instanceof Lease lease)) {
      ledger.write("full", "-");
      return;
    }
    try (lease) {
      long from = Ledger.now();
      Thread.sleep(SLOT_TIME);
      long to = Ledger.now();
      if (lease.isCurrent()) {
        ledger.write("slot", from, to);
      }
    }
  }

  @Override
  void configure(Map<String, String> values) {
    call(settings, "change", values);
  }
}
