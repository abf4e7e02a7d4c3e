package dev.starling.core.rules;

import static com.tngtech.archunit.lang.SimpleConditionEvent.violated;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Rules on the byte code of core and crdt that keep them free of side effects. */
final class CoreRules {
  /** The packages in the order of their dependencies. Each may use those before it. */
  private static final List<String> PACKAGES =
      List.of(
          "dev.starling.core.slice",
          "dev.starling.core.grant",
          "dev.starling.core.mapping",
          "dev.starling.core.api",
          "dev.starling.core.value",
          "dev.starling.core.config",
          "dev.starling.core.message",
          "dev.starling.core.port",
          "dev.starling.core.problem",
          "dev.starling.core.time",
          "dev.starling.core.link",
          "dev.starling.core.monitor",
          "dev.starling.core.dial",
          "dev.starling.core.overlay.store",
          "dev.starling.core.overlay.peer",
          "dev.starling.core.overlay.catchup",
          "dev.starling.core.overlay.sending",
          "dev.starling.core.overlay.repair",
          "dev.starling.core.overlay.retirement",
          "dev.starling.core.overlay.counter",
          "dev.starling.core.overlay",
          "dev.starling.core.comms",
          "dev.starling.core.leaf",
          "dev.starling.core.restricted",
          "dev.starling.core.restricted.base",
          "dev.starling.core.restricted.leaf",
          "dev.starling.core.outbox",
          "dev.starling.core.topology",
          "dev.starling.core.quorum",
          "dev.starling.core.lock.table",
          "dev.starling.core.lock.data",
          "dev.starling.core.lock.server",
          "dev.starling.core.lock.client",
          "dev.starling.core.lock",
          "dev.starling.core.atomic.client",
          "dev.starling.core.atomic.leader",
          "dev.starling.core.atomic",
          "dev.starling.core.label",
          "dev.starling.core.register",
          "dev.starling.core.topic",
          "dev.starling.core.view",
          "dev.starling.core.session",
          "dev.starling.core.lifecycle",
          "dev.starling.core");

  static final ArchRule NO_CLOCK =
      noClasses()
          .should()
          .accessTargetWhere(accessTo("a clock", CoreRules::isClock))
          .because("time is an input, Now");

  static final ArchRule NO_RANDOM_SOURCE =
      noClasses()
          .should()
          .accessTargetWhere(accessTo("a random source", CoreRules::isRandomSource))
          .because("callers pass a random source, so that a seed repeats a run");

  /** The only class that the rules against clocks, random sources and locks do not bind. */
  static final String SYSTEM_AUTHOR = "dev.starling.crdt.SystemAuthor";

  /** The methods that use {@link #SYSTEM_AUTHOR}. */
  static final Set<String> IMPURE_FORMS =
      Set.of(
          "dev.starling.crdt.OrSet.empty()",
          "dev.starling.crdt.OrSet.received(java.util.Map, dev.starling.crdt.CausalContext)",
          "dev.starling.crdt.LwwRegister.of(java.lang.Object)",
          "dev.starling.crdt.LwwRegister.update(java.lang.Object)");

  /** The exception decodes the sets of programs, which no protocol reads. */
  static final ArchRule NO_SYSTEM_AUTHOR =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("dev.starling.core.api.CrdtValues")
          .should()
          .accessTargetWhere(
              accessTo(
                  "a form without replica or clock",
                  target -> IMPURE_FORMS.contains(target.getFullName())))
          .because("these read the system's clock and random source");

  static final ArchRule NO_THREAD =
      noClasses()
          .should()
          .accessTargetWhere(accessTo("a thread, executor, timer or lock", CoreRules::isThread))
          .orShould()
          .dependOnClassesThat()
          .resideInAPackage("java.util.concurrent..")
          .because("one event loop owns the core");

  static final ArchRule NO_MONITOR_LOCK =
      noMethods()
          .should()
          .haveModifier(JavaModifier.SYNCHRONIZED)
          .because("one event loop owns the core");

