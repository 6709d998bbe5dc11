apiVersion: v2
name: canvass
description: A replicated key-value store built on Raft with Pre-Vote
type: application
# Both equal the project version. The chart, image and jar are released together.
version: 0.1.0-SNAPSHOT
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [key-value, raft, consensus, locks, leader-election]
annotations:
  artifacthub.io/license: Apache-2.0
