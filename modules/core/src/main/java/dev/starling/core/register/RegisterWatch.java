package dev.starling.core.register;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.leaf.PlainLine;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.slice.Walk;
import dev.starling.core.value.SharedKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports what is wrong in the register: certificates that need a renewal, and values that are no
 * entries. It follows the changes of the map, whichever node has made them. Not thread-safe.
 */
final class RegisterWatch {
  private static final long CHECK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MAX_NOTICE_MILLIS = Duration.ofDays(60).toMillis();

  /** Tools that renew certificates do so earlier, after about two thirds of the lifetime. */
  private static final int SHARE_OF_LIFETIME = 5;

  /** A vehicle that is out of service must not keep an alert firing for ever. */
  private static final long AFTER_EXPIRY_MILLIS = Duration.ofDays(14).toMillis();

  /** A node shows 64 problems of one cause, and the last of them counts the rest. */
  private static final int MAX_NAMED = 63;

  /** Has the last word on a certificate that is due by its dates. */
  interface Judge {
    boolean demandsRenewal(Now now, String node, LeafCertificate listed);
  }

  private record Due(long expiresMillis, String node, boolean isOfChain) {}

  private final String prefix;
  private final String subject;
  private final FeedParts parts;
  private final Problems problems;
  private final Judge judge;
  private final NavigableMap<String, LeafCertificate> certificates = new TreeMap<>();
  private final NavigableSet<String> foreignKeys = new TreeSet<>();
  private final UnprovenLeaves unproven = new UnprovenLeaves();
  private final Walk walk;

  /** A restore changes all entries in one step, so they are read later, in slices. */
  private final Set<OverlayKey> unread = new LinkedHashSet<>();

  /** What the present check has found: the most urgent leaves, and the number of all. */
  private final NavigableSet<Due> urgent =
      new TreeSet<>(Comparator.comparingLong(Due::expiresMillis).thenComparing(Due::node));

  private int found;

  /** The results of the last complete check. */
  private Set<String> reported = Set.of();

  private int certificatesDue;
  private @Nullable Long checkedNanos;

  RegisterWatch(String map, FeedParts parts, Judge judge, Consumer<String> removed) {
    this.prefix = SharedKey.prefix(SharedKind.MAP, map);
    this.subject = "map " + map;
    this.parts = parts;
    this.problems = parts.problems();
    this.judge = judge;
    this.walk = new Walk(certificates.navigableKeySet(), parts.slices());
    parts.store().forEachKey(this::handleChanged);
    parts
        .overlay()
        .watchEntries((key, value) -> {
          handleChanged(key);
          if (value == null && isOfRegister(key)) {
            removed.accept(nodeOf(key));
          }
        });
  }

  int certificatesDue() {
    return certificatesDue;
  }

  UnprovenLeaves unproven() {
    return unproven;
  }

  /** The warnings must not depend on a write, which a full store would refuse. */
  void handleShown(String node, @Nullable LeafCertificate certificate) {
    if (certificate != null && certificates.size() < SwarmSize.NODES) {
      certificates.putIfAbsent(node, certificate);
    }
    if (unproven.size() < SwarmSize.NODES) {
      unproven.put(node, certificate);
    }
  }

  private void handleChanged(OverlayKey key) {
    if (isOfRegister(key)) {
      unread.add(key);
    }
  }

  private boolean isOfRegister(OverlayKey key) {
    return key.id().startsWith(prefix) && SharedKey.isShared(key);
  }

  private String nodeOf(OverlayKey key) {
    return key.id().substring(prefix.length());
  }

  private void read(OverlayKey key) {
    String node = nodeOf(key);
    Value.Dictionary stored = parts.overlay().snapshot().store().get(key);
    RegisterEntry entry = RegisterEntry.ofStored(stored);
    LeafCertificate certificate = entry == null ? null : entry.connection().certificate();
    certificates.compute(node, (same, before) -> certificate);
    if (entry == null) {
      unproven.remove(node);
    } else {
      unproven.put(node, certificate);
    }
    if (stored != null && entry == null) {
      foreignKeys.add(node);
    } else {
      foreignKeys.remove(node);
    }
  }

  long untilNextNanos(Now now) {
    return checkedNanos == null || walk.isRunning() || !unread.isEmpty()
        ? 0
        : checkedNanos + CHECK_NANOS - now.nanos();
  }

  void advance(Now now) {
    if (!unread.isEmpty()) {
      parts.slices().take(unread).forEach(this::read);
    } else if (untilNextNanos(now) <= 0) {
      check(now);
    }
  }

  private void check(Now now) {
    if (!walk.isRunning()) {
      checkedNanos = now.nanos();
      reportForeign(now);
      urgent.clear();
      found = 0;
      walk.start();
    }
    for (String node : walk.next()) {
      LeafCertificate certificate = Objects.requireNonNull(certificates.get(node));
      if (isDue(certificate, now.epochMillis()) && judge.demandsRenewal(now, node, certificate)) {
        found++;
        urgent.add(new Due(certificate.endMillis(), node, certificate.intermediate() != null));
        if (urgent.size() > MAX_NAMED) {
          urgent.pollLast();
        }
      }
    }
    if (!walk.isRunning()) {
      reportDue(now);
    }
  }

  private static boolean isDue(LeafCertificate certificate, long nowMillis) {
    long endMillis = certificate.endMillis();
    long noticeMillis =
        Math.min(MAX_NOTICE_MILLIS, certificate.shortestLifetimeMillis() / SHARE_OF_LIFETIME);
    return nowMillis > endMillis - noticeMillis && nowMillis < endMillis + AFTER_EXPIRY_MILLIS;
  }

  private void reportDue(Now now) {
    Map<String, String> texts = new HashMap<>();
    urgent.forEach(due -> texts.put(due.node, describe(due, now)));
    if (found > urgent.size()) {
      texts.put(
          subject,
          ("the certificates of " + found + " leaves need a renewal, and only the first ")
              + (urgent.size() + " to expire are named; \"starling leaves\" lists all"));
    }
    // Those that have ended make room for the others.
    reported.stream()
        .filter(about -> !texts.containsKey(about))
        .forEach(about -> problems.solved(ProblemCause.LEAF_CERTIFICATE, about));
    texts.forEach((about, text) ->
        problems.report(now.epochMillis(), ProblemCause.LEAF_CERTIFICATE, about, text));
    reported = texts.keySet();
    certificatesDue = found;
  }

  private static String describe(Due due, Now now) {
    Instant end = Instant.ofEpochMilli(due.expiresMillis);
    String what =
        due.isOfChain ? "an intermediate authority of its certificate" : "its certificate";
    return due.expiresMillis < now.epochMillis()
        ? (what + " has expired at " + end)
            + ", so this leaf cannot connect any more; bring it a new one, or revoke this one"
        : (what + " expires at " + end) + "; " + ProblemCause.LEAF_CERTIFICATE.advice();
  }

  private void reportForeign(Now now) {
    if (foreignKeys.isEmpty()) {
      problems.solved(ProblemCause.REGISTER_FOREIGN_VALUE, subject);
      return;
    }
    String others = foreignKeys.size() > 1 ? " and " + (foreignKeys.size() - 1) + " more" : "";
    problems.report(
        now.epochMillis(),
        ProblemCause.REGISTER_FOREIGN_VALUE,
        subject,
        "this map is the register, but has other values under the key \""
            + (PlainLine.of(foreignKeys.first(), SharedKey.MAX_KEY_BYTES) + "\"" + others)
            + ". They are kept, and a leaf of that name gets no entry; "
            + ProblemCause.REGISTER_FOREIGN_VALUE.advice());
  }
}
