# The search for advisories, at night and before a release. Ignore an advisory only with the reason why it cannot harm
# a node. Use the GHSA ID, because Netty's advisories get their CVE numbers late.
only-fixed: true
fail-on-severity: high
by-cve: true
ignore:
  # The Netty in gRPC's jar, which the peer port and kvctl use. The location keeps these rules away from the etcd port's
  # Netty (scripts/lib/release/embedded-libraries.jq). The version ends them when gRPC brings another Netty.
  - vulnerability: GHSA-8352-h356-c9qh # CVE-2026-93492
    package: &shaded {version: 4.2.17.Final, location: /grpc-netty-shaded}
    reason: >-
      The other side can enlarge the HPACK table. The peer port keeps a caller's text out of it (HeaderTableTest).
      A client adds only its own headers.
  - vulnerability: GHSA-2p3h-phr9-jf38
    package: *shaded
    reason: >-
      The other side can fill the heap by resizing the HPACK table without end. It must first pass the TLS handshake,
      so on the peer port this concerns only members. A node trusts its peers (SECURITY.md), and kvctl
      trusts the server that it is given.
  - vulnerability: GHSA-hc9x-r52h-gh4x
    package: *shaded
    reason: gRPC acknowledges each SETTINGS frame at once, so none is queued, and it does not use Netty's decompression.
  - vulnerability: GHSA-6xv6-9mgg-mfvc
    package: *shaded
    reason: Each connection to the peer port has its own TLS context, so no session can be resumed (PeerTls).

  - &translation
    vulnerability: GHSA-45h4-vhwh-fmhg
    package: *shaded
    reason: The headers do harm only if they are translated between HTTP/2 and HTTP/1.1, which no gRPC connection does.
  - {<<: *translation, vulnerability: GHSA-8whp-c7w8-2m72}
  - {<<: *translation, vulnerability: GHSA-cg2g-fxr4-mg8m}
  - {<<: *translation, vulnerability: GHSA-w6j8-x45j-w75f}

  - &http1
    vulnerability: GHSA-3jrc-fchc-59pw
    package: *shaded
    reason: >-
      The peer port refuses HTTP/1.1 (PrefaceGuard), and nodes dial without a proxy. Only kvctl speaks it through this
      Netty, in one CONNECT request to the user's own proxy on the way to etcd.
  - {<<: *http1, vulnerability: GHSA-42mp-m8rq-6rgj}
  - {<<: *http1, vulnerability: GHSA-hcvj-94mj-jp5c}
  - {<<: *http1, vulnerability: GHSA-j4mg-hqgv-34qc}
  - {<<: *http1, vulnerability: GHSA-rq4j-fc47-9698}
  - {<<: *http1, vulnerability: GHSA-vwgc-hvc9-2j59}

  - &unused
    vulnerability: GHSA-pvjx-v7vp-62vq # HttpServerCodec
    package: *shaded
    reason: Neither gRPC nor Canvass uses the affected classes of this Netty.
  - {<<: *unused, vulnerability: GHSA-rmcw-9fcq-wjq7} # SPDY
  - {<<: *unused, vulnerability: GHSA-h75q-xqrh-59rf} # RTSP
  - {<<: *unused, vulnerability: GHSA-2g37-3h88-55hc} # WebSocket
  - {<<: *unused, vulnerability: GHSA-6g26-xhvx-g5w3} # These three: multipart, CORS, SPDY and WebSocket
  - {<<: *unused, vulnerability: GHSA-x9f7-rg73-4rp6}
  - {<<: *unused, vulnerability: GHSA-x436-m93c-g2q9}
  - {<<: *unused, vulnerability: GHSA-5h6f-wp3f-6hmv} # The frame decoders for delimiters and length fields
  - {<<: *unused, vulnerability: GHSA-c7hc-m259-xhcr} # SOCKS
  - {<<: *unused, vulnerability: GHSA-jp47-57pp-4qpp} # SniHandler
  - {<<: *unused, vulnerability: GHSA-268p-9r42-7qp4} # IP filters
