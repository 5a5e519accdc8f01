# The rows of "perigee perf watch".
flush: async
window: 4096
producerRate: max
allocation: false
warmup: auto
figures: [thousands]
---
name: watch
description: 100 subscribers with 1,000 keys each, 2 million messages
useCase: keys
messages: 2m
allocation: true
figures: [thousands, unwanted, allocated]
---
name: watch-tags
description: 100 subscribers with 1,000 keys each; the baseline has tags
useCase: keys
against: {baseline: true, useCase: tags}
---
name: watch-nats
description: 100 subscribers with 1,000 keys each, UDP; NATS has a stream for each prefix
useCase: keys
transport: udp
network: ethernet
sharedLinks: true
against: {target: nats, useCase: prefixes}
---
name: watch-prefixes
description: 100 subscribers with a prefix each
useCase: prefixes
---
name: watch-stars
description: 100 subscribers with 10 patterns each that have stars, against a prefix each
useCase: stars
figures: [server-cpu]
against: {target: plain, useCase: prefixes}
---
name: match-nothing
description: 500 further subscribers that match nothing
useCase: match-nothing
figures: [server-cpu]
against: {target: plain, useCase: unfiltered, sharedLinks: false}
---
name: match-nothing-shared
description: the same 500 on shared links
useCase: match-nothing
sharedLinks: true
figures: [server-cpu]
against: {target: plain, useCase: unfiltered, sharedLinks: false}
---
name: match-all
description: a prefix that matches everything
useCase: match-all
figures: [server-cpu]
against: {target: plain, useCase: unfiltered, sharedLinks: false}
---
name: changes
description: from watch to the value, and 100,000 patterns
useCase: list-changes
producerRate: 10k
figures: [round-trips, pattern-bytes, heap-growth]
