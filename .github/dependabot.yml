version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /tests/release-user]
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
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
