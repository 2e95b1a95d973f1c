apiVersion: v2
name: jangada
description: A replicated key-value database that speaks the etcd v3 API
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
keywords: [etcd, raft, key-value]
