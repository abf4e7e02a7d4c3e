package dev.starling.core.rules;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.starling.core.api.UsesLaterPackages;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Core and crdt follow each rule, and each rule detects a class that violates it. */
class CoreRulesTest {
  private static final String FIXTURES = "dev.starling.core.rules.fixture.";
  private static final JavaClasses CORE = classesOf("dev.starling.core");
  private static final JavaClasses CRDT = classesOf("dev.starling.crdt");

  private static JavaClasses classesOf(String root) {
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .importPackages(root);
  }

  /** Rules for both modules. */
  static Stream<Arguments> rulesOfBothModules() {
    return Stream.of(
        Arguments.of(CoreRules.NO_CLOCK, FIXTURES + "ReadsClocks"),
        Arguments.of(CoreRules.NO_RANDOM_SOURCE, FIXTURES + "DrawsRandomNumbers"),
        Arguments.of(CoreRules.NO_SYSTEM_AUTHOR, FIXTURES + "UsesSystemAuthor"),
        Arguments.of(CoreRules.NO_THREAD, FIXTURES + "StartsThreads"),
        Arguments.of(CoreRules.NO_MONITOR_LOCK, FIXTURES + "TakesLocks"),
        Arguments.of(CoreRules.NO_IO, FIXTURES + "DoesInputOutput"),
        Arguments.of(CoreRules.NO_LOGGING, FIXTURES + "Logs"));
  }

  static Stream<Arguments> rulesOfTheCore() {
    return Stream.of(
        Arguments.of(CoreRules.NOTHING_BUT_THE_LANGUAGE, FIXTURES + "UsesLibraries"),
        Arguments.of(CoreRules.ONE_DIRECTION, UsesLaterPackages.class.getName()));
  }

  static Stream<Arguments> rulesOfCrdt() {
    return Stream.of(Arguments.of(CoreRules.CRDT_STANDS_ALONE, FIXTURES + "LeavesTheLanguage"));
  }

  @ParameterizedTest
  @MethodSource({"rulesOfBothModules", "rulesOfTheCore"})
  void coreFollowsTheRule(ArchRule rule, String fixture) {
    rule.check(CORE);
  }

  @ParameterizedTest
  @MethodSource({"rulesOfBothModules", "rulesOfCrdt"})
  void crdtFollowsTheRule(ArchRule rule, String fixture) {
    boolean hasException =
        List.of(CoreRules.NO_CLOCK, CoreRules.NO_RANDOM_SOURCE, CoreRules.NO_MONITOR_LOCK)
            .contains(rule);
    rule.check(hasException ? CRDT.that(not(name(CoreRules.SYSTEM_AUTHOR))) : CRDT);
  }

  @Test
  void atomicCallsUseNoClassOfTheLocks() {
    noClasses()
        .that()
        .resideInAPackage("dev.starling.core.atomic..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.starling.core.lock..")
        .because("what both need is in quorum")
        .check(CORE);
  }

  @Test
  void onlyTheFormsWithoutReplicaOrClockUseTheSystem() {
    assertEquals(
        CoreRules.IMPURE_FORMS,
        CRDT.get(CoreRules.SYSTEM_AUTHOR).getAccessesToSelf().stream()
            .filter(access -> !access.getOriginOwner().equals(access.getTargetOwner()))
            .map(access -> access.getOrigin().getFullName())
            .collect(Collectors.toSet()));
  }

  @ParameterizedTest
  @MethodSource({"rulesOfBothModules", "rulesOfTheCore", "rulesOfCrdt"})
  void theRuleDetectsEachMethodOfItsFixture(ArchRule rule, String fixture) throws Exception {
    Class<?> type = Class.forName(fixture);
    List<String> violations =
        rule.evaluate(new ClassFileImporter().importClasses(type)).getFailureReport().getDetails();

    assertTrue(type.getDeclaredMethods().length > 0);
    for (Method method : type.getDeclaredMethods()) {
      if (!method.isSynthetic()) {
        assertTrue(
            violations.stream().anyMatch(line -> line.contains("." + method.getName() + "(")),
            method.getName() + " is not among " + violations);
      }
    }
  }

  /** Before you add one, see whether the later protocol can tell the earlier one instead. */
  @Test
  void theseAreTheReferencesToLaterProtocols() {
    Map<String, Set<String>> used = new TreeMap<>();
    for (var method : CORE.get("dev.starling.core.LaterProtocols").getMethods()) {
      for (var access : method.getAccessesToSelf()) {
        var user = access.getOriginOwner();
        String layer = user.getEnclosingClass().orElse(user).getSimpleName();
        used.computeIfAbsent(layer, first -> new TreeSet<>()).add(method.getName());
      }
    }
    assertEquals(
        Map.of(
            "CoordinationLayer",
            Set.of(
                "connect",
                "isDiskRefusing",
                "isRelay",
                "isViewIncomplete",
                "lacksData",
                "lockKeeper",
                "raiseIncarnation",
                "usesPartialView"),
            "DataLayer",
            Set.of(
                "completeness",
                "countPending",
                "decideMove",
                "election",
                "holdsAnyLock",
                "image",
                "isMoveHolding",
                "mayServeLeaves",
                "raiseIncarnation",
                "restoredSeries",
                "usesPartialView"),
            "DeliveryLayer",
            Set.of("knowsSwarm", "mayServeLeaves"),
            "MembershipLayer",
            Set.of("closeUnneeded", "isMoveHolding"),
            "NetworkLayer",
            Set.of("election", "isSlow", "usesPartialView")),
        used);
  }

  @Test
  void nothingElseReachesTheWholeCore() {
    assertEquals(
        Set.of("LaterProtocols"),
        CORE.get("dev.starling.core.SwarmCore").getDirectDependenciesToSelf().stream()
            .map(use -> use.getOriginClass().getSimpleName())
            .collect(Collectors.toSet()));
  }

  @Test
  void allClassesOfCrdtAreChecked() {
    assertTrue(CRDT.contain("dev.starling.crdt.CausalStore"));
    assertTrue(CRDT.contain("dev.starling.crdt.CausalStore$SnapshotBuilder"));
    assertEquals(0, CRDT.stream().filter(c -> c.getName().endsWith("Test")).count());
  }

  @Test
  void callsInLambdaExpressionsAreChecked() {
    assertTrue(
        CORE.get("dev.starling.core.problem.Problems").getMethodCallsFromSelf().stream()
            .anyMatch(call -> call.getTarget().getFullName().contains("Problems.solved(")));
  }

  @Test
  void allClassesOfCoreAreChecked() {
    assertFalse(CORE.isEmpty());
    assertTrue(CORE.contain("dev.starling.core.SwarmCore"));
    assertTrue(CORE.contain("dev.starling.core.monitor.NodeMonitor"));
    assertEquals(0, CORE.stream().filter(c -> c.getName().endsWith("Test")).count());
  }
}
