package dev.starling.simulator;

import static dev.starling.simulator.scenario.AtomicHistories.ADOPTED_DELTAS_REACH_A_MAJORITY_BEFORE_THE_NEXT_PROPOSAL;
import static dev.starling.simulator.scenario.AtomicHistories.AN_ACKNOWLEDGEMENT_WITH_A_LATER_TERM_CONFIRMS_NOTHING;
import static dev.starling.simulator.scenario.AtomicHistories.AN_ADOPTED_VALUE_KEEPS_ITS_AGE;
import static dev.starling.simulator.scenario.AtomicHistories.A_BALLOT_EXCEEDS_THOSE_OF_A_RESTORE;
import static dev.starling.simulator.scenario.AtomicHistories.A_CALLER_THAT_WAS_FROZEN_FOR_LONG_FINDS_ITS_RECEIPT;
import static dev.starling.simulator.scenario.AtomicHistories.A_CLAIM_THAT_LOSES_IS_NEVER_SHOWN;
import static dev.starling.simulator.scenario.AtomicHistories.A_CONFIRMED_CALL_OUTLASTS_THE_PLAIN_WRITE_THAT_IT_HAS_READ;
import static dev.starling.simulator.scenario.AtomicHistories.A_GRANT_NAMES_THE_WRITE_OF_THE_LAST_HOLDER;
import static dev.starling.simulator.scenario.AtomicHistories.A_GRANT_WAITS_FOR_THE_WRITE_OF_THE_LAST_HOLDER;
import static dev.starling.simulator.scenario.AtomicHistories.A_HOLDER_WAITS_FOR_THE_PROPOSALS_THAT_ITS_SURVEY_FINDS;
import static dev.starling.simulator.scenario.AtomicHistories.A_HOLDER_WAITS_FOR_WHAT_A_NEW_LEADER_ADOPTS;
import static dev.starling.simulator.scenario.AtomicHistories.A_PROPOSAL_THAT_A_HEAD_HAS_LEFT_OUT_STAYS_VOID;
import static dev.starling.simulator.scenario.AtomicHistories.A_SURVEY_COUNTS_ONLY_VOTERS_THAT_HAVE_STORED_THE_TERM;
import static dev.starling.simulator.scenario.AtomicHistories.NOTHING_IS_APPLIED_BEFORE_THE_HEAD_IS_CONFIRMED;
import static dev.starling.simulator.scenario.AtomicHistories.THE_LEADER_REFUSES_A_WRITE_UNDER_A_LEASE_THAT_HAS_ENDED;
import static dev.starling.simulator.scenario.AtomicHistories.THE_NEXT_JOB_READS_A_CALL_THAT_ONLY_ITS_LEADER_HAS_APPLIED;
import static dev.starling.simulator.scenario.AtomicHistories.WITHOUT_VOTERS_A_CALL_IS_ANSWERED_WHEN_ITS_DELTA_IS_STORED;
import static dev.starling.simulator.scenario.AtomicHistories.WRONG;

import dev.starling.simulator.scenario.AtomicHistories;
import dev.starling.simulator.scenario.AtomicScenario;
import dev.starling.simulator.scenario.AtomicScenario.Trouble;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Each switches off one rule of {@code docs/internals/protocols/atomic.md}. As a function, it runs
 * the scenario of a seed or a scripted history, and returns what the callers' own record shows to
 * be wrong, or null.
 */
public enum AtomicBug implements LongFunction<@Nullable String> {
  /** A call misses the plain writes of a majority. */
  CALL_WITHOUT_SURVEY(0, Trouble.CUT, "misses the confirmed put", withoutSurveyOfCalls()),

  /** So does a ballot, with the proposals of the last one. */
  BALLOT_WITHOUT_SURVEY(
      0,
      Trouble.BACKLOG,
      "no order explains",
      withoutSurveyOfCalls(),
      leader("AtomicServer", "!promises.advance(now) || !surveys.isComplete(opening)", "false")),

  NOTHING_IS_ADOPTED(
      A_CONFIRMED_CALL_OUTLASTS_THE_PLAIN_WRITE_THAT_IT_HAS_READ,
      leader("Adoption", "head.allows(proposal.last())", "false")),

