package dev.starling.swarm.internal.beam;

import dev.starling.core.message.LabelKind;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaggedMember;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The requests of BEAM nodes that read tags. A filter is a map of the tags that a node must have.
 */
record TagRequests(Monitor monitor, Executor reads) {
  static final Atom TAGS = Atom.of("tags");

  void addTo(Requests requests) {
    requests
        .query("tags", 1, args -> tags(monitor.tags(args.name(0))))
        .queryAsync(
            "with_tags",
            1,
            args -> {
              Predicate<Map<String, String>> filter = filter(args.term(0));
              return CompletableFuture.supplyAsync(() -> members(monitor.withTags(filter)), reads);
            });
  }

  /** Passes on the event for each update. */
  Subscription watch(Term filter, Consumer<Term> events) {
    return monitor.watchTags(
        filter(filter),
        update ->
            events.accept(
                TupleTerm.of(
                    TAGS,
                    filter,
                    MapTerm.of(
                        Atom.of("members"),
                        members(update.members()),
                        Atom.of("removed"),
                        members(update.removed()),
                        Atom.of("added"),
                        members(update.added()),
                        Atom.of("changed"),
                        members(update.changed())))));
  }

  private static Predicate<Map<String, String>> filter(Term term) {
    if (!(term instanceof MapTerm map)) {
      throw notAFilter(term);
    }
    Map<String, String> wanted = new TreeMap<>();
    map.entries().forEach((key, value) -> wanted.put(text(key, term), text(value, term)));
    LabelKind.TAG.check(wanted);
    return tags -> tags.entrySet().containsAll(wanted.entrySet());
  }

  private static String text(Term part, Term filter) {
    String text = RequestArguments.nameOf(part);
    if (text == null) {
      throw notAFilter(filter);
    }
    return text;
  }

  private static IllegalArgumentException notAFilter(Term term) {
    return new IllegalArgumentException(
        "tags are a map whose keys and values are atoms or text, got " + Terms.toErlang(term, 100));
  }

  private static Term members(List<TaggedMember> members) {
    return new ListTerm(
        members.stream()
            .<Term>map(
                each -> MapTerm.of(Atom.of("node"), Atom.of(each.node()), TAGS, tags(each.tags())))
            .toList());
  }

  private static Term tags(Map<String, String> tags) {
    return MapRequests.toTerm(tags, BinaryTerm::utf8, BinaryTerm::utf8);
  }
}
