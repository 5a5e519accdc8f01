name: prices
description: Prices of 10,000 instruments. Ten consumers watch 100 instruments each.
partitionsPerTopic: 8
keys: 10k
watchedKeys: 1000
consumerPerSubscription: 10
messageSize:
  40-120: 95
  1k: 5
producerRate: [10k, 100k]
flush: async
warmup: 15s
duration: 10s
