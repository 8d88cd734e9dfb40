package io.whence.archunit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Restricts which packages may access files, system clocks and standard streams, or create threads.
 */
class EffectRules {
  private static final String APP = "io.whence.app..";
  private static final String LAUNCH = "io.whence.launch";
  private static final String CLI = "io.whence.cli..";

  @ArchTest
  static final ArchRule fileApis_areUsedOnlyByStorageConfigurationAndCliPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.whence.log..",
              "io.whence.source..",
              "io.whence.kafka",
              "io.whence.app.tls..",
              "io.whence.app.access",
              LAUNCH,
              CLI)
          .and()
          .doNotHaveSimpleName("PolicyParser")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              Files.class,
              FileChannel.class,
              AsynchronousFileChannel.class,
              RandomAccessFile.class,
              FileInputStream.class,
              FileOutputStream.class)
          .because("an event loop must never wait for a disk");

  @ArchTest
  static final ArchRule systemClocks_areUsedOnlyInAppAndCli =
      noClasses()
          .that()
          .resideOutsideOfPackages(APP, CLI)
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(LocalDate.class, "now")
          .orShould()
          .callMethod(LocalDateTime.class, "now")
          .orShould()
          .callMethod(OffsetDateTime.class, "now")
          .orShould()
          .callMethod(ZonedDateTime.class, "now")
          .orShould()
          .callMethod(Clock.class, "systemUTC")
          .orShould()
          .callMethod(Clock.class, "systemDefaultZone")
          .because("tests must be able to substitute the clock");

  @ArchTest
  static final ArchRule threads_areCreatedOnlyInAppAndCli =
      noClasses()
          .that()
          .resideOutsideOfPackages(APP, CLI)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              Executors.class,
              ThreadPoolExecutor.class,
              ScheduledThreadPoolExecutor.class,
              ForkJoinPool.class,
              Timer.class)
          .orShould()
          .callConstructor(Thread.class)
          .orShould()
          .callConstructor(Thread.class, Runnable.class)
          .orShould()
          .callConstructor(Thread.class, Runnable.class, String.class)
          .orShould()
          .callConstructor(Thread.class, String.class)
          .because("threads are named, bounded and stopped in one place");

  @ArchTest
  static final ArchRule standardStreams_areUsedOnlyByAppLauncherAndCli =
      noClasses()
          .that()
          .resideOutsideOfPackages(APP, LAUNCH, CLI)
          .should()
          .accessField(System.class, "out")
          .orShould()
          .accessField(System.class, "err")
          .because("the server writes to its log instead");
}
