<?xml version="1.0" encoding="UTF-8"?>
<!--
  The build of Quorate. Every version of every dependency and plugin is pinned here and nowhere else; the modules
  only say what they use. The enforcer fails the build when two versions of one thing meet.

  .mvn/maven.config builds modules in parallel.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.8.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A multi-tenant, strongly consistent key-value store</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>system-test/test-report</module>
    <module>proto</module>
    <module>proto/server</module>
    <module>cluster-model</module>
    <module>server-runtime</module>
    <module>storage-node</module>
    <module>gateway</module>
    <module>admin-ui</module>
    <module>client</module>
    <module>client/junit</module>
    <module>client/spring</module>
    <module>cli</module>
    <module>system-test</module>
    <module>deploy</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed time stamp in every jar: the same sources give the same bytes. -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Network. -->
    <netty.version>4.2.22.Final</netty.version>
    <vertx.version>5.2.3</vertx.version>
    <!-- The core has newer patches than the other modules. -->
    <vertx-core.version>5.2.5</vertx-core.version>
    <!-- JRaft's generated classes fail on protobuf 4, which the health, reflection and transcoding modules of Vert.x gRPC need. -->
    <protobuf.version>3.25.9</protobuf.version>

    <!-- Consensus and storage. -->
    <jraft.version>1.4.1</jraft.version>
    <bolt.version>1.6.12</bolt.version>
    <disruptor.version>4.0.0</disruptor.version>
    <jctools.version>4.0.7</jctools.version>
    <dropwizard-metrics.version>4.2.40</dropwizard-metrics.version>
    <jna.version>5.19.1</jna.version>
    <asm.version>9.11.1</asm.version>
    <jsr305.version>3.0.2</jsr305.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <mapdb.version>3.1.0</mapdb.version>
    <kotlin.version>2.5.0</kotlin.version>
    <eclipse-collections.version>13.0.0</eclipse-collections.version>
    <guava.version>33.8.0-jre</guava.version>
    <elsa.version>3.0.0-M5</elsa.version>
    <lz4.version>1.17.1</lz4.version>

    <!-- The rest of the runtime. -->
    <jackson.version>2.23.1</jackson.version>
    <!-- Protobuf-util and Playwright ask for different ones. -->
    <gson.version>2.15.0</gson.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- The line 2 runs on Jackson 2. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <caffeine.version>3.3.1</caffeine.version>
    <cron-utils.version>9.2.1</cron-utils.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <!-- The newest that runs on protobuf 3. -->
    <tink.version>1.14.1</tink.version>
    <password4j.version>1.8.4</password4j.version>
    <picocli.version>4.7.7</picocli.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>

    <!-- Only client/spring uses these, and applications bring their own. A BOM of Spring would be downloaded by every build, also that of ./quorate. -->
    <!-- The library is compiled against the oldest Spring Boot that it supports, and also tested with the newest. -->
    <spring-boot.version>3.4.13</spring-boot.version>
    <spring-boot-health.version>4.2.1</spring-boot-health.version>
    <spring-cloud-context.version>4.2.4</spring-cloud-context.version>
    <spring-cloud-context-boot4.version>5.1.1</spring-cloud-context-boot4.version>
    <jasypt-spring-boot.version>3.0.5</jasypt-spring-boot.version>

    <!-- Tests. -->
    <!-- 4.4.0 has no jar with its dependencies. -->
    <s3proxy.version>4.1.0</s3proxy.version>
    <!-- An S3 server; it runs in a process of its own, and has other versions of what we use. -->
    <s3proxy.jar>${maven.multiModuleProjectDirectory}/storage-node/${target.dir}/s3proxy.jar</s3proxy.jar>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <!-- AssertJ uses it. -->
    <bytebuddy.version>1.18.18</bytebuddy.version>
    <archunit.version>1.5.1</archunit.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jazzer.version>0.30.0</jazzer.version>
    <playwright.version>1.66.1</playwright.version>
    <axe.version>4.11.3</axe.version>
    <!-- The newest that runs on protobuf 3. -->
    <opentelemetry-proto.version>1.3.2-alpha</opentelemetry-proto.version>
    <helm.version>0.0.21</helm.version>
    <kubernetes.version>27.0.1</kubernetes.version>

    <!-- Static analysis and formatting. -->
    <errorprone.version>2.54.0</errorprone.version>
    <error-prone-annotations.version>2.54.0</error-prone-annotations.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>

    <!-- Plugins. -->
    <spotless.version>3.12.0</spotless.version>
    <protobuf-maven-plugin.version>5.1.14</protobuf-maven-plugin.version>
    <flatten.version>1.10.2</flatten.version>
    <jdeb.version>1.15</jdeb.version>
    <jib.version>3.5.4</jib.version>
    <jib-layer-filter.version>0.3.0</jib-layer-filter.version>
    <license-plugin.version>2.11.1</license-plugin.version>
    <maven-assembly.version>3.8.0</maven-assembly.version>
    <cyclonedx.version>2.9.3</cyclonedx.version>
    <maven-clean.version>3.5.0</maven-clean.version>
    <maven-compiler.version>3.16.0</maven-compiler.version>
    <maven-dependency.version>3.11.0</maven-dependency.version>
    <maven-deploy.version>3.2.0</maven-deploy.version>
    <maven-enforcer.version>3.8.0</maven-enforcer.version>
    <maven-install.version>3.2.0</maven-install.version>
    <maven-jar.version>3.5.1</maven-jar.version>
    <maven-resources.version>3.5.0</maven-resources.version>
    <maven-shade.version>3.6.2</maven-shade.version>
    <maven-site.version>3.22.0</maven-site.version>
    <maven-surefire.version>3.7.0</maven-surefire.version>

    <!-- Where a module's build goes; the quick one has its own, since scripts change its classes and jars. -->
    <target.dir>target</target.dir>

    <!-- MapDB unmaps by sun.nio.ch, JRaft and Netty reach into java.nio. The launcher opens the same packages. -->
    <jvm.opens>--add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED</jvm.opens>
    <jvm.native>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.native>
    <!-- Tests with these tags do not run. The profile "full" adds the slow ones, and system-test/certify runs the long ones. -->
    <it.excluded>slow,long</it.excluded>
    <!-- Optional steps are bound to the phase "none", with which Maven does not even download their plugins. -->
    <packages.phase>none</packages.phase>
    <flatten.phase>package</flatten.phase>
    <enforcer.phase>validate</enforcer.phase>
    <test.phase>test</test.phase>
    <test-setup.phase>process-test-classes</test-setup.phase>
    <!-- Maven ends a JVM that has run tests for this long. -->
    <surefire.timeout>1800</surefire.timeout>
    <failsafe.timeout>1800</failsafe.timeout>
    <!-- How many JVMs run the tests of a module. Modules whose tests wait a lot have more. -->
    <test.forks>1</test.forks>
    <it.forks>2</it.forks>
    <test.heap>1g</test.heap>
    <!-- The output of tests goes to target/test-logs, and is shown only for failures: see system-test/test-report. -->
    <test.quiet>true</test.quiet>
    <test.logs>${project.build.directory}/test-logs</test.logs>
    <!-- The list of the tests that this run has skipped. The last module prints it. -->
    <test.skipped>${maven.multiModuleProjectDirectory}/target/skipped-tests/${maven.build.timestamp}.txt</test.skipped>
    <!-- What hangs is interrupted, and the stacks of all threads are printed. No test comes near this. -->
    <test.timeouts>
      junit.jupiter.execution.timeout.default = 8 m
      junit.jupiter.execution.timeout.threaddump.enabled = true
    </test.timeouts>
    <!-- Most test JVMs end before the optimizing compiler has paid for itself. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- With the default size, loading the classes causes several full collections. -->
    <test.gc>-XX:+UseSerialGC -XX:MetaspaceSize=256m</test.gc>
    <!-- Further options of the test JVMs, such as those that only some machines support. -->
    <test.options />
    <!--
      processing: annotations without a processor are normal here. classfile: jars compiled against annotations
      they do not ship. path: manifests of jars naming absent ones. serial, this-escape: nothing here is serialized
      or extended by strangers.
    -->
    <lint>-Xlint:all,-processing,-classfile,-path,-serial,-this-escape</lint>
  </properties>

  <repositories>
    <!-- Holds one file: the stand-in for the parent POM of jraft-core 1.4.1, which was never published. -->
    <repository>
      <id>quorate-build-repo</id>
      <url>file://${maven.multiModuleProjectDirectory}/.mvn/build-repo</url>
      <releases>
        <enabled>true</enabled>
        <checksumPolicy>ignore</checksumPolicy>
      </releases>
      <snapshots>
        <enabled>false</enabled>
      </snapshots>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <!-- First come, first served among imported BOMs: ours precede the one of Vert.x. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-stack-depchain</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- The modules -->
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-proto-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-cluster-model</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-server-runtime</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-storage-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-gateway</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-admin-ui</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-test-report</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Network: overrides of the Vert.x BOM. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${vertx-core.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core-logging</artifactId>
        <version>${vertx-core.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>

      <!-- Consensus and storage -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <!-- A benchmark harness that slipped into compile scope. -->
          <exclusion>
            <groupId>org.openjdk.jmh</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Bolt's classes stay loadable, since NodeOptions names one; nothing of it is started. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>bolt</artifactId>
        <version>${bolt.version}</version>
        <exclusions>
          <!-- Netty 4.1; ours is 4.2, piece by piece. -->
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.alipay.sofa</groupId>
            <artifactId>hessian</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.lmax</groupId>
        <artifactId>disruptor</artifactId>
        <version>${disruptor.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${dropwizard-metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>${jna.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.findbugs</groupId>
        <artifactId>jsr305</artifactId>
        <version>${jsr305.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${commons-lang3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mapdb</groupId>
        <artifactId>mapdb</artifactId>
        <version>${mapdb.version}</version>
        <exclusions>
          <!-- CVE-2025-12183; at.yawk.lz4 is the maintained fork with the same classes. -->
          <exclusion>
            <groupId>net.jpountz.lz4</groupId>
            <artifactId>lz4</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- MapDB asks for these by version ranges, which are not reproducible. -->
      <dependency>
        <groupId>org.jetbrains.kotlin</groupId>
        <artifactId>kotlin-stdlib</artifactId>
        <version>${kotlin.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.collections</groupId>
        <artifactId>eclipse-collections-api</artifactId>
        <version>${eclipse-collections.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.collections</groupId>
        <artifactId>eclipse-collections</artifactId>
        <version>${eclipse-collections.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.collections</groupId>
        <artifactId>eclipse-collections-forkjoin</artifactId>
        <version>${eclipse-collections.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.mapdb</groupId>
        <artifactId>elsa</artifactId>
        <version>${elsa.version}</version>
      </dependency>
      <!-- LZ4 for MapDB, and XXH64 for shards. No dependencies of its own. -->
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4.version}</version>
      </dependency>

      <!-- The rest of the runtime -->
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Sends by the JDK's own HTTP client. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-otlp</artifactId>
        <version>${opentelemetry.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <!-- A client of S3 with one HTTP client: Apache's, which can abort a blocked write over TLS. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- The SDK loads it by reflection, to assume a role: for a web identity (IRSA) or a profile. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>apache5-client</artifactId>
        <version>${aws-sdk.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.crypto.tink</groupId>
        <artifactId>tink</artifactId>
        <version>${tink.version}</version>
      </dependency>
      <dependency>
        <groupId>com.cronutils</groupId>
        <artifactId>cron-utils</artifactId>
        <version>${cron-utils.version}</version>
        <exclusions>
          <!-- For its validation annotations, which nothing here uses. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.password4j</groupId>
        <artifactId>password4j</artifactId>
        <version>${password4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone-annotations.version}</version>
      </dependency>

      <!-- Tests -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>${bytebuddy.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.microsoft.playwright</groupId>
        <artifactId>playwright</artifactId>
        <version>${playwright.version}</version>
        <exclusions>
          <!-- 210 MB of Node for five platforms. Tests use the machine's own, by PLAYWRIGHT_NODEJS_PATH. -->
          <exclusion>
            <groupId>com.microsoft.playwright</groupId>
            <artifactId>driver-bundle</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry.proto</groupId>
        <artifactId>opentelemetry-proto</artifactId>
        <version>${opentelemetry-proto.version}</version>
      </dependency>
      <!-- Renders charts as Helm does, by a library in Go that it brings. -->
      <dependency>
        <groupId>com.marcnuri.helm-java</groupId>
        <artifactId>helm-java</artifactId>
        <version>${helm.version}</version>
        <exclusions>
          <exclusion>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Classes made of the schema of Kubernetes' API; nothing here calls it. -->
      <dependency>
        <groupId>io.kubernetes</groupId>
        <artifactId>client-java-api</artifactId>
        <version>${kubernetes.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.commons</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>playwright</artifactId>
        <version>${axe.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.microsoft.playwright</groupId>
            <artifactId>driver-bundle</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <directory>${project.basedir}/${target.dir}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar.version}</version>
          <configuration>
            <!-- A module may have nothing to pack yet. -->
            <skipIfEmpty>false</skipIfEmpty>
            <archive>
              <manifest>
                <!-- A process loads its own dependencies out of the one directory that holds everybody's. -->
                <addClasspath>true</addClasspath>
                <useUniqueVersions>false</useUniqueVersions>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${maven-shade.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>${maven-assembly.version}</version>
        </plugin>
        <plugin>
          <groupId>org.vafer</groupId>
          <artifactId>jdeb</artifactId>
          <version>${jdeb.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>${license-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire.version}</version>
          <configuration>
            <argLine>${jvm.opens} ${jvm.native} -Xmx${test.heap} ${test.jit} ${test.gc} ${test.options}</argLine>
            <forkCount>${test.forks}</forkCount>
            <runOrder>alphabetical</runOrder>
            <properties>
              <configurationParameters>${test.timeouts}</configurationParameters>
            </properties>
            <excludedGroups>${it.excluded}</excludedGroups>
            <systemPropertyVariables>
              <s3proxy.jar>${s3proxy.jar}</s3proxy.jar>
              <test.quiet>${test.quiet}</test.quiet>
              <test.logs>${test.logs}</test.logs>
              <test.skipped>${test.skipped}</test.skipped>
              <!-- Replaying a fuzz target's inputs wants no agent in the JVM of all other tests. -->
              <jazzer.hooks>false</jazzer.hooks>
            </systemPropertyVariables>
            <!-- So that -Dtest=X -am works: the modules built on the way have no such test. -->
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <trimStackTrace>false</trimStackTrace>
            <statelessTestsetInfoReporter>
              <disable>${test.quiet}</disable>
            </statelessTestsetInfoReporter>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${maven-surefire.version}</version>
          <configuration>
            <argLine>${jvm.opens} ${jvm.native} -Xmx${test.heap} -XX:TieredStopAtLevel=1 ${test.gc} ${test.options}</argLine>
            <!-- Each JVM has a shared cluster of its own. -->
            <forkCount>${it.forks}</forkCount>
            <properties>
              <configurationParameters>${test.timeouts}</configurationParameters>
            </properties>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <maven.home>${maven.home}</maven.home>
              <test.fork>jvm${surefire.forkNumber}</test.fork>
              <s3proxy.jar>${s3proxy.jar}</s3proxy.jar>
              <test.quiet>${test.quiet}</test.quiet>
              <test.logs>${test.logs}</test.logs>
              <test.skipped>${test.skipped}</test.skipped>
            </systemPropertyVariables>
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <excludedGroups>${it.excluded}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <statelessTestsetInfoReporter>
              <disable>${test.quiet}</disable>
            </statelessTestsetInfoReporter>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-maven-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${maven-enforcer.version}</version>
        </plugin>
        <plugin>
          <!--
            What others depend on is published without this parent, its repository and its dependencyManagement, which
            Maven does not apply to them: each dependency is named, in the version that was tested.
          -->
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>${flatten.version}</version>
          <configuration>
            <flattenMode>oss</flattenMode>
            <flattenDependencyMode>all</flattenDependencyMode>
            <pomElements>
              <repositories>remove</repositories>
            </pomElements>
            <outputDirectory>${project.build.directory}</outputDirectory>
            <updatePomFile>true</updatePomFile>
          </configuration>
          <executions>
            <execution>
              <id>flatten</id>
              <phase>${flatten.phase}</phase>
              <goals>
                <goal>flatten</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>${cyclonedx.version}</version>
          <executions>
            <execution>
              <id>sbom</id>
              <phase>${packages.phase}</phase>
              <goals>
                <goal>makeBom</goal>
              </goals>
              <configuration>
                <projectType>application</projectType>
                <outputDirectory>${project.build.directory}/dist</outputDirectory>
                <outputName>sbom</outputName>
                <outputFormat>json</outputFormat>
                <includeProvidedScope>false</includeProvidedScope>
                <includeTestScope>false</includeTestScope>
                <!-- The same sources give the same bytes. -->
                <includeBomSerialNumber>false</includeBomSerialNumber>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless.version}</version>
          <configuration>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
                <style>GOOGLE</style>
              </googleJavaFormat>
            </java>
            <upToDateChecking>
              <enabled>true</enabled>
            </upToDateChecking>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>enforce</id>
            <phase>${enforcer.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <dependencyConvergence>
                  <!-- What a POM that we override asked for does not matter; what two of them get does. -->
                  <uniqueVersions>true</uniqueVersions>
                </dependencyConvergence>
                <bannedDependencies>
                  <excludes>
                    <!-- Netty 4.1 in one jar: its classes would shadow those of 4.2. -->
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>io.netty:*:(,4.2)</exclude>
                    <!-- Deserializes arbitrary objects. -->
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>com.caucho:hessian</exclude>
                    <!-- CVE-2025-12183: at.yawk.lz4 takes its place. -->
                    <exclude>net.jpountz.lz4</exclude>
                    <exclude>org.lz4:lz4-java</exclude>
                    <!-- JRaft's generated classes fail on it. -->
                    <exclude>com.google.protobuf:protobuf-java:[4,)</exclude>
                  </excludes>
                  <includes>
                    <!-- BoringSSL's binding has version numbers of its own. -->
                    <include>io.netty:netty-tcnative-classes</include>
                    <include>io.netty:netty-tcnative-boringssl-static</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <!-- Classes named *IT. -->
            <id>integration-tests</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>${test.phase}</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The scripts in system-test run tests without Maven. -->
            <id>test-classpath</id>
            <phase>${test-setup.phase}</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
              <includeScope>test</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The static checks, which CI always activates: ErrorProne, NullAway and the format. Any warning fails the build. -->
      <id>strict</id>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs>
                  <arg>${lint}</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <!-- Lets NullAway read type annotations from class files. -->
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne ${errorprone.flags}</arg>
                </compilerArgs>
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
              </configuration>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.self="override">
                      <arg>${lint}</arg>
                      <arg>-Werror</arg>
                      <arg>-XDcompilePolicy=simple</arg>
                      <arg>--should-stop=ifError=FLOW</arg>
                      <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                      <!-- A test may pass null to see it rejected, so NullAway is off. -->
                      <arg>-Xplugin:ErrorProne ${errorprone.flags} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <!-- Maven would keep classes that were compiled without ErrorProne. -->
                <id>unchecked-classes</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format-check</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
      <properties>
        <!-- Records hold arrays on purpose: keys and values are not copied on the hot path. A long template is clearer with a name.
             NullAway need not see the fields set that picocli sets.
             DefaultLocale accepts formats of %s alone, which print numbers alike everywhere.
             One line: javac takes a plugin's flags as one argument, and a line break would end up in a flag. -->
        <errorprone.flags>-XepDisableWarningsInGeneratedCode -Xep:ArrayRecordComponent:OFF -Xep:InlineFormatString:OFF -Xep:DefaultCharset:ERROR -Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -XepExcludedPaths:.*/target/generated-.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.quorate -XepOpt:NullAway:UnannotatedSubPackages=io.quorate.v1,io.quorate.internal.v1,io.quorate.admin.v1 -XepOpt:NullAway:TreatGeneratedAsUnannotated=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.ArgGroup,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Spec</errorprone.flags>
      </properties>
    </profile>
    <profile>
      <!-- The second tier: the slow tests and the release packages. -->
      <id>full</id>
      <properties>
        <it.excluded>long</it.excluded>
        <packages.phase>package</packages.phase>
        <!-- Browser tests fail while another test changes the network. -->
        <it.forks>1</it.forks>
        <failsafe.timeout>3600</failsafe.timeout>
      </properties>
    </profile>
    <profile>
      <!-- A test that -Dtest names runs even if it is slow. -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <it.excluded>long</it.excluded>
      </properties>
    </profile>
    <profile>
      <!-- A test that -Dit.test names runs even if it is slow. -->
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <it.excluded>long</it.excluded>
      </properties>
    </profile>
    <profile>
      <!-- "mvn -Prelease -pl deploy -am package" builds the release packages, and compiles no tests. -->
      <id>release</id>
      <properties>
        <packages.phase>package</packages.phase>
        <maven.test.skip>true</maven.test.skip>
        <test.phase>none</test.phase>
        <test-setup.phase>none</test-setup.phase>
      </properties>
    </profile>
    <profile>
      <!-- "mvn -DskipTests package" builds the release packages too, and compiles the tests. -->
      <id>packages</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <packages.phase>package</packages.phase>
      </properties>
    </profile>
    <profile>
      <!-- With -Dquick and -Dmaven.test.skip, this is the build of ./quorate: only the jars that a cluster runs. -->
      <id>launcher</id>
      <properties>
        <flatten.phase>none</flatten.phase>
        <test.phase>none</test.phase>
        <test-setup.phase>none</test-setup.phase>
      </properties>
    </profile>
    <profile>
      <!-- For the edit-and-test loop: mvn -o -q -Dquick ... compiles and tests, and builds no packages. -->
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <target.dir>target/quick</target.dir>
        <test.quiet>false</test.quiet>
        <enforcer.phase>none</enforcer.phase>
        <packages.phase>none</packages.phase>
        <!-- The profile "image" binds the packages' plugins again. -->
        <cyclonedx.skip>true</cyclonedx.skip>
        <license.skip>true</license.skip>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <jdeb.skip>true</jdeb.skip>
        <!-- Of the classes that servers load: it takes as long as a start. -->
        <exec.skip>true</exec.skip>
      </properties>
    </profile>
  </profiles>
</project>
