# Three nodes that share their state without a server. Start each node with its own name and HTTP port:
#   --spring.profiles.active=raft --sync.raft.name=a --server.port=8081
sync:
  mode: raft
  prefix: ""
  raft:
    cluster: distsync-sample
    members: a=localhost:7401, b=localhost:7402, c=localhost:7403

sample:
  node: ${sync.raft.name:}

management:
  endpoints:
    web:
      exposure:
        include: health, info, metrics, prometheus, sync, syncconfig, syncadmin, syncbackup, syncconsole, syncraft
  endpoint:
    health:
      group:
        readiness:
          include: readinessState, syncRaft
