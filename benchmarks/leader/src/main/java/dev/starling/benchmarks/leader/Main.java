package dev.starling.benchmarks.leader;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Measures one election after the other. The arguments are the numbers of kills and rollouts. */
final class Main {
  private Main() {}

  public static void main(String[] arguments) throws Exception {
    int kills = Integer.parseInt(arguments[0]);
    int rollouts = Integer.parseInt(arguments[1]);
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    System.out.println(
        "| without a leader | runs | median | least | most | median in leases | load |");
    System.out.println("| --- | --- | --- | --- | --- | --- | --- |");

    Candidates starling = new Candidates(new StarlingElection());
    measure("rolling deployment, Starling", rollouts, starling::rollOut);
    measure("`kill -9`, Starling", kills, starling::killLeader);
    Processes.killAll();
    measure("`kill -9`, etcd", kills, new Candidates(new EtcdElection())::killLeader);
    Processes.killAll();
    measure("`kill -9`, Curator", kills, new Candidates(new CuratorElection())::killLeader);
  }

  private static void measure(String row, int runs, Callable<Duration> run) throws Exception {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < runs; i++) {
      millis.add(run.call().toMillis());
    }
    if (millis.isEmpty()) {
      return;
    }
    millis.sort(null);
    long median = (millis.get((runs - 1) / 2) + millis.get(runs / 2)) / 2;
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %d ms | %d ms | %d ms | %.3f | %.1f |%n",
        row,
        runs,
        median,
        millis.get(0),
        millis.get(runs - 1),
        (double) median / Election.LEASE.toMillis(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }
}
