<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.canvass</groupId>
    <artifactId>canvass-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>canvass-kv-service</artifactId>
  <name>Canvass key-value service</name>
  <description>The Spring Boot application: REST, the etcd port, the console, the actuator and main.</description>

  <properties>
    <argLine.compiler>-XX:TieredStopAtLevel=1</argLine.compiler>
    <!-- This module is not published as a library. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <forks.unit>${forks.large}</forks.unit>
    <spring-boot.run.skip>false</spring-boot.run.skip>
    <spring-boot.run.jvmArguments>--enable-native-access=ALL-UNNAMED</spring-boot.run.jvmArguments>
  </properties>

  <!-- gRPC would choose Guava's build for Android. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- Here and below, gRPC brings libraries that the server never loads. -->
      <groupId>io.canvass</groupId>
      <artifactId>canvass-raft</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion>
        <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-etcd-proto</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion>
        <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-kv-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-kvctl</artifactId>
    </dependency>
    <dependency>
      <!-- The etcd port. It does not use the copy in gRPC's jar, which only a release of gRPC can patch. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- Spring Boot 4 deprecates this starter in favor of the equivalent spring-boot-starter-webmvc. Users
           require it by name, so it stays until Spring Boot removes it. -->
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
      <exclusions>
        <exclusion><groupId>org.apache.tomcat.embed</groupId><artifactId>tomcat-embed-websocket</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <!-- Optional tracing. Spring Boot's starter would add a second metrics exporter and a Kotlin HTTP client. -->
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-micrometer-tracing-opentelemetry</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-tracing-bridge-otel</artifactId>
    </dependency>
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
      <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- The console's templates. tests/console/package.json names the same versions as the WebJars have. -->
      <groupId>org.mvnpm</groupId>
      <artifactId>lit-html</artifactId>
      <version>3.3.3</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion>
          <!-- Only type declarations, in an open range of versions. -->
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The console's comparison of two values. This is the newest version in a jar that fixes CVE-2026-24001. -->
      <groupId>org.mvnpm</groupId>
      <artifactId>diff</artifactId>
      <version>4.0.4</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- The search in the console's editor. -->
      <groupId>org.mvnpm.at.codemirror</groupId>
      <artifactId>search</artifactId>
      <version>6.6.0</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- The console's editor. Its modules follow one by one, because their poms have open ranges of versions. -->
      <groupId>org.webjars.npm</groupId>
      <artifactId>codemirror__view</artifactId>
      <version>6.43.7</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>codemirror__state</artifactId>
      <version>6.7.1</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>codemirror__commands</artifactId>
      <version>6.10.4</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>codemirror__language</artifactId>
      <version>6.12.4</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>lezer__highlight</artifactId>
      <version>1.2.3</version>
      <scope>runtime</scope>
      <exclusions>
        <exclusion><groupId>org.webjars.npm</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>lezer__common</artifactId>
      <version>1.5.2</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>marijn__find-cluster-break</artifactId>
      <version>1.0.3</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>style-mod</artifactId>
      <version>4.1.3</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>w3c-keyname</artifactId>
      <version>2.2.8</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>crelt</artifactId>
      <version>1.0.7</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <dependency>
      <!-- The Raft simulator, which tests the state machine under faults. -->
      <groupId>io.canvass</groupId>
      <artifactId>canvass-raft</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-kv-store</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-kv-node</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-kvctl</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Only for the build. The jar would contain it in any other scope. -->
      <groupId>io.canvass</groupId>
      <artifactId>canvass-packaging</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- An in-memory file system for simulated replicas. -->
      <groupId>com.google.jimfs</groupId>
      <artifactId>jimfs</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>canvass-kv-service</finalName>
    <plugins>
      <plugin>
        <!-- The launcher reports the required Java version, so it must run on older versions. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>io/canvass/kv/launch/**</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <id>launcher</id>
            <phase>compile</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <release>17</release>
              <includes>
                <include>io/canvass/kv/launch/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- Prevents a JVM warning about the native code of RocksDB and Netty. -->
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
              <!-- For TomcatFields, on Java 26 and later (JEP 500). -->
              <Enable-Final-Field-Mutation>ALL-UNNAMED</Enable-Final-Field-Mutation>
            </manifestEntries>
          </archive>
        </configuration>
        <!-- For tests/e2e. Only Spring Boot's loader can find the classes in the runnable jar. -->
        <executions>
          <execution>
            <id>plain</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>plain</classifier>
              <outputDirectory>${project.build.directory}/for-tests</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>test-helpers</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- The dependency must exist even with -Dmaven.test.skip. -->
              <skip>false</skip>
              <outputDirectory>${project.build.directory}/for-tests</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <configuration>
          <mainClass>io.canvass.kv.launch.Launcher</mainClass>
          <additionalProperties>
            <commit>${canvass.commit}</commit>
          </additionalProperties>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>build-info</goal>
              <goal>repackage</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Follows Spring Boot's plugin, whose jar it changes. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Sets canvass.commit for /actuator/info, or "unknown" without git or a repository. Runs git directly,
                 because the usual plugins report the main checkout's commit in a worktree. -->
            <id>commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <exec executable="git" dir="${project.basedir}" outputproperty="canvass.commit.told" errorproperty="canvass.commit.error"
                      resultproperty="canvass.commit.exit" failonerror="false" failifexecutionfails="false">
                  <arg line="rev-parse --verify HEAD"/>
                </exec>
                <condition property="canvass.commit" value="${canvass.commit.told}" else="unknown">
                  <equals arg1="${canvass.commit.exit}" arg2="0"/>
                </condition>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Fails on an unknown licence. -->
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${codegen.skip}</skip>
              <target>
                <java classname="io.canvass.packaging.Notices" classpath="${io.canvass:canvass-packaging:jar}"
                      failonerror="true">
                  <arg file="../packaging/notices.txt"/>
                  <arg pathref="maven.runtime.classpath"/>
                  <arg file="${project.build.outputDirectory}/META-INF/THIRD-PARTY-NOTICES.txt"/>
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>native-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <java classname="io.canvass.packaging.NativeLibraries" classpath="${io.canvass:canvass-packaging:jar}"
                      fork="true" resultproperty="native.exit" errorproperty="native.error">
                  <sysproperty key="user.timezone" value="UTC"/>
                  <arg file="${project.build.directory}/${project.build.finalName}.jar"/>
                </java>
                <fail message="${native.error}">
                  <condition>
                    <isfailure code="${native.exit}"/>
                  </condition>
                </fail>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Adds a CycloneDX SBOM to the jar. Only releases do this, because looking up every library's license is
           slow. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputDirectory>${project.build.outputDirectory}/META-INF/sbom</outputDirectory>
                  <outputName>application.cdx</outputName>
                  <includeTestScope>false</includeTestScope>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>timed</id>
      <properties>
        <argLine.compiler>-XX:TieredStopAtLevel=4</argLine.compiler>
        <forks.unit>1</forks.unit>
        <surefire.includes>**/*.java</surefire.includes>
      </properties>
    </profile>
  </profiles>
</project>
