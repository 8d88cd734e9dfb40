package io.whence.archunit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.concurrent.TimeUnit;

/** Checks that tests wait for conditions instead of sleeping. */
@AnalyzeClasses(packages = "io.whence", importOptions = ImportOption.OnlyIncludeTests.class)
class NoSleepTest {
  @ArchTest
  static final ArchRule testClasses_neverCallSleep =
      noClasses()
          .should()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callMethod(TimeUnit.class, "sleep", long.class);
}