  NO_RECEIPTS(
      A_CALLER_THAT_WAS_FROZEN_FOR_LONG_FINDS_ITS_RECEIPT,
      leader("KeyWriter", "own.set(step.id(), true);", "")),

  DECIDES_ON_THE_STORE_ALONE(
      0,
      Trouble.CUT,
      "no order explains",
      leader("Unapplied", "if (latest != null) { writes", "if (false) { writes")),

  APPLIES_BEFORE_THE_MAJORITY(
      A_CLAIM_THAT_LOSES_IS_NEVER_SHOWN,
      leader("Pipeline", "unapplied.apply(now, proposal);", ""),
      leader(
          "Pipeline",
          "parts.batches().propose(now, needs, inOrder);",
          """
          parts.batches().propose(now, needs, inOrder);
          parts.proposed().awaitDisk(now, new dev.starling.core.overlay.Durability.Callback() {
            public void stored(Now then) { if (proposal != null) unapplied.apply(then, proposal); }
            public void refused(Now then, String why) {}
          });\
          """)),

  ACKNOWLEDGEMENT_WITHOUT_TERM(
      AN_ACKNOWLEDGEMENT_WITH_A_LATER_TERM_CONFIRMS_NOTHING,
      leader("Batches", "copies.promisedTerm() > term", "false")),

  SURVEY_WITHOUT_PROMISE(
      A_SURVEY_COUNTS_ONLY_VOTERS_THAT_HAVE_STORED_THE_TERM,
      new Patch("quorum/Promises", "mandate.hasPromised(node)", "true")),

  CONFIRMS_WITHOUT_PLAIN_WRITE(
      A_CONFIRMED_CALL_OUTLASTS_THE_PLAIN_WRITE_THAT_IT_HAS_READ,
      leader("KeyWriter", "read.removeIf(unapplied::isOwn);", "read.clear();")),

  CONFIRMS_WITHOUT_RESTORED_WRITE(
      AtomicHistories.A_CONFIRMED_CALL_OUTLASTS_THE_RESTORE_THAT_IT_HAS_READ,
      leader("KeyWriter", "unapplied::isOwn", "dot -> LeaderWriters.includes(dot.replica())")),

  ADOPTS_WHAT_NO_HEAD_ALLOWS(
      A_PROPOSAL_THAT_A_HEAD_HAS_LEFT_OUT_STAYS_VOID,
      leader("Adoption", "head.allows(proposal.last())", "true")),

  APPLIES_BEFORE_THE_HEAD(
      NOTHING_IS_APPLIED_BEFORE_THE_HEAD_IS_CONFIRMED,
      leader(
          "Ballot", "writeHead(now);", "adoption.apply(now, parts.proposed()); writeHead(now);")),

  PROPOSES_BEFORE_THE_ADOPTED_ARE_SAFE(
      ADOPTED_DELTAS_REACH_A_MAJORITY_BEFORE_THE_NEXT_PROPOSAL,
      leader("Ballot", "if (applied.isEmpty()) {", "if (true) {")),

  HOLDER_DOES_NOT_WAIT(
      THE_NEXT_JOB_READS_A_CALL_THAT_ONLY_ITS_LEADER_HAS_APPLIED,
      new Patch("quorum/ProposalWait", "if (head == null) {", "if (true) {")),

  HOLDER_IGNORES_PROPOSALS(
      A_HOLDER_WAITS_FOR_THE_PROPOSALS_THAT_ITS_SURVEY_FINDS,
      new Patch("quorum/ProposalWait", "found.isEmpty() &&", "")),

  HOLDER_IGNORES_NEW_LEADER(
      A_HOLDER_WAITS_FOR_WHAT_A_NEW_LEADER_ADOPTS,
      new Patch("quorum/ProposalWait", "&& !awaitsNewLeader()", "")),

  GRANT_DOES_NOT_WAIT(
      A_GRANT_WAITS_FOR_THE_WRITE_OF_THE_LAST_HOLDER,
      leader("KeyWriter", "parts.leased().handleDecided(caller.node, step.leases());", "")),

