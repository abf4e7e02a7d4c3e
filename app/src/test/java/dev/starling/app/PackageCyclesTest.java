package dev.starling.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the parts of the large packages do not depend on each other in a circle. */
@Tag("full")
class PackageCyclesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "dev.starling.swarm.internal",
        "dev.starling.app",
        "dev.starling.server.http",
        "dev.starling.erldist"
      })
  void partsFormNoCircle(String parent) {
    slices()
        .matching("dev.starling.(**)")
        .should()
        .beFreeOfCycles()
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(parent));
  }

  @Test
  void thePartsOfAConnectionUseOnlyLaterOnes() {
    List<String> parts =
        Stream.of("peer", "handshake", "frame", "contract", "socket", "loop")
            .map(part -> "dev.starling.erldist.connection." + part)
            .toList();
    JavaClasses classes =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(parts);
    for (int i = 1; i < parts.size(); i++) {
      noClasses()
          .that()
          .resideInAPackage(parts.get(i))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(parts.subList(0, i).toArray(String[]::new))
          .check(classes);
    }
  }
}
