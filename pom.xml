<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.canvass</groupId>
  <artifactId>canvass-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Canvass</name>
  <description>A replicated key-value store whose elections do no harm.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>bom</module>
    <module>packaging</module>
    <module>proto</module>
    <module>proto/etcd</module>
    <module>raft-module</module>
    <module>client</module>
    <module>kv-store</module>
    <module>kv-node</module>
    <module>kvctl</module>
    <module>kv-service</module>
    <module>test-support</module>
    <module>spring-boot-starter</module>
    <module>examples</module>
    <module>tests/e2e</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes the archives reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Failsafe itself ignores -DskipTests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <codegen.skip>false</codegen.skip>
    <!-- Each library has the name that Java would derive from its file, on which programs may rely. -->
    <module.name/>

    <spring-boot.version>4.2.1</spring-boot.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- Generated code rejects a runtime older than its generator, and in an application Spring Boot chooses the
         runtime. So use the generator versions of Spring Boot 4.1.1, the oldest version that tests/embedding
         covers. -->
    <protoc.version>4.35.1</protoc.version>
    <protoc-gen-grpc.version>1.83.1</protoc-gen-grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <archunit.version>1.5.1</archunit.version>
    <jimfs.version>1.3.2</jimfs.version>
    <!-- From 1.10 on, jqwik writes an unrelated notice into the test reports. -->
    <jqwik.version>1.9.3</jqwik.version>
    <picocli.version>4.7.7</picocli.version>

    <!-- A test's tag names its tier, and the profile of that name runs it (docs/design/testing.md). -->
    <excluded.tags>gate,full,long,timed</excluded.tags>
    <!-- Only results reach the console. Each class's output is in target/*-reports/CLASS-output.txt. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Time limit for one unit test. Raise it for long runs. -->
    <hang.timeout>10m</hang.timeout>
    <!-- Test JVMs run in parallel, each with its own port range (see the test class Ports). The fork number is
         passed here, because a value that consists only of that number is empty in systemPropertyVariables. -->
    <!-- Short tests would spend a third of their CPU time in the optimizing JIT. It pays off only in the long tier. -->
    <argLine.compiler>-XX:TieredStopAtLevel=1</argLine.compiler>
    <!-- .ci/run names a RAM disk. -->
    <unit.tmpdir>${java.io.tmpdir}</unit.tmpdir>
    <!-- Only large modules use more. With several forks, Surefire warns if a tier has no test in a module. -->
    <forks.unit>1</forks.unit>
    <forks.large>3</forks.large>
    <forks.integration>1</forks.integration>
    <!-- Huge pages save a tenth of the CPU time in a virtual machine. Only Linux knows the flag. -->
    <argLine.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</argLine.pages>
    <!-- With MarkSweepDeadRatio=0, tests that measure the live heap need fewer full collections. -->
    <!-- With the default iteration count, encrypting a test's key in memory takes a tenth of a second. -->
    <argLine.forks>${argLine.pages} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xms256m -Xmx1g -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m -Dkeystore.pkcs12.keyPbeIterationCount=1 -Dtest.process=${surefire.forkNumber}</argLine.forks>
    <!-- Tests choose the collectors of their JVMs, and their servers are local. -->
    <surefire.excludedEnvironmentVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS,${proxy.variables}</surefire.excludedEnvironmentVariables>
    <failsafe.excludedEnvironmentVariables>${surefire.excludedEnvironmentVariables}</failsafe.excludedEnvironmentVariables>
    <proxy.variables>http_proxy,https_proxy,all_proxy,HTTP_PROXY,HTTPS_PROXY,ALL_PROXY</proxy.variables>
    <!-- With -am, spring-boot:run also visits the libraries. The applications turn it on. -->
    <spring-boot.run.skip>true</spring-boot.run.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- Must come before Spring Boot, which manages an older gRPC. All gRPC artifacts need the same version. -->
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.bucket4j</groupId>
        <artifactId>bucket4j_jdk17-core</artifactId>
        <version>8.21.0</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-etcd-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-kv-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-kv-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-kvctl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-kv-service</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.jimfs</groupId>
        <artifactId>jimfs</artifactId>
        <version>${jimfs.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp</artifactId>
        <version>0.24.2</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <release>${maven.compiler.release}</release>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <!-- Native access is for RocksDB. The simulator opens java.lang to schedule the nodes' threads itself,
                 and disables thread tracking so that the threads of crashed nodes can be collected. -->
            <argLine>${argLine.forks} ${argLine.compiler} --add-opens=java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false "-Djava.io.tmpdir=${unit.tmpdir}"</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- Run test classes in parallel, because many wait for sockets and disks. Each fork has its own jqwik
                 database. -->
            <forkCount>${forks.unit}</forkCount>
            <excludedGroups>${excluded.tags}</excludedGroups>
            <systemPropertyVariables>
              <jqwik.database>target/jqwik-database-${surefire.forkNumber}</jqwik.database>
            </systemPropertyVariables>
            <!-- A hanging test fails with a stack trace instead of blocking the build. The empty parameter keeps JUnit's
                 order of the methods in a module that sets an order of the classes. -->
            <properties>
              <configurationParameters>
                junit.jupiter.execution.timeout.default = ${hang.timeout}
                junit.jupiter.execution.timeout.threaddump.enabled = true
                junit.jupiter.testmethod.order.default =
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${argLine.forks} ${argLine.compiler}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- More processes than cores: most of these tests wait for nodes, elections and leases. -->
            <forkCount>${forks.integration}</forkCount>
            <!-- The longest classes start early in this order, so that no core is idle while the last one runs. The
                 empty parameter keeps JUnit's order of the methods. -->
            <runOrder>reversealphabetical</runOrder>
            <properties>
              <configurationParameters>
                junit.jupiter.testmethod.order.default =
              </configurationParameters>
            </properties>
            <skipITs>${skipITs}</skipITs>
            <environmentVariables>
              <CANVASS_TRAIN_SECONDS>0</CANVASS_TRAIN_SECONDS>
              <!-- Keeps tests away from the clusters in the developer's saved contexts. -->
              <KVCTL_HOME>${project.build.directory}/kvctl</KVCTL_HOME>
            </environmentVariables>
            <excludedGroups>${excluded.tags}</excludedGroups>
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
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <!-- A data directory records the version that formatted it. -->
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- This plugin and the next run only in the libraries' "release" profile. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
          <executions>
            <execution>
              <id>attach-sources</id>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>none</doclint>
            <quiet>true</quiet>
            <!-- Halves the CPU time of these short runs. -->
            <additionalJOptions>
              <option>-J-XX:TieredStopAtLevel=1</option>
            </additionalJOptions>
          </configuration>
          <executions>
            <execution>
              <id>attach-javadocs</id>
              <goals>
                <goal>jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <version>${spring-boot.version}</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Finds JDK 25 or later even if `java` is older, and fails with a clear message if there is none. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Only Spotless's built-in steps. Its Java formatters parse with Maven's JVM, which may be Java 17 and
             too old for this code. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
            </includes>
            <importOrder>
              <order>java,javax,,\#</order>
            </importOrder>
            <indent>
              <spaces>true</spaces>
              <spacesPerTab>4</spacesPerTab>
            </indent>
            <trimTrailingWhitespace/>
            <endWithNewline/>
            <replaceRegex>
              <name>no run of blank lines</name>
              <searchRegex>(\n\n)\n+</searchRegex>
              <replacement>$1</replacement>
            </replaceRegex>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>validate</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A test that is selected by name runs unless it is in the long tier, and prints its output. -->
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excluded.tags>long</excluded.tags>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excluded.tags>long</excluded.tags>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <profile>
      <!-- The modules that have no test in the first tier. -->
      <id>all-modules</id>
      <modules>
        <module>tests/chart</module>
        <module>tests/embedding</module>
        <module>tests/etcd-clients</module>
        <module>tests/generated-client</module>
        <module>tests/lint</module>
        <module>tests/spring-security</module>
      </modules>
    </profile>
    <profile>
      <id>gate</id>
      <modules>
        <module>tests/chart</module>
      </modules>
      <properties>
        <groups>gate</groups>
        <forks.integration>3</forks.integration>
        <excluded.tags>full,long,timed</excluded.tags>
      </properties>
    </profile>
    <profile>
      <id>full</id>
      <properties>
        <groups>full</groups>
        <forks.integration>3</forks.integration>
        <excluded.tags>long,timed</excluded.tags>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <groups>long</groups>
        <!-- These tests keep a core busy, and a third fork makes them miss their time limits. -->
        <forks.large>2</forks.large>
        <forks.integration>2</forks.integration>
        <argLine.compiler>-XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:MaxInlineLevel=8</argLine.compiler>
        <excluded.tags>timed</excluded.tags>
      </properties>
    </profile>
    <profile>
      <id>timed</id>
      <properties>
        <groups>timed</groups>
        <excluded.tags>none</excluded.tags>
      </properties>
    </profile>
    <profile>
      <!-- Skips the tests of every module but tests/e2e. -->
      <id>e2e</id>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <profile>
      <!-- Tests the classes of the previous build, so that a later tier compiles nothing again. -->
      <id>compiled</id>
      <properties>
        <spotless.check.skip>true</spotless.check.skip>
        <codegen.skip>true</codegen.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skipMain>true</skipMain>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Warnings as errors, for every module with hand-written Java. -->
      <id>hand-written-java</id>
      <activation>
        <file>
          <exists>${basedir}/src/test/java</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <!-- A library's patch release may deprecate something, and must still build. scripts/lint reports that. -->
                <arg>-Xlint:all,-deprecation,-removal,-processing,-serial,-classfile,-requires-automatic,-requires-transitive-automatic,-this-escape</arg>
                <arg>-Xmaxwarns</arg>
                <arg>500</arg>
                <arg>-Werror</arg>
                <!-- If Maven runs on an older JDK, each compiler is a process, too short-lived to gain from the optimizing JIT. -->
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <!-- Avoids full collections while the compiler loads and warms up. -->
                <arg>-J-XX:ReservedCodeCacheSize=240m</arg>
                <arg>-J-XX:MetaspaceSize=256m</arg>
                <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
                <arg>-J-XX:+UseTransparentHugePages</arg>
                <arg>-J-Xlog:pagesize=off</arg>
              </compilerArgs>
            </configuration>
          </plugin>
          <plugin>
            <!-- For scripts/lint. Error Prone and NullAway make the compiler four times slower, so the build leaves them out. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>class-path</id>
                <phase>test-compile</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <skip>${codegen.skip}</skip>
                  <target>
                    <echo file="${project.build.directory}/class-path.txt" encoding="UTF-8"
                        >${maven.compiler.release}&#10;${toString:maven.test.classpath}</echo>
                  </target>
                </configuration>
              </execution>
              <execution>
                <!-- Failsafe keeps an earlier build's failures in a second execution, and in one that runs no test. -->
                <id>delete-old-summaries</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <delete dir="${project.build.directory}" includes="failsafe-reports/*-summary.xml"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
