# Ordinary applications with sync flush: "perigee perf run applications --row NAME".
target: classic
producerRate: max
randomBytesRatio: 0.5
warmup: 30s
duration: 10s
---
name: topics
description: 100 topics with 3 groups each.
topics: 100
subscriptionsPerTopic: 3
messageSize: 1k
---
name: consumers
description: 1,000 consumers on 1,000 topics.
topics: 1000
producerRate: 1k
---
name: partitions
description: 16 queues at full load.
partitionsPerTopic: 16
---
name: partitions-large
description: The same with 1 KiB.
partitionsPerTopic: 16
messageSize: 1k
---
name: first-seconds
description: The first 10 s of new processes.
partitionsPerTopic: 16
warmup: 0
---
name: synchronous
description: One thread that waits for each send.
subscriptionsPerTopic: 0
synchronous: true
---
name: synchronous-32
description: 32 such threads.
subscriptionsPerTopic: 0
producersPerTopic: 32
synchronous: true
---
name: publisher
description: The low-latency API with one queue.
target: perigee
---
name: publisher-mixed
description: The low-latency API with the mixed load.
target: perigee
partitionsPerTopic: 16
messageSize: 40-400
keys: unique
tags: 8
idempotent: true
