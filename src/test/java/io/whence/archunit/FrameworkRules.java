package io.whence.archunit;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Restricts each framework to specific packages, so that the core can be read and tested without
 * it.
 */
class FrameworkRules {
  private static final String GENERATED = "io.whence.v1..";
  private static final String APP = "io.whence.app..";
  private static final String GRPC = "io.whence.grpc..";
  private static final String HTTP = "io.whence.http";
  private static final String OPS = "io.whence.ops..";
  private static final String LAUNCH = "io.whence.launch";
  private static final String CLI = "io.whence.cli..";
  private static final String DECODE = "io.whence.decode";
  private static final String RECORD = "io.whence.record..";
  private static final String SOURCE_KAFKA = "io.whence.source.kafka..";
  private static final String KAFKA_CLIENTS = "io.whence.kafka..";
  private static final String COMMIT_KAFKA = "io.whence.commit.kafka..";
  private static final String CLIENT = "io.whence.kafka.client";
  private static final String PROTOCOL = "io.whence.kafka.protocol..";
  private static final String KAFKA = "org.apache.kafka..";

  @ArchTest
  static final ArchRule quarkus_isUsedOnlyByStartupTransportAndOpsPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(GENERATED, APP, GRPC, OPS, LAUNCH)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.quarkus..",
              "jakarta..",
              "io.smallrye.config..",
              "io.smallrye.health..",
              "io.smallrye.common..",
              "org.eclipse.microprofile..",
              "io.micrometer..");

  @ArchTest
  static final ArchRule vertx_isUsedOnlyByStartupTransportAndOpsPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(GENERATED, APP, GRPC, HTTP, OPS, LAUNCH)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.vertx..");

  @ArchTest
  static final ArchRule grpc_isUsedOnlyByAppTransportsAndCli =
      noClasses()
          .that()
          .resideOutsideOfPackages(GENERATED, APP, GRPC, HTTP, CLI)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.grpc..", "com.google.rpc..");

  @ArchTest
  static final ArchRule protobuf_isUsedOnlyByApiAndDecodingPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(GENERATED, APP, GRPC, HTTP, CLI, DECODE, "io.whence.service..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.google.protobuf..");

  @ArchTest
  static final ArchRule mutiny_isNotUsedByStorageOrResolver =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.whence.model",
              RECORD,
              "io.whence.timeline",
              "io.whence.log..",
              "io.whence.resolve")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.smallrye..");

  @ArchTest
  static final ArchRule openTelemetry_isUsedOnlyByAppPackage =
      noClasses()
          .that()
          .resideOutsideOfPackage(APP)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.opentelemetry..");

  @ArchTest
  static final ArchRule picocli_isUsedOnlyByCliAndLauncher =
      noClasses()
          .that()
          .resideOutsideOfPackages(CLI, LAUNCH)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("picocli..");

  @ArchTest
  static final ArchRule kafkaClients_isUsedOnlyByRecordAndTheKafkaPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(RECORD, DECODE, KAFKA_CLIENTS, SOURCE_KAFKA, COMMIT_KAFKA)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(KAFKA);

  @ArchTest
  static final ArchRule recordPackage_usesOnlyKafkasCompressionCodecs =
      noClasses()
          .that()
          .resideInAPackage(RECORD)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "org.apache.kafka.clients..",
              "org.apache.kafka.common.record..",
              "org.apache.kafka.common.requests..",
              "org.apache.kafka.storage..");

  @ArchTest
  static final ArchRule kafkaInternals_stayInTheClientAndProtocolPackages =
      noClasses()
          .that()
          .resideInAnyPackage(KAFKA_CLIENTS, SOURCE_KAFKA, COMMIT_KAFKA)
          .and()
          .resideOutsideOfPackages(CLIENT, PROTOCOL, "io.whence.kafka.connection")
          .should()
          .dependOnClassesThat(
              resideInAPackage(KAFKA)
                  .and(
                      not(
                          resideInAnyPackage(
                              "org.apache.kafka.clients.admin",
                              "org.apache.kafka.clients.consumer",
                              "org.apache.kafka.clients.producer",
                              "org.apache.kafka.common",
                              "org.apache.kafka.common.acl",
                              "org.apache.kafka.common.config",
                              "org.apache.kafka.common.errors",
                              "org.apache.kafka.common.header",
                              "org.apache.kafka.common.record",
                              "org.apache.kafka.common.serialization"))))
          .because("everything else may change with each version of kafka-clients")
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule rawClients_areUsedOnlyByTheProtocolPackages =
      noClasses()
          .that()
          .resideOutsideOfPackages(CLIENT, PROTOCOL)
          .should()
          .dependOnClassesThat(resideInAPackage(CLIENT).and(not(simpleName("ClientFactory"))));

  @ArchTest
  static final ArchRule protocolClients_exposeNoKafkaTypes =
      methods()
          .that()
          .arePublic()
          .and()
          .areDeclaredInClassesThat()
          .resideInAPackage(PROTOCOL)
          .and()
          .areDeclaredInClassesThat()
          .arePublic()
          .should()
          .notHaveRawReturnType(resideInAPackage(KAFKA))
          .andShould()
          .notHaveRawParameterTypes(
              describe(
                  "of Kafka", types -> types.stream().anyMatch(resideInAPackage(KAFKA)::test)));

  @ArchTest
  static final ArchRule fields_areNotInjected =
      noFields()
          .should()
          .beAnnotatedWith("jakarta.inject.Inject")
          .orShould()
          .beAnnotatedWith("org.eclipse.microprofile.config.inject.ConfigProperty")
          .orShould()
          .beAnnotatedWith("io.quarkus.grpc.GrpcClient")
          .because("dependencies belong in the constructor");
}