  static final ArchRule NO_IO =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "java.io..", "java.nio", "java.nio.channels..", "java.nio.file..", "javax.net..")
          .orShould()
          .accessTargetWhere(accessTo("a socket, process or stream", CoreRules::isInputOutput))
          .because("input and output use Transport and EventSink");

  static final ArchRule NO_LOGGING =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveNameMatching("java\\.lang\\.System\\$Logger.*")
          .orShould()
          .dependOnClassesThat()
          .resideInAnyPackage("java.util.logging..", "org.slf4j..")
          .because("events report what happens");

  /** So no Netty and no erldist either. The two types of java.net are values. */
  static final ArchRule NOTHING_BUT_THE_LANGUAGE =
      classes()
          .should()
          .onlyDependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage(
                      "dev.starling.core..",
                      "dev.starling.crdt..",
                      "java.lang..",
                      "java.math..",
                      "java.nio.charset",
                      "java.time..",
                      "java.util..",
                      "org.jspecify.annotations..")
                  .or(JavaClass.Predicates.equivalentTo(java.net.InetAddress.class))
                  .or(JavaClass.Predicates.equivalentTo(java.net.URI.class)))
          .because("the core is protocol and nothing else");

  static final ArchRule CRDT_STANDS_ALONE =
      classes()
          .should()
          .onlyDependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage(
                  "dev.starling.crdt..",
                  "java.lang..",
                  "java.util..",
                  "org.jspecify.annotations.."))
          .because("the module can be used without other modules");

  static final ArchRule ONE_DIRECTION =
      classes().should(onlyUseEarlierPackages()).because("packages depend in one direction");

  private CoreRules() {}

  private static ArchCondition<JavaClass> onlyUseEarlierPackages() {
    return new ArchCondition<>("only use packages before their own") {
      @Override
      public void check(JavaClass user, ConditionEvents events) {
        int own = PACKAGES.indexOf(user.getPackageName());
        if (own < 0) {
          events.add(violated(user, user.getName() + " is in a package without a place"));
        }
        for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
          String used = dependency.getTargetClass().getPackageName();
          if (used.startsWith("dev.starling.core") && PACKAGES.indexOf(used) > own) {
            events.add(violated(dependency, dependency.getDescription()));
          }
        }
      }
    };
  }

  private static boolean isClock(AccessTarget target) {
    String owner = target.getOwner().getName();
    String name = target.getName();
    return owner.equals("java.lang.System")
            && Set.of("nanoTime", "currentTimeMillis").contains(name)
        || owner.startsWith("java.time.") && name.equals("now")
        || owner.equals("java.time.Clock")
        || owner.equals("java.util.Date")
        || owner.equals("java.util.Calendar");
  }

  private static boolean isRandomSource(AccessTarget target) {
    String owner = target.getOwner().getName();
    String name = target.getName();
    return Set.of("java.lang.Math", "java.lang.StrictMath").contains(owner) && name.equals("random")
        || owner.equals("java.util.UUID") && name.equals("randomUUID")
        || owner.equals("java.util.random.RandomGenerator")
            && Set.of("of", "getDefault").contains(name)
        || owner.equals("java.util.random.RandomGeneratorFactory")
        || owner.equals("java.util.concurrent.ThreadLocalRandom")
        || name.equals("<init>")
            && Set.of(
                    "java.util.Random", "java.util.SplittableRandom", "java.security.SecureRandom")
                .contains(owner)
        || target.getFullName().equals("java.util.Collections.shuffle(java.util.List)");
  }

  private static boolean isThread(AccessTarget target) {
    return Set.of(
                "java.lang.Thread",
                "java.lang.ThreadLocal",
                "java.util.Timer",
                "java.util.TimerTask")
            .contains(target.getOwner().getName())
        || Set.of("wait", "notify", "notifyAll", "parallel", "parallelStream")
            .contains(target.getName());
  }

  private static boolean isInputOutput(AccessTarget target) {
    String owner = target.getOwner().getName();
    return owner.startsWith("java.net.")
            && !target.getFullName().equals("java.net.URI.create(java.lang.String)")
        || Set.of("java.lang.Runtime", "java.lang.ProcessBuilder", "java.lang.ProcessHandle")
            .contains(owner)
        || owner.equals("java.lang.System")
            && Set.of("in", "out", "err").contains(target.getName());
  }

  private static DescribedPredicate<JavaAccess<?>> accessTo(
      String what, Predicate<AccessTarget> predicate) {
    return DescribedPredicate.describe(what, access -> predicate.test(access.getTarget()));
  }
}
