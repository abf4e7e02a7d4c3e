package dev.starling.app;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the parts of the large packages do not depend on each other in a circle. */
@Tag("full")
class PackageCyclesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"dev.starling.swarm.internal", "dev.starling.app", "dev.starling.server.http"})
  void partsFormNoCircle(String parent) {
    slices()
        .matching("dev.starling.(**)")
        .should()
        .beFreeOfCycles()
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(parent));
  }
}
