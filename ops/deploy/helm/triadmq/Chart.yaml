apiVersion: v2
name: triadmq
description: TriadMQ broker groups on Raft, their NameServers, and the web console
type: application
version: 0.9.0
appVersion: "0.9.0"
kubeVersion: ">=1.23.0-0"
