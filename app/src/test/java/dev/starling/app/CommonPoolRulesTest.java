package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The product gives no work to the JDK's common pool or to its timer, which a program can block.
 */
@Tag("full")
class CommonPoolRulesTest {
  private static final String ALWAYS =
      "commonPool|parallel.*|sendAsync|buildAsync|onExit|delayedExecutor|orTimeout|completeOnTimeout";

  @Test
  void noModuleUsesThePool() throws IOException {
    try (Stream<Path> modules = Files.list(Path.of("../modules"))) {
      List<Path> classes =
          Stream.concat(modules, Stream.of(Path.of(".")))
              .map(module -> module.resolve("target/classes"))
              .filter(Files::isDirectory)
              .toList();
      assertEquals(
          List.of(),
          uses(new ClassFileImporter().importPaths(classes))
              .filter(use -> !isAskedForByTheProgram(use))
              .map(JavaCodeUnitAccess::getDescription)
              .toList());
    }
  }

  @Test
  void theRuleFindsHiddenUses() {
    assertEquals(
        List.of("orTimeout", "parallelStream", "sendAsync", "thenRunAsync"),
        uses(new ClassFileImporter().importClasses(Careless.class))
            .map(JavaCodeUnitAccess::getName)
            .sorted()
            .toList());
  }

  private static Stream<JavaCodeUnitAccess<?>> uses(JavaClasses classes) {
    return classes.stream()
        .flatMap(each -> each.getCodeUnitAccessesFromSelf().stream())
        .filter(CommonPoolRulesTest::usesThePool);
  }

  private static boolean usesThePool(JavaCodeUnitAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    boolean isStage = owner.isAssignableTo(CompletionStage.class);
    if (access.getName().matches(ALWAYS)) {
      return isStage || owner.getName().startsWith("java.");
    }
    return isStage
        && access.getName().endsWith("Async")
        && access.getTarget().getRawParameterTypes().stream()
            .noneMatch(type -> type.isEquivalentTo(Executor.class));
  }

  /** The stages that programs receive keep the contract of the JDK's methods that they override. */
  private static boolean isAskedForByTheProgram(JavaCodeUnitAccess<?> use) {
    String caller = use.getOrigin().getName();
    return use.getOriginOwner().isAssignableTo(CompletableFuture.class)
        && (caller.equals(use.getName()) || caller.equals("atTimeout"));
  }

  /** Has one use of each kind, and one call that names its executor. */
  static final class Careless {
    private Careless() {}

    static List<Object> run(HttpClient client, CompletableFuture<String> future) {
      return List.of(
          client.sendAsync(null, null),
          future.thenRunAsync(() -> {}),
          future.thenRunAsync(() -> {}, Runnable::run),
          future.orTimeout(1, TimeUnit.SECONDS),
          List.of().parallelStream());
    }
  }
}
