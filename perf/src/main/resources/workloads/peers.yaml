# The rows of "perigee perf compare --peers". "perigee perf run peers --row NAME" runs Perigee's side. For a peer's side,
# add the keys of its entry under "against" with --set. The keys peer.* are settings in the peer's own names.
# Each load meets Aeron Archive over shared memory, and the other peers with Ethernet's MTU.
# docs/internals/benchmarks.md lists the settings that were tried.
# Kafka is faster with a wider window than Perigee grants. NATS empties a wide one slowly.
# Kafka syncs each partition by itself, so many topics need a long linger. RocketMQ batches only with one.
# A side whose warm-up names a limit stays automatic when --warmup gives the other sides a time.
producerRate: max
figures: [thousands, cores]
allocation: false
warmup: auto
---
name: sync-latency
description: sync
producerRate: 1k
against: {target: archive}
---
name: sync-latency-udp
description: UDP, sync
transport: udp
network: ethernet
producerRate: 1k
against:
  - target: kafka
    warmup: auto/2m
    peer.producer.max.in.flight.requests.per.connection: 1
    peer.producer.batch.size: 16384
    peer.server.num.network.threads: 1
    peer.server.num.io.threads: 1
  - {target: rocketmq, warmup: auto/2m, window: 4096}
  - {target: nats, warmup: auto/2m}
---
name: sync-latency-classic
description: classic API, UDP, sync
target: classic
transport: udp
network: ethernet
producerRate: 1k
warmup: auto/2m
against: {target: rocketmq, warmup: auto/2m, window: 4096}
---
name: async-latency
flush: async
producerRate: 10k
figures: [p90, cores]
against: {target: archive}
---
name: placed-latency
description: placed threads
flush: async
placed: true
producerRate: 10k
figures: [p90, cores]
against: {target: archive}
---
name: placed-latency-100k
description: placed threads
flush: async
placed: true
producerRate: 100k
figures: [p90, cores]
against: {target: archive}
---
name: async-latency-udp
description: UDP
flush: async
transport: udp
network: ethernet
producerRate: 10k
against:
  - target: kafka
    warmup: auto/2m
    peer.producer.max.in.flight.requests.per.connection: 1
    peer.producer.batch.size: 16384
    peer.server.num.network.threads: 1
    peer.server.num.io.threads: 1
  - {target: rocketmq, warmup: auto/2m, window: 4096}
  - {target: nats, warmup: auto/2m}
---
name: durable
description: sync, 16 queues, keys
partitionsPerTopic: 16
keys: 10k
against: {target: archive}
---
name: durable-udp
description: UDP, sync, 16 queues, keys
transport: udp
network: ethernet
partitionsPerTopic: 16
keys: 10k
against:
  # Kafka handles one request of a connection at a time, so more in flight only shorten the batches between its syncs.
  - {target: kafka, warmup: auto/2m, window: 65536, peer.producer.max.in.flight.requests.per.connection: 1}
  - {target: rocketmq, warmup: auto/2m, linger: 10ms}
  - {target: nats, warmup: auto/2m, window: 2048}
---
name: durable-2k-udp
description: UDP, sync, 16 queues, keys, 2 KiB
transport: udp
network: ethernet
partitionsPerTopic: 16
keys: 10k
messageSize: 2048
against: {target: kafka, warmup: auto/2m}
---
name: durable-classic
description: classic API, UDP, sync, 16 queues, keys
target: classic
transport: udp
network: ethernet
partitionsPerTopic: 16
keys: 10k
warmup: auto/2m
against: {target: rocketmq, warmup: auto/2m, linger: 10ms}
---
# Archive has no retention, and keeps all that it writes.
name: durable-lasting
description: sync, 16 queues, keys, for 60 s, retention of 4 GiB
partitionsPerTopic: 16
keys: 10k
retention: 4GiB
duration: 60s
against: {target: archive, retention: 0}
---
name: topics
description: sync, 100 topics
topics: 100
---
name: topics-udp
description: UDP, sync, 100 topics
transport: udp
network: ethernet
topics: 100
against:
  - {target: kafka, warmup: auto/2m, window: 65536, linger: 100ms}
  - {target: rocketmq, warmup: auto/2m, linger: 10ms}
  - {target: nats, warmup: auto/2m, window: 4096}
