globalWhiteRemoteAddresses:
  - 192.0.2.*
accounts:
  - accessKey: risk-service
    secretKey: 20240917
    whiteRemoteAddress:
    admin: false
    defaultTopicPerm: DENY
    defaultGroupPerm: DENY
    topicPerms:
      - orders=PUB|SUB
      - archive=SUB
    groupPerms:
      - risk=SUB
  - accessKey: operator
    secretKey: only-for-tests
    admin: true
