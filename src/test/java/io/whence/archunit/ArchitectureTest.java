package io.whence.archunit;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;

/** Runs all rules for the main code from one class, so that only one test fork imports it. */
@AnalyzeClasses(packages = "io.whence", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest static final ArchTests layers = ArchTests.in(LayerRules.class);
  @ArchTest static final ArchTests packages = ArchTests.in(PackageRules.class);
  @ArchTest static final ArchTests frameworks = ArchTests.in(FrameworkRules.class);
  @ArchTest static final ArchTests effects = ArchTests.in(EffectRules.class);
}