---
name: topics-classic
description: classic API, sync, 100 topics with 3 groups each, 1 KiB
target: classic
topics: 100
subscriptionsPerTopic: 3
messageSize: 1k
randomBytesRatio: 0.5
warmup: auto/2m
---
name: fan-out
description: 50 subscriptions, keys
flush: async
subscriptionsPerTopic: 50
keys: 10k
against: {target: archive}
---
# The usual lag would prolong the runs of the slower clients by half a minute.
name: fan-out-udp
description: UDP, 50 subscriptions on 50 hosts, keys
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
subscriberHosts: 50
keys: 10k
figures: [thousands, delivery-cpu]
against:
  - {target: kafka, warmup: auto/2m, window: 65536}
  - {target: rocketmq, warmup: auto/2m, window: 4096, maxLag: 8k, linger: 10ms}
  - {target: nats, warmup: auto/2m, maxLag: 4k}
---
name: fan-out-process-udp
description: UDP, 50 subscriptions of one process, keys
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
subscriberHosts: 1
keys: 10k
figures: [thousands, delivery-cpu]
against: {target: kafka, warmup: auto/2m, window: 65536}
---
# The shared stream waits for no reader, so the producer must stay within what the readers can buffer.
name: fan-out-shared-udp
description: UDP, 50 subscriptions on 50 hosts, keys, a shared stream by multicast
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
subscriberHosts: 50
keys: 10k
perigee.broker.shared.stream: 239.192.0.1:40123
perigee.broker.shared.topics: perf-topic
maxLag: 16k
figures: [thousands, delivery-cpu]
against: {target: kafka, warmup: auto/2m, window: 65536, maxLag: 83886}
---
name: fan-out-mdc-udp
description: UDP, 50 subscriptions on 50 hosts, keys, a shared stream by MDC
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
subscriberHosts: 50
keys: 10k
perigee.broker.shared.stream: mdc:40123
perigee.broker.shared.topics: perf-topic
maxLag: 16k
figures: [thousands, delivery-cpu]
against: {target: kafka, warmup: auto/2m, window: 65536, maxLag: 83886}
---
# Two cores must carry the broker and the 50 clients of either side.
name: fan-out-latency-udp
description: UDP, 50 subscriptions on 50 hosts, keys
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
subscriberHosts: 50
keys: 10k
producerRate: 100
figures: [first-reader-p50, first-reader-p99, last-reader-p50, last-reader-p99, delivery-cpu]
against:
  - target: kafka
    warmup: auto/2m
    peer.producer.max.in.flight.requests.per.connection: 1
    peer.producer.batch.size: 16384
---
name: fan-out-classic
description: classic API, UDP, 50 subscriptions, keys
target: classic
flush: async
transport: udp
network: ethernet
subscriptionsPerTopic: 50
keys: 10k
maxLag: 16k
warmup: auto/2m
---
# Writing the backlog is the warm-up. RocketMQ and NATS would take many minutes to write the whole one.
name: replay
description: a late subscription
flush: async
backlog: 10m
warmup: 0
producerRate: 1k
figures: [catch-up]
against: {target: archive}
---
name: replay-warm
description: a late subscription, after three others
flush: async
backlog: 10m
warmup: 0
warmupReplays: 3
producerRate: 1k
figures: [catch-up]
against: {target: archive}
---
name: replay-ready
description: a late subscription, after Perigee's own warm-ups
flush: async
backlog: 10m
warmup: 0
ready: true
producerRate: 1k
figures: [catch-up]
against: {target: archive}
---
name: replay-udp
description: UDP, a late subscription
flush: async
transport: udp
network: ethernet
backlog: 10m
warmup: 0
producerRate: 1k
figures: [catch-up]
against:
  - target: kafka
    window: 65536
    peer.consumer.max.poll.records: 10000
    peer.consumer.max.partition.fetch.bytes: 33554432
  - {target: rocketmq, backlog: 1m, linger: 10ms}
  - {target: nats, backlog: 1m}
---
name: raft
description: durable, until the ack
subscriptionsPerTopic: 0
transport: udp
network: ethernet
replicas: 3
producerRate: [1k, max]
window: 4096
against: {target: cluster}
---
name: cold
description: the first 3 s
flush: async
producerRate: 10k
warmup: 0
duration: 3s
against: {target: archive}
---
name: ready
description: the first 3 s, after Perigee's own warm-ups
flush: async
producerRate: 10k
warmup: 0
ready: true
duration: 3s
against: {target: archive}
---
name: ready-minute
description: a minute with a burst and a late subscription, after Perigee's own warm-ups
flush: async
producerRate: 10k
subscriptionsPerTopic: 2
lateSubscriptions: 1
middleBurst: 100k
warmup: 5s
ready: true
duration: 60s
figures: [server-compilations, background-runs]
against: {target: archive}
