package io.whence.archunit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.service.call.CallScope;
import io.whence.service.lookup.TimestampLookup;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The allowed dependencies between packages; docs/ARCHITECTURE.md has the diagram. */
class LayerRules {
  /**
   * Each line names a package and then its allowed dependencies. Transitive dependencies are
   * allowed too.
   */
  private static final String MAY_USE =
      """
      model:
      text:
      time:
      record: model
      decode: record time
      timeline: model
      log.file: model
      log.index: log.file record timeline
      log: log.index
      log.preload: log
      log.segment: log
      log.leader: log.segment
      log.follower: log.segment
      log.archive: log
      remote: record time
      resolve: log remote
      cluster: model
      source: cluster decode log.leader log.preload resolve
      lookup: source text
      source.embedded: source
      source.archive: source log.archive
      kafka: model text
      kafka.connection: kafka
      kafka.client: kafka.connection
      kafka.protocol.fetch: kafka.client record
      kafka.protocol.logend: kafka.client
      kafka.protocol.lookup: kafka.client remote
      kafka.protocol.produce: kafka.client record
      kafka.protocol.probe: kafka.client
      kafka.protocol.read: kafka.client log
      source.kafka.replica: source kafka.protocol.fetch kafka.protocol.logend log.follower
      source.kafka.index: source.kafka.replica
      source.kafka.membership: cluster kafka.connection log.file
      source.kafka.write: source.kafka.replica kafka.protocol.produce
      source.kafka.admin: source.kafka.replica
      source.kafka.compaction: source.kafka.admin
      source.kafka: source.kafka.compaction source.kafka.write source.kafka.index source.kafka.membership kafka.protocol.lookup kafka.protocol.read kafka.protocol.probe
      commit: lookup
      commit.format: commit
      commit.rules: commit.format
      commit.local: commit.rules
      kafka.protocol.commit: kafka.client
      commit.kafka.cluster: kafka.protocol.commit commit.rules
      commit.kafka: commit.kafka.cluster
      lag: commit resolve
      reset: commit.format resolve
      v1:
      v1.peer: v1
      auth: model
      service.access: auth commit.format
      service.peer: lookup v1.peer
      service.call: service.access service.peer decode
      service.encoding:
      service.request: service.call service.encoding resolve
      service.routing: service.request
      service.lookup: service.routing
      service.watch: service.lookup
      service.group: service.routing lag reset
      service.topic: service.request text
      service: service.watch service.group service.topic
      grpc: service
      http: grpc time
      ops: service.call source.kafka lag commit.local
      app.config: source.kafka lag
      app.threads: app.config ops
      app.tls: model
      app.access: app.threads
      app.server: app.threads app.tls http
      app: app.server source.embedded source.archive commit.kafka
      launch:
      cli.output: v1
      cli.serverless: kafka.protocol.probe cli.output grpc source.kafka source.archive commit.kafka commit.local
      cli.options: cli.serverless cli.output time
      cli.csv: cli.output text
      cli.group: cli.options cli.csv
      cli.export: cli.options cli.csv
      cli.replay: cli.export
      cli.histogram: cli.options cli.csv
      cli.policy: cli.output auth
      cli.profile: cli.options text
      cli: cli.profile cli.replay cli.group cli.histogram cli.policy
      cli.demo: cli
      """;

  @ArchTest
  static void packages_useOnlyTheirDeclaredDependencies(JavaClasses classes) {
    Map<String, Set<String>> allowed = new HashMap<>();
    for (String line : MAY_USE.lines().toList()) {
      List<String> names = Stream.of(line.split("[: ]+")).map(name -> "io.whence." + name).toList();
      Set<String> reachable = new HashSet<>(names);
      names.stream().skip(1).forEach(name -> reachable.addAll(allowed.get(name)));
      allowed.put(names.get(0), reachable);
    }
    assertThat(classes.stream().map(JavaClass::getPackageName).distinct())
        .containsExactlyInAnyOrderElementsOf(allowed.keySet());
    assertThat(classes.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
        .filteredOn(use -> allowed.containsKey(use.getTargetClass().getPackageName()))
        .filteredOn(
            use ->
                !allowed
                    .get(use.getOriginClass().getPackageName())
                    .contains(use.getTargetClass().getPackageName()))
        .isEmpty();
  }

  /** Pure functions that the CLI runs itself, to encode edited records and check local files. */
  private static final String CLIENT_SIDE =
      "decode[.](DocumentNode|EncodingException|RecordEncoder|SchemaText|ValueSchema)\\b"
          + "|record[.]SourceRecord.Header|model[.]LogStartSample";

  @ArchTest
  static final ArchRule commands_reachTheServiceOnlyThroughTheApi =
      noClasses()
          .that()
          .resideInAPackage("io.whence.cli..")
          .and()
          .resideOutsideOfPackages("io.whence.cli.serverless", "io.whence.cli.policy")
          .should()
          .dependOnClassesThat()
          .haveNameMatching("io[.]whence[.](?!(cli|v1|time|text)[.]|" + CLIENT_SIDE + ").*");

  @ArchTest
  static final ArchRule timelines_areUsedOnlyByLogsAndTheResolver =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.whence.timeline", "io.whence.log..", "io.whence.resolve")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.whence.timeline");

  @ArchTest
  static final ArchRule segmentInternals_stayInsideLog =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.whence.log..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "io.whence.log..*[.](LogSegments?|SegmentFile|SegmentIndex.*|IndexFiles|TimelineFile)");

  @ArchTest
  static final ArchRule logEnds_areConfirmedOnlyByTheLookupPackage =
      noClasses()
          .that()
          .doNotBelongToAnyOf(PartitionReads.class)
          .and()
          .doNotHaveSimpleName("SourceView")
          .should()
          .callMethod(LogSource.class, "catchUp", Collection.class, BrokerWait.class);

  @ArchTest
  static final ArchRule logEndConfirmations_areStartedOnlyByPartitionLookupsAndTimestampLookup =
      noClasses()
          .that()
          .doNotBelongToAnyOf(PartitionLookups.class, TimestampLookup.class)
          .should()
          .callMethod(PartitionLookups.class, "startConfirmation", BrokerWait.class)
          .orShould()
          .callMethod(PartitionLookups.class, "applyConfirmation");

  @ArchTest
  static final ArchRule handlers_areReachedOnlyThroughTheDispatcher =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.whence.service..")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(CallScope.class);

  @ArchTest
  static final ArchRule handlers_cannotBypassTheAccessViews =
      noClasses().should().callMethod(CallScope.class, "sources");

  @ArchTest
  static final ArchRule packages_haveNoCycles =
      slices().matching("io.whence.(**)").should().beFreeOfCycles().allowEmptyShould(true);

  @ArchTest
  static final ArchRule sourceImplementations_doNotDependOnEachOther =
      slices()
          .matching("io.whence.source.(*)..")
          .should()
          .notDependOnEachOther()
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule generatedProtos_areUsedOnlyByServiceTransportsAndCli =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.whence.v1..",
              "io.whence.service..",
              "io.whence.grpc..",
              "io.whence.http",
              "io.whence.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.whence.v1..");
}
