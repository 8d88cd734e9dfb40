package io.whence.archunit;

import static com.tngtech.archunit.core.domain.JavaModifier.FINAL;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Conventions for all packages and classes. */
class PackageRules {
  @ArchTest
  static void everyPackageInfo_documentsPurposeAndEntryPoint(JavaClasses classes)
      throws IOException {
    for (var entry : classNames(classes).entrySet()) {
      Path file = Path.of("src/main/java", entry.getKey().replace('.', '/'), "package-info.java");
      Matcher link =
          Pattern.compile("(?s)\\w\\..*Entry point: \\{@link[\\s*]+([\\w.]+)}")
              .matcher(Files.readString(file));
      assertThat(link.find()).as("%s states a job and an entry point", file).isTrue();
      assertThat(entry.getValue()).as("entry point in %s", file).contains(link.group(1));
    }
  }

  private static Map<String, List<String>> classNames(JavaClasses classes) {
    return classes.stream()
        .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
        .filter(type -> !type.getPackageName().startsWith("io.whence.v1"))
        .collect(
            Collectors.groupingBy(
                JavaClass::getPackageName,
                Collectors.mapping(JavaClass::getName, Collectors.toList())));
  }

  @ArchTest
  static final ArchRule packages_areNullMarked =
      classes()
          .that()
          .resideOutsideOfPackage("io.whence.v1..")
          .should(resideInNullMarkedPackage())
          .because("NullAway checks only marked packages");

  @ArchTest
  static final ArchRule packageNames_avoidUtilCommonAndImpl =
      noClasses().should().resideInAnyPackage("..util..", "..utils..", "..common..", "..impl..");

  @ArchTest
  static final ArchRule classNames_avoidImplManagerHelperAndUtilSuffixes =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.whence.v1..")
          .should()
          .haveSimpleNameEndingWith("Impl")
          .orShould()
          .haveSimpleNameEndingWith("Manager")
          .orShould()
          .haveSimpleNameEndingWith("Helper")
          .orShould()
          .haveSimpleNameEndingWith("Util")
          .orShould()
          .haveSimpleNameEndingWith("Utils");

  @ArchTest
  static final ArchRule coreClasses_areFinal =
      classes()
          .that()
          .resideInAnyPackage(
              "io.whence.model..",
              "io.whence.record..",
              "io.whence.log..",
              "io.whence.source..",
              "io.whence.resolve..")
          .and()
          .areNotInterfaces()
          .and()
          .areNotEnums()
          .and()
          .areNotAnonymousClasses()
          .and()
          .doNotHaveModifier(JavaModifier.ABSTRACT)
          .should(beFinal());

  private static ArchCondition<JavaClass> resideInNullMarkedPackage() {
    return new ArchCondition<>("reside in a package that is @NullMarked") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
        String message = type.getPackageName() + " has no package-info with @NullMarked";
        events.add(new SimpleConditionEvent(type, marked, message));
      }
    };
  }

  private static ArchCondition<JavaClass> beFinal() {
    return new ArchCondition<>("be final") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        // The body of an enum constant is a class that Java can't make final.
        boolean satisfied = type.getModifiers().contains(FINAL) || type.isAssignableTo(Enum.class);
        events.add(new SimpleConditionEvent(type, satisfied, type.getName() + " is not final"));
      }
    };
  }
}
