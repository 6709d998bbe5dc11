# The nightly search for advisories. Ignore an advisory only with the reason why it cannot harm a node.
only-fixed: true
fail-on-severity: high
by-cve: true
ignore:
  - vulnerability: CVE-2026-93492
    package:
      name: netty-codec-http2
    reason: >-
      The etcd port limits the HPACK table, and the peer port keeps a caller's text out of it (HeaderTableTest).
      The peer port trusts its peers not to resize the table without end (SECURITY.md).
