# A workload of version 0.6, which wrote result.json with "perf run workload.yaml --runs 3". Never edit either file.
name: quotes
description: Keyed quotes of two lengths, at a rate and at full load
topics: 2
partitionsPerTopic: 4
producersPerTopic: 3
subscriptionsPerTopic: 2
consumerPerSubscription: 2
messageSize: {100: 9, 2k: 1}
keyDistributor: KEY_ROUND_ROBIN
tags: 4
randomBytesRatio: 0.5
producerRate: [1k, max/64]
burstSize: 2
duration: 1s
warmup: 500ms
flush: async
transport: udp
idle: backoff
idempotent: true
perigee.broker.warm.up: 0
