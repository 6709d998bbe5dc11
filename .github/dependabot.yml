version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /tests/release-user]
    # This test holds the oldest supported Spring Boot.
    exclude-paths: ['tests/embedding/boot-4.1/**']
    # Patches of Tomcat, Logback and Netty arrive only with Spring Boot or gRPC. Those two must not wait for a week,
    # or for another library of the group.
    schedule:
      interval: daily
    groups:
      patches:
        update-types: [patch]
        exclude-patterns: ['org.springframework.boot:*', 'io.grpc:*']
    ignore:
      # Built here.
      - dependency-name: io.canvass:*
      # See jqwik.version in pom.xml.
      - dependency-name: net.jqwik:*
  - package-ecosystem: npm
    directory: /tests/console
    schedule:
      interval: weekly
    groups:
      console:
        patterns: ['*']
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
