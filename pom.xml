<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.whence</groupId>
  <artifactId>whence</artifactId>
  <version>1.3.0</version>
  <name>Whence</name>
  <description>A gRPC service that maps timestamps to exact Kafka offsets.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The protos live at the top level; Quarkus reads this Maven property, not application.properties. -->
    <quarkus.grpc.codegen.proto-directory>${project.basedir}/proto</quarkus.grpc.codegen.proto-directory>
    <argLine/>
    <!-- "git archive" writes the commit here, for builds without a repository. -->
    <archive.commit>$Format:%H$</archive.commit>
    <!-- Tests provoke many warnings. Their output goes to target/*-reports, and the console shows progress and failures. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Test JVMs are too short-lived to repay C2. Huge pages speed up virtual machines, and exist only on Linux. -->
    <test.jvm.options>-Xms512m -Xmx2g -XX:+ExitOnOutOfMemoryError -XX:+UseParallelGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Djunit.jupiter.tempdir.factory.default=io.whence.testkit.TestDirectoryFactory</test.jvm.options>
    <!-- The @QuarkusTest classes. -->
    <quarkus-tests>io/whence/server/*Test.java</quarkus-tests>
    <!-- The constants of io.whence.testkit.Tags. -->
    <excludedGroups>external-tools | root | slow | endurance | campaign</excludedGroups>
    <failsafe.forks>2</failsafe.forks>

    <quarkus.version>3.33.2</quarkus.version>
    <kafka.version>4.4.0</kafka.version>
    <jspecify.version>1.0.0</jspecify.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <okio.version>3.18.2</okio.version>
    <wire.version>7.2.2</wire.version>

    <!-- src/test/console/package.json takes the type declarations from the same versions. -->
    <echarts.version>6.0.0</echarts.version>
    <lit-html.version>3.3.2</lit-html.version>
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jib-layer-filter.version>0.3.0</jib-layer-filter.version>
    <jib-plugin.version>3.5.2</jib-plugin.version>
    <jmh.version>1.37</jmh.version>
    <opentelemetry-proto.version>1.8.0-alpha</opentelemetry-proto.version>
    <!-- 2.42.0 is the last Error Prone that runs on JDK 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <!-- 1.28.0 is the last google-java-format that runs on JDK 17. -->
    <google-java-format.version>1.28.0</google-java-format.version>
    <!-- 12.3.1 is the last Checkstyle that runs on JDK 17. -->
    <checkstyle.version>12.3.1</checkstyle.version>

    <!-- Generated code is not checked. -->
    <errorprone.options>-XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/(bench/)?generated-(test-)?sources/.* -XepOpt:NullAway:OnlyNullMarked=true</errorprone.options>
    <!-- Rules that fail the build, and why:
      NullAway: parameters and results are non-null unless annotated
      ByteBufferBackingArray: array() ignores the buffer's offset, and mapped buffers have none
      CatchAndPrintStackTrace: a server's failures go to its log or its caller
      ClassCanBeStatic: an inner class must not keep its owner alive
      DefaultCharset: bytes mean the same on every machine
      DefaultLocale: file names and messages too
      EmptyCatch: nothing is swallowed
      EqualsGetClass: values are records
      FallThrough: fall-through is usually a missing break
      Finally: leaving a finally block loses the first failure
      FutureReturnValueIgnored: a failed future must be observed
      GuardedBy: a lock is held where the annotation says
      ImmutableEnumChecker: enum constants are shared by all threads
      InputStreamSlowMultibyteRead: one byte at a time is far too slow for logs
      InterruptedExceptionSwallowed: an interrupted thread must stop
      IntLongMath: offsets and byte counts overflow an int before they are widened
      JavaTimeDefaultTimeZone: the server's own time zone never matters
      LongDoubleConversion: offsets and times don't fit a double
      MissingCasesInEnumSwitch: every switch must handle a new constant
      MissingOverride: a renamed method must not silently stop overriding
      NarrowingCompoundAssignment: adding a long to an int in place hides what is lost
      NonAtomicVolatileUpdate: counting up a volatile field loses counts
      OperatorPrecedence: readers shouldn't need the table
      ReferenceEquality: values are compared by equals
      StreamResourceLeak: directory listings keep a file open
      StringSplitter: split drops trailing empty parts by default
      SynchronizeOnNonFinalField: a lock that changes guards nothing
      ThreadPriorityCheck: priorities and yielding are no way to synchronise
      UnusedMethod: dead code is deleted
      UnusedVariable: so are dead values
      WaitNotInLoop: wakeups may be spurious -->
    <errorprone.rules>-Xep:NullAway:ERROR
      -Xep:ByteBufferBackingArray:ERROR
      -Xep:CatchAndPrintStackTrace:ERROR
      -Xep:ClassCanBeStatic:ERROR
      -Xep:DefaultCharset:ERROR
      -Xep:DefaultLocale:ERROR
      -Xep:EmptyCatch:ERROR
      -Xep:EqualsGetClass:ERROR
      -Xep:FallThrough:ERROR
      -Xep:Finally:ERROR
      -Xep:FutureReturnValueIgnored:ERROR
      -Xep:GuardedBy:ERROR
      -Xep:ImmutableEnumChecker:ERROR
      -Xep:InputStreamSlowMultibyteRead:ERROR
      -Xep:InterruptedExceptionSwallowed:ERROR
      -Xep:IntLongMath:ERROR
      -Xep:JavaTimeDefaultTimeZone:ERROR
      -Xep:LongDoubleConversion:ERROR
      -Xep:MissingCasesInEnumSwitch:ERROR
      -Xep:MissingOverride:ERROR
      -Xep:NarrowingCompoundAssignment:ERROR
      -Xep:NonAtomicVolatileUpdate:ERROR
      -Xep:OperatorPrecedence:ERROR
      -Xep:ReferenceEquality:ERROR
      -Xep:StreamResourceLeak:ERROR
      -Xep:StringSplitter:ERROR
      -Xep:SynchronizeOnNonFinalField:ERROR
      -Xep:ThreadPriorityCheck:ERROR
      -Xep:UnusedMethod:ERROR
      -Xep:UnusedVariable:ERROR
      -Xep:WaitNotInLoop:ERROR</errorprone.rules>

    <antrun-plugin.version>3.1.0</antrun-plugin.version>
    <assembly-plugin.version>3.7.1</assembly-plugin.version>
    <build-helper-plugin.version>3.6.1</build-helper-plugin.version>
    <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <compiler-plugin.version>3.14.1</compiler-plugin.version>
    <dependency-plugin.version>3.9.0</dependency-plugin.version>
    <deploy-plugin.version>3.1.4</deploy-plugin.version>
    <enforcer-plugin.version>3.6.2</enforcer-plugin.version>
    <install-plugin.version>3.1.4</install-plugin.version>
    <jar-plugin.version>3.5.0</jar-plugin.version>
    <!-- Later versions need Maven 3.9. -->
    <license-plugin.version>2.7.1</license-plugin.version>
    <resources-plugin.version>3.4.0</resources-plugin.version>
    <site-plugin.version>3.21.0</site-plugin.version>
    <spotless-plugin.version>3.11.0</spotless-plugin.version>
    <surefire-plugin.version>3.5.4</surefire-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The broker that tests run and the client whose codecs we use are of one version. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <!-- Wire needs a newer Okio than gRPC does. -->
      <dependency>
        <groupId>com.squareup.okio</groupId>
        <artifactId>okio-jvm</artifactId>
        <version>${okio.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- The command line's transport: starts twice as fast as Netty (ADR 0006). -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-okhttp</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-arc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-logging-json</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-smallrye-health</artifactId>
    </dependency>
    <!-- Traces. Not by quarkus-opentelemetry: its interceptors run for each call whether traces are on or not. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.opentelemetry</groupId>
          <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-grpc-managed-channel</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-extension-autoconfigure</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
    </dependency>
    <!-- Holds the certificates of gRPC, and reads them again. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-tls-registry</artifactId>
    </dependency>
    <!-- Requests carry an explicit context. Propagation would slow every callback, and its lazy setup races outside Quarkus. -->
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-mutiny</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.smallrye.reactive</groupId>
          <artifactId>mutiny-smallrye-context-propagation</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.smallrye.reactive</groupId>
      <artifactId>mutiny</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>

    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>

    <!-- Audit events and policy files. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
    </dependency>

    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>

    <!-- Decodes Schema Registry records. Commons Compress serves only Avro's container files. -->
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.apache.commons</groupId>
          <artifactId>commons-compress</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- Parses .proto text. JavaPoet and KotlinPoet serve only Wire's code generators. -->
    <dependency>
      <groupId>com.squareup.wire</groupId>
      <artifactId>wire-schema-jvm</artifactId>
      <version>${wire.version}</version>
      <exclusions>
        <exclusion>
          <groupId>com.squareup</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- Validates edited records against their JSON Schema before a replay. -->
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <version>${json-schema-validator.version}</version>
      <exclusions>
        <exclusion>
          <groupId>com.fasterxml.jackson.dataformat</groupId>
          <artifactId>jackson-dataformat-yaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- Kafka's OAUTHBEARER login needs these two without declaring them. jose4j also verifies clients' JWTs. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bitbucket.b_c</groupId>
      <artifactId>jose4j</artifactId>
    </dependency>

    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- What the manifests below k8s are checked against. -->
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>istio-model</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-networking</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>openshift-model-monitoring</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>${opentelemetry-proto.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <version>${clean-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>${resources-plugin.version}</version>
      </plugin>
      <plugin>
        <!-- The console needs 1 MB of these 13 MB. On the class path, Quarkus would serve all of it to anyone. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
        <executions>
          <execution>
            <id>console</id>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/console</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem>
                  <groupId>org.mvnpm</groupId>
                  <artifactId>echarts</artifactId>
                  <version>${echarts.version}</version>
                  <includes>**/echarts.esm.min.js,**/LICENSE*,**/NOTICE</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/</pattern>
                      <replacement>echarts/</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  </fileMappers>
                </artifactItem>
                <artifactItem>
                  <groupId>org.mvnpm</groupId>
                  <artifactId>lit-html</artifactId>
                  <version>${lit-html.version}</version>
                  <includes>**/${lit-html.version}/lit-html.js,**/LICENSE</includes>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^.*/</pattern>
                      <replacement>lit-html/</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>version</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>process-resources</phase>
            <configuration>
              <target>
                <ant antfile="src/main/assembly/build.xml" target="version"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>manual</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <ant antfile="src/main/assembly/build.xml" target="manual"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>${license-plugin.version}</version>
        <executions>
          <execution>
            <id>third-party</id>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <outputDirectory>${project.build.directory}/licenses</outputDirectory>
              <excludedScopes>test</excludedScopes>
              <failOnMissing>true</failOnMissing>
              <force>true</force>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${jar-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>${install-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>${deploy-plugin.version}</version>
      </plugin>
      <plugin>
        <artifactId>maven-site-plugin</artifactId>
        <version>${site-plugin.version}</version>
      </plugin>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${quarkus.version}</version>
        <extensions>true</extensions>
        <executions>
          <execution>
            <!-- Not generate-code-tests: it would generate the protos a second time, into the test tree. -->
            <goals>
              <goal>build</goal>
              <goal>generate-code</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Declared after Quarkus, which writes target/quarkus-app in the same phase. -->
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${assembly-plugin.version}</version>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <tarLongFileMode>posix</tarLongFileMode>
          <descriptors>
            <descriptor>src/main/assembly/distribution.xml</descriptor>
          </descriptors>
        </configuration>
        <executions>
          <execution>
            <id>distribution</id>
            <goals>
              <goal>single</goal>
            </goals>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${test.jvm.options} -Dtest.fork=${surefire.forkNumber}</argLine>
          <forkCount>2</forkCount>
          <includes>
            <include>**/*Test.java</include>
          </includes>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <kafka.version>${kafka.version}</kafka.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes>
                <exclude>${quarkus-tests}</exclude>
                <exclude>**/*$*</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <!-- One fork, because Quarkus rewrites target/test-classes/test-classes.idx without a lock. -->
            <id>quarkus-test</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <forkCount>1</forkCount>
              <includes>
                <include>${quarkus-tests}</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Tests with real brokers, and of the packaged server, in processes of their own. They
             mostly wait for these, so they run side by side. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${test.jvm.options} -Dtest.fork=${surefire.forkNumber}</argLine>
          <forkCount>${failsafe.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <!-- The same on every machine, and it ends with short classes, so that the forks finish together. -->
          <runOrder>reversealphabetical</runOrder>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <includes>
            <include>**/*IT.java</include>
          </includes>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <kafka.version>${kafka.version}</kafka.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-plugin.version}</version>
        <configuration>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
              <include>load-tests/src/*/java/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
            <removeUnusedImports/>
          </java>
          <pom>
            <sortPom>
              <expandEmptyElements>false</expandEmptyElements>
              <spaceBeforeCloseEmptyElement>false</spaceBeforeCloseEmptyElement>
              <keepBlankLines>true</keepBlankLines>
            </sortPom>
          </pom>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>${checkstyle-plugin.version}</version>
        <configuration>
          <configLocation>checkstyle.xml</configLocation>
          <sourceDirectories>
            <sourceDirectory>${project.build.sourceDirectory}</sourceDirectory>
            <sourceDirectory>load-tests/src</sourceDirectory>
          </sourceDirectories>
          <includeTestSourceDirectory>true</includeTestSourceDirectory>
          <consoleOutput>true</consoleOutput>
        </configuration>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>${checkstyle.version}</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <requirePluginVersions/>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Adds Error Prone, NullAway, Spotless and Checkstyle to the build. CI runs it. -->
    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
              <!-- .mvn/jvm.config opens the compiler of the JDK to Error Prone, which is why this doesn't fork. -->
              <compilerArgs>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xplugin:ErrorProne ${errorprone.options} ${errorprone.rules}</arg>
              </compilerArgs>
            </configuration>
            <executions>
              <execution>
                <!-- Tests keep Error Prone's own errors, but may pass null on purpose and throw what they like. -->
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.self="override">
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne ${errorprone.options} -XepDisableAllWarnings -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- google-java-format ${google-java-format.version} formats on JDK 17 to 24 only; one version decides the format, so newer JDKs skip the check. -->
    <profile>
      <id>newer-jdk</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
    <!-- Adds the tests that the default build leaves out. They need Go, Python, nginx and HAProxy; some need root. -->
    <profile>
      <id>extended</id>
      <properties>
        <excludedGroups>endurance | campaign</excludedGroups>
        <failsafe.forks>3</failsafe.forks>
      </properties>
    </profile>
    <!-- Runs the tests that -Dtest selects once, and shows their output. -->
    <profile>
      <id>selected-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>quarkus-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Builds a runnable server without compiling the tests. The ./whence wrapper uses it. -->
    <profile>
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- Compiles and tests load-tests/src against the existing build. load-tests/lib.sh calls these executions. -->
    <profile>
      <id>bench</id>
      <properties>
        <!-- With -Plint, benchmarks follow the rules for tests. -->
        <errorprone.rules>-XepDisableAllWarnings -Xep:NullAway:OFF</errorprone.rules>
      </properties>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <version>${jazzer.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <version>${jmh.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <configuration>
                  <compileSourceRoots>
                    <root>${project.basedir}/load-tests/src/bench/java</root>
                    <root>${project.basedir}/load-tests/src/jmh/java</root>
                    <root>${project.basedir}/load-tests/src/noop/java</root>
                  </compileSourceRoots>
                  <outputDirectory>${project.build.directory}/bench/classes</outputDirectory>
                  <generatedTestSourcesDirectory>${project.build.directory}/bench/generated-sources</generatedTestSourcesDirectory>
                  <annotationProcessorPaths combine.children="append">
                    <path>
                      <groupId>org.openjdk.jmh</groupId>
                      <artifactId>jmh-generator-annprocess</artifactId>
                      <version>${jmh.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <configuration>
                  <forkCount>1</forkCount>
                  <failIfNoTests>true</failIfNoTests>
                  <testClassesDirectory>${project.build.directory}/bench/classes</testClassesDirectory>
                  <additionalClasspathElements>
                    <element>${project.build.testOutputDirectory}</element>
                  </additionalClasspathElements>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Builds a server with a no-op RPC into target/noop, for ghz and k6. -->
    <profile>
      <id>noop</id>
      <properties>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <directory>${project.basedir}/target/noop</directory>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>${build-helper-plugin.version}</version>
            <executions>
              <execution>
                <id>no-op</id>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>load-tests/src/noop/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For k8s/image/build, which lays out below target/image what goes into the container image. -->
    <profile>
      <id>image</id>
      <properties>
        <!-- A JDK or JRE 25, as a name in a registry or tar:///path/of/an/image.tar. One version, not the newest 25. -->
        <whence.image.base>eclipse-temurin:25.0.3_9-jre-noble</whence.image.base>
        <whence.image.name>whence:${project.version}</whence.image.name>
        <whence.image.tar>${project.build.directory}/image/whence.tar</whence.image.tar>
        <whence.image.root>${project.build.directory}/image/root</whence.image.root>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.google.cloud.tools</groupId>
            <artifactId>jib-maven-plugin</artifactId>
            <version>${jib-plugin.version}</version>
            <configuration>
              <from>
                <image>${whence.image.base}</image>
              </from>
              <to>
                <image>${whence.image.name}</image>
              </to>
              <outputPaths>
                <tar>${whence.image.tar}</tar>
              </outputPaths>
              <!-- One layer each, because libraries change less often than the application. -->
              <extraDirectories>
                <paths>
                  <path>
                    <from>${whence.image.root}/lib</from>
                    <into>/app/lib</into>
                  </path>
                  <path>
                    <from>${whence.image.root}/app</from>
                    <into>/app</into>
                  </path>
                  <path>
                    <from>${whence.image.root}/cache</from>
                    <into>/app</into>
                  </path>
                  <path>
                    <from>${whence.image.root}/var</from>
                    <into>/var</into>
                  </path>
                  <path>
                    <from>${whence.image.root}/usr</from>
                    <into>/usr</into>
                  </path>
                </paths>
                <permissions>
                  <!-- Lets the container run without a volume. -->
                  <permission>
                    <file>/var/lib/whence</file>
                    <mode>777</mode>
                  </permission>
                  <permission>
                    <file>/usr/local/bin/whence</file>
                    <mode>755</mode>
                  </permission>
                </permissions>
              </extraDirectories>
              <container>
                <!-- Files are as old as those that the cache of classes was made from (k8s/image/build). -->
                <filesModificationTime>EPOCH_PLUS_SECOND</filesModificationTime>
                <user>10001:10001</user>
                <workingDirectory>/app</workingDirectory>
                <entrypoint>
                  <arg>java</arg>
                  <!-- Exit, so that a supervisor restarts the server. -->
                  <arg>-XX:+ExitOnOutOfMemoryError</arg>
                  <arg>-XX:FreqInlineSize=75</arg>
                  <arg>-XX:InlineSmallCode=1000</arg>
                  <arg>-XX:MaxInlineLevel=9</arg>
                  <arg>-XX:+UseG1GC</arg>
                  <!-- Ignored if it is missing or from another Java version. -->
                  <arg>-XX:AOTCache=/app/whence.aot</arg>
                  <arg>--sun-misc-unsafe-memory-access=allow</arg>
                  <arg>--enable-native-access=ALL-UNNAMED</arg>
                  <arg>-jar</arg>
                  <arg>/app/quarkus-run.jar</arg>
                </entrypoint>
                <environment>
                  <!-- Sized for a 2 GiB pod; direct buffers could otherwise equal the heap. Override it for other sizes. -->
                  <JDK_JAVA_OPTIONS>-XX:MaxRAMPercentage=50 -XX:MaxDirectMemorySize=384m</JDK_JAVA_OPTIONS>
                  <WHENCE_DATA>/var/lib/whence/data</WHENCE_DATA>
                </environment>
                <ports>
                  <port>9000</port>
                  <port>8080</port>
                </ports>
                <volumes>
                  <volume>/var/lib/whence</volume>
                </volumes>
              </container>
              <!-- Jib's own layers of classes and dependencies would duplicate the packaged server. -->
              <pluginExtensions>
                <pluginExtension>
                  <implementation>com.google.cloud.tools.jib.maven.extension.layerfilter.JibLayerFilterExtension</implementation>
                  <configuration implementation="com.google.cloud.tools.jib.maven.extension.layerfilter.Configuration">
                    <filters>
                      <filter>
                        <glob>/app/classes/**</glob>
                      </filter>
                      <filter>
                        <glob>/app/resources/**</glob>
                      </filter>
                      <filter>
                        <glob>/app/libs/**</glob>
                      </filter>
                    </filters>
                  </configuration>
                </pluginExtension>
              </pluginExtensions>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-layer-filter-extension-maven</artifactId>
                <version>${jib-layer-filter.version}</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
