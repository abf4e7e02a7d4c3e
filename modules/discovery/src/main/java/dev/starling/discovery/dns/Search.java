package dev.starling.discovery.dns;

import dev.starling.discovery.dns.DnsLookup.Outcome;
import dev.starling.discovery.dns.DnsLookup.Question;
import dev.starling.discovery.dns.DnsLookup.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tries the names that one query can mean, until one has records of any requested type. As in
 * glibc, a search domain for which no server responds ends the search list, but the name is still
 * tried as it is written.
 */
final class Search {
  private final DnsQuery query;
  private final Deque<String> candidates;
  private final List<String> triedInVain = new ArrayList<>();
  private final Set<String> failures = new LinkedHashSet<>();
  private boolean hasFailed;

  /** Whether a server has failed to say if a name exists. */
  private boolean hasDoubt;

  Search(DnsQuery query, ResolvConf settings) {
    this.query = query;
    this.candidates = new ArrayDeque<>(settings.candidates(query));
  }

  DnsQuery query() {
    return query;
  }

  /** Returns what to ask next; nothing if the search has ended. */
  List<Question> questions() {
    String name = candidates.peek();
    return name == null
        ? List.of()
        : query.types().stream().map(type -> new Question(name, type)).toList();
  }

  /** Takes the outcomes of {@link #questions}, and returns the hosts in them. */
  Set<String> advance(Map<Question, Outcome> outcomes) {
    Set<String> hosts = new LinkedHashSet<>();
    List<Question> questions = questions();
    candidates.poll();
    for (Question question : questions) {
      Outcome outcome = Objects.requireNonNull(outcomes.get(question));
      if (outcome instanceof Outcome.Answered answered) {
        hosts.addAll(answered.answer().hosts());
      } else if (outcome instanceof Outcome.Failed failed) {
        note(question.name(), failed);
      }
    }
    if (!hosts.isEmpty()) {
      candidates.clear();
      hasFailed = false;
    }
    return hosts;
  }

  private void note(String name, Outcome.Failed failed) {
    hasDoubt |= failed.reason() != Reason.NO_SUCH_NAME;
    if (name.equals(query.name())) {
      hasFailed = true;
      failures.add(failed.detail());
    } else if (failed.reason() == Reason.NO_SUCH_NAME) {
      triedInVain.add(name);
    } else {
      failures.add(failed.detail());
      if (failed.reason() == Reason.NO_RESPONSE) {
        candidates.removeIf(other -> !other.equals(query.name()));
      }
    }
  }

  /** Returns whether the servers have answered for each name that was tried. */
  boolean isAnswered() {
    return !hasDoubt;
  }

  /** Describes why nothing was found. Empty if the name, as it is written, exists. */
  List<String> failures() {
    if (!hasFailed) {
      return List.of();
    }
    List<String> all = new ArrayList<>(failures);
    if (!triedInVain.isEmpty()) {
      all.add("also tried " + String.join(", ", new LinkedHashSet<>(triedInVain)));
    }
    return List.copyOf(all);
  }
}