  GRANT_NAMES_NOTHING(
      A_GRANT_NAMES_THE_WRITE_OF_THE_LAST_HOLDER,
      new Patch("lock/server/LockServer", "named == null || writes.isEmpty()", "true")),

  LEASE_IS_NOT_CHECKED(
      THE_LEADER_REFUSES_A_WRITE_UNDER_A_LEASE_THAT_HAS_ENDED,
      leader("KeyWriter", "!parts.leased().last(now, caller.node, step.leases())", "false")),

  RECEIPTS_GO_WITH_TIME(
      A_CALLER_THAT_WAS_FROZEN_FOR_LONG_FINDS_ITS_RECEIPT,
      leader("Ballot", ".skip(MAX_SILENT_RECEIPTS)", "")),

  ADOPTED_VALUE_IS_NEW(
      AN_ADOPTED_VALUE_KEEPS_ITS_AGE,
      leader("Adoption", "store.ageMillis(now, found.entry())", "java.util.OptionalLong.of(0)")),

  ANSWERS_EARLY_WITHOUT_VOTERS(
      WITHOUT_VOTERS_A_CALL_IS_ANSWERED_WHEN_ITS_DELTA_IS_STORED,
      leader("Pipeline", "if (batch.hasVoters) { batch.waiter", "if (true) { batch.waiter")),

  BALLOT_BELOW_A_RESTORE(
      A_BALLOT_EXCEEDS_THOSE_OF_A_RESTORE,
      leader(
          "Ballot",
          "private long latestOfThisNode() {",
          "private long latestOfThisNode() { if (true) { return 0; }")),

  TRANSACTION_COMPARES_ONE_KEY(
      0,
      Trouble.CUT,
      "transfer",
      leader(
          "KeyWriter",
          "if (parts.turns().allows(",
          "if (found.size() > 1 || parts.turns().allows(")),

  SYNC_ASKS_NOBODY(
      0,
      Trouble.CUT,
      "not strictly serializable",
      new Patch(
          "atomic/client/AtomicClient",
          "call.syncs = true;",
          "if (true) { call.done(now, dev.starling.crdt.VersionVector.EMPTY); return; }")),

  ORPHANS_STAY(0, Trouble.CRASH, "outlives", leader("Ballot", "keys.sweep(now);", "")),

  LEASES_END_WITH_THEIR_LEADER(
      0,
      Trouble.CRASH,
      "whose lease is current",
      new Patch(
          "lock/LockManager",
          "entry.token().equals(owner.token())",
          "entry.token().equals(owner.token()) && owner.token().term() == table.term()"));

  /** It has found the bug last time. The search begins there, which only saves time. */
  final int firstSeed;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list of records.
  final List<Patch> patches;

  private final @Nullable Trouble trouble;
  private final @Nullable AtomicHistories history;

  /** What the checker must say. */
  private final String sign;

  AtomicBug(int firstSeed, Trouble trouble, String sign, Patch... patches) {
    this.sign = sign;
    this.firstSeed = firstSeed;
    this.trouble = trouble;
    this.history = null;
    this.patches = List.of(patches);
  }

  AtomicBug(AtomicHistories history, Patch... patches) {
    this.sign = WRONG;
    this.firstSeed = 0;
    this.trouble = null;
    this.history = history;
    this.patches = List.of(patches);
  }

  private static Patch leader(String file, String snippet, String replacement) {
    return new Patch("atomic/leader/" + file, snippet, replacement);
  }

  private static Patch withoutSurveyOfCalls() {
    return leader("AtomicServer", "proven ? 0 : nextSurvey();", "0;");
  }

  @Override
  public @Nullable String apply(long seed) {
    try {
      if (history != null) {
        history.run();
      } else {
        new AtomicScenario(seed).run(List.of(trouble));
      }
    } catch (AssertionError e) {
      if (String.valueOf(e.getMessage()).contains(sign)) {
        return e.getMessage();
      } else if (history != null) {
        throw e;
      }
    }
    if (history != null) {
      throw new AssertionError(history + " does not notice " + this);
    }
    return null;
  }
}
