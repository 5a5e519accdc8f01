name: orders
description: Orders of 200 bytes in bursts, each on the disk before it is acknowledged.
partitionsPerTopic: 4
keys: 1000
messageSize: 200
producerRate: 5k
burstSize: 10
subscriptionsPerTopic: 2
warmup: 15s
duration: 15s
