<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>quorate-client</artifactId>
  <name>Quorate client</name>
  <description>A Java client of gateways and, where that is allowed, of storage nodes</description>

  <properties>
    <!-- What applications get: the shaded jar and its POM. The other modules use the plain jar. -->
    <published>${project.build.directory}/published</published>
    <!-- It would upload the plain jar. -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-proto</artifactId>
    </dependency>
    <!-- Of the way to storage nodes; nothing of it is in the public API. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>only-the-public-api</id>
            <phase>${enforcer.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>The client's users get only the public API, quorate-proto.</message>
                  <excludes>
                    <exclude>io.quorate</exclude>
                  </excludes>
                  <includes>
                    <include>io.quorate:quorate-proto</include>
                    <include>io.quorate:quorate-test-report:*:jar:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The next three plugins run only in the phase "install", in this order, so no other build pays for shading. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>published-pom</id>
            <phase>install</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${published}</outputDirectory>
              <resources>
                <resource>
                  <directory>src/published</directory>
                  <filtering>true</filtering>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>published-jar</id>
            <phase>install</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${published}/quorate-client.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <!-- Guava, Gson and protobuf-java-util serve only gRPC's JSON format, which the client does not use. -->
                <includes>
                  <include>io.quorate:*</include>
                  <include>io.netty:*</include>
                  <include>io.vertx:*</include>
                  <include>at.yawk.lz4:*</include>
                  <include>com.google.protobuf:protobuf-java</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.netty.</pattern>
                  <shadedPattern>io.quorate.shaded.io.netty.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.vertx.</pattern>
                  <shadedPattern>io.quorate.shaded.io.vertx.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.</pattern>
                  <shadedPattern>io.quorate.shaded.com.google.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>net.jpountz.</pattern>
                  <shadedPattern>io.quorate.shaded.net.jpountz.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>META-INF/vertx/</pattern>
                  <shadedPattern>META-INF/quorate-vertx/</shadedPattern>
                </relocation>
                <!-- These have the libraries' types in their signatures. An application may have its own stubs, or quorate-proto. -->
                <relocation>
                  <pattern>io.quorate.v1.</pattern>
                  <shadedPattern>io.quorate.shaded.v1.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.quorate.proto.config.</pattern>
                  <shadedPattern>io.quorate.shaded.proto.config.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.quorate.proto.grpc.</pattern>
                  <shadedPattern>io.quorate.shaded.proto.grpc.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.quorate.proto.tls.</pattern>
                  <shadedPattern>io.quorate.shaded.proto.tls.</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <!-- The libraries' other resources would be found by the application's own copies of them. -->
                  <artifact>*:*</artifact>
                  <includes>
                    <include>io/**</include>
                    <include>com/**/*.class</include>
                    <include>net/**/*.class</include>
                    <include>META-INF/maven/**/pom.properties</include>
                    <include>META-INF/services/io.vertx.*</include>
                    <include>META-INF/vertx/**</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Class-Path />
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${project.basedir}/../LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/NOTICE</resource>
                  <file>${published}/NOTICE</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-published</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${published}/quorate-client.jar</file>
              <pomFile>${published}/quorate-client.pom</pomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A build without tests does not download their libraries. -->
      <id>tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.vertx</groupId>
          <artifactId>vertx-grpc-server</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-test-report</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer-junit</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
