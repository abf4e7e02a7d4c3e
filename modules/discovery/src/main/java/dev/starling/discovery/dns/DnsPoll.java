package dev.starling.discovery.dns;

import dev.starling.discovery.Poller;
import dev.starling.discovery.dns.DnsLookup.Outcome;
import dev.starling.discovery.dns.DnsLookup.Question;
import dev.starling.discovery.internal.EmptyListException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Looks up all queries, and asks the questions whose cached response has expired. */
final class DnsPoll implements Poller.Source {
  private final String basename;
  private final NameServers servers;
  private final SystemFiles system;
  private final List<DnsQuery> queries;
  private final DnsLookup lookup;
  private final LongSupplier nanoClock;
  private final Map<Question, Cached> cache = new HashMap<>();

  private record Cached(Outcome outcome, long untilNanos) {}

  DnsPoll(
      String basename,
      NameServers servers,
      SystemFiles system,
      List<DnsQuery> queries,
      Duration timeout,
      LongSupplier nanoClock) {
    this.basename = basename;
    this.servers = servers;
    this.system = system;
    this.queries = queries;
    this.lookup = new DnsLookup(timeout);
    this.nanoClock = nanoClock;
  }

  /** Reads the files of the system each time, because the network may have changed. */
  @Override
  public void poll(Consumer<String> found) throws IOException, InterruptedException {
    Map<DnsQuery, Set<String>> listed =
        servers.equals(NameServers.SYSTEM) ? system.hosts(queries) : Map.of();
    listed.values().forEach(hosts -> report(hosts, found));

    ResolvConf settings = servers.applyTo(system.resolvConf());
    List<Search> searches = queries.stream().map(query -> new Search(query, settings)).toList();
    run(searches, settings, found);

    List<String> failures =
        searches.stream()
            .filter(search -> !listed.containsKey(search.query()))
            .flatMap(search -> search.failures().stream())
            .distinct()
            .toList();
    if (!failures.isEmpty()) {
      String text = String.join("; ", failures) + settings.hint();
      throw searches.stream().allMatch(Search::isAnswered)
          ? new EmptyListException(text)
          : new IOException(text);
    }
  }

  /** Runs the searches side by side. Each goes as far as it can before the servers are asked. */
  private void run(List<Search> searches, ResolvConf settings, Consumer<String> found)
      throws InterruptedException {
    List<InetSocketAddress> order = new ArrayList<>(settings.servers());
    long nowNanos = nanoClock.getAsLong();
    cache.values().removeIf(answer -> answer.untilNanos - nowNanos <= 0);
    Map<Question, Outcome> known = new HashMap<>();
    cache.forEach((question, answer) -> known.put(question, answer.outcome));
    while (true) {
      Set<Question> open = new LinkedHashSet<>();
      for (Search search : searches) {
        while (!search.questions().isEmpty() && known.keySet().containsAll(search.questions())) {
          report(search.advance(known), found);
        }
        open.addAll(search.questions());
      }
      open.removeAll(known.keySet());
      if (open.isEmpty()) {
        return;
      }
      for (var asked : lookup.query(order, settings.asking(), List.copyOf(open)).entrySet()) {
        known.put(asked.getKey(), asked.getValue());
        if (asked.getValue() instanceof Outcome.Answered answered) {
          long ttlNanos = TimeUnit.SECONDS.toNanos(answered.answer().ttlSeconds());
          cache.put(asked.getKey(), new Cached(answered, nowNanos + ttlNanos));
        }
      }
    }
  }

  private void report(Set<String> hosts, Consumer<String> found) {
    hosts.forEach(host -> found.accept(basename + "@" + host));
  }

  @Override
  public void close() {
    lookup.close();
  }
}
