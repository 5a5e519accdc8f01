<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.perigee.protocol"
                   id="9876"
                   version="200"
                   semanticVersion="2"
                   description="Frames between Perigee clients, brokers and NameServers"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Begins every frame">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16" description="100 times the number of the protocol"/>
    </composite>
    <composite name="groupSizeEncoding" description="Begins every repeating group">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="text" description="UTF-8, at most 1,024 bytes">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="page" description="Raw bytes, at most 1,024">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="bytes" description="Raw bytes, bounded by the frame">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="sendHead" description="Follows the sequence in the first frame of each send">
      <type name="bornTimestampUs" primitiveType="int64" description="Microseconds since 1970"/>
      <type name="producerId" primitiveType="int64" description="0 if the producer is not idempotent, and for a step with inputs; -3 for a feed"/>
      <type name="producerSequence" primitiveType="int64" description="Of the first message; the position of a feed"/>
      <type name="producerEpoch" primitiveType="int32"/>
      <type name="isRepeated" primitiveType="int32" description="1: an earlier session may have carried this send"/>
      <type name="payloadLengthBytes" primitiveType="int32" description="Of all parts together"/>
    </composite>
    <composite name="messageFields" description="Describes a message whose payload is keys, properties and body">
      <type name="topicId" primitiveType="int32"/>
      <type name="queueId" primitiveType="int32"/>
      <type name="tagHash" primitiveType="int32"/>
      <type name="userFlag" primitiveType="int32"/>
      <type name="keysLengthBytes" primitiveType="int32"/>
      <type name="propertiesLengthBytes" primitiveType="int32"/>
    </composite>
    <type name="clusterName" primitiveType="char" length="32" characterEncoding="US-ASCII" description="Padded with zeros"/>
    <type name="clockSteps" primitiveType="int64" length="16" description="Pairs of the store time after a step and its size in milliseconds, the oldest first; padded with zeros"/>
  </types>

  <!-- Session: the first frames on a lane, in both directions. -->
  <sbe:message name="Connect" id="1" description="Client opens a session on a lane">
    <field name="incarnation" id="1" type="int64" description="Chosen by the client, new at every connect"/>
    <field name="lane" id="3" type="int32" description="1 request, 2 delivery, 3 peer"/>
    <field name="maxInFlight" id="4" type="int32" description="Desired limit of unanswered requests"/>
    <field name="sessionTimeoutMs" id="5" type="int32" description="Silence after which either side ends the session"/>
    <field name="previousSessionId" id="8" type="int64" description="Session that the client had on this lane before, 0 if none"/>
    <field name="standby" id="30" type="int32" description="1: keep the session at a follower until it leads, and send LeaderNotice then"/>
    <field name="traces" id="40" type="int32" description="1: the client answers Trace"/>
    <field name="processId" id="60" type="int64" description="Of the client; 0 if unknown"/>
    <data name="clientId" id="6" type="text"/>
    <data name="clientVersion" id="7" type="text"/>
    <data name="hostName" id="61" type="text" description="Of the client; may be empty"/>
  </sbe:message>

  <sbe:message name="ConnectReply" id="2" description="Broker accepts or rejects a session">
    <field name="incarnation" id="1" type="int64"/>
    <field name="sessionId" id="2" type="int64"/>
    <field name="term" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="maxInFlight" id="6" type="int32"/>
    <field name="maxMessageLengthBytes" id="7" type="int32"/>
    <field name="sessionTimeoutMs" id="8" type="int32"/>
    <field name="previousStatus" id="11" type="int32" description="Why the broker ended the previous session; 0 if unknown"/>
    <field name="maxAttributesLengthBytes" id="12" type="int32" description="Longest keys and properties of a message together"/>
    <field name="logId" id="13" type="int64" description="Identity of the broker's log"/>
    <field name="brokerId" id="20" type="int32" description="0 for a master"/>
    <field name="memberCount" id="30" type="int32" description="Of the Raft group; 0 without one"/>
    <field name="leaderId" id="31" type="int32" description="Member that leads it; 0 if none is known"/>
    <field name="traceInterval" id="40" type="int32" description="A producer sends Trace before one in this many sends; 0: never"/>
    <field name="maxIdempotentInFlight" id="50" type="int32" description="Sends of an idempotent producer that may be unanswered; at least 1024"/>
    <field name="staleness" id="70" type="int32" description="As in StaleNotice"/>
    <field name="shortLog" id="71" type="int32" description="1: the replica lacks old messages that its master or leader keeps"/>
    <data name="brokerName" id="9" type="text"/>
    <data name="explanation" id="10" type="text"/>
    <data name="ancestors" id="60" type="text" description="On the request lane: the ids of up to 16 logs that this one continues, the newest last, with commas between them"/>
  </sbe:message>

  <sbe:message name="KeepAlive" id="3" description="Either side, when nothing else was sent for a while">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="CloseSession" id="4" description="Either side ends the session">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="status" id="3" type="int32"/>
    <data name="explanation" id="4" type="text"/>
  </sbe:message>

  <sbe:message name="StaleNotice" id="5" description="On the request lane: the replica has become stale, or current again">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="staleness" id="3" type="int32" description="0 current, 1 behind its leader or master, 2 without a leader, 3 without its master"/>
  </sbe:message>

  <!-- Request lane: sends. The payload of one message is keys, properties, body, without separators. -->
  <sbe:message name="Send" id="10" description="One message, or the first part of a large one">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="message" id="4" type="messageFields"/>
    <data name="payload" id="5" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendDelayed" id="103" description="A message that waits for its time. The queue offset of its answer is the due time">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="message" id="4" type="messageFields"/>
    <field name="delayKind" id="5" type="int32" description="1 level, 2 milliseconds, 3 time since 1970"/>
    <field name="delay" id="6" type="int64"/>
    <data name="payload" id="7" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendHalf" id="16" description="The half message of a transaction. The queue offset of its answer is the id of the transaction">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="message" id="4" type="messageFields"/>
    <data name="payload" id="5" type="bytes"/>
  </sbe:message>

  <sbe:message name="Recall" id="17" description="Removes a delayed message that is not due yet; answered like a send">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="topicId" id="4" type="int32" description="Of the message; 0 if it is not known"/>
    <field name="position" id="5" type="int64" description="Of the message, as acknowledged"/>
    <field name="dueTimestampMs" id="6" type="int64" description="As acknowledged"/>
    <field name="isOnlyInTopic" id="7" type="int32" description="1: no effect on a message of another topic, as always for a user"/>
    <data name="payload" id="8" type="bytes" description="Empty"/>
  </sbe:message>

  <sbe:message name="ShortSend" id="15" description="One whole message with the user flag and the producer of the session's last Send">
    <field name="sequence" id="1" type="int32" description="The low 32 bits"/>
    <field name="tagHash" id="2" type="int32"/>
    <field name="topicId" id="3" type="uint16"/>
    <field name="queueId" id="4" type="uint16"/>
    <field name="bornOffsetUs" id="5" type="int16" description="Added to the born time of that Send"/>
    <field name="keysLengthBytes" id="6" type="uint8"/>
    <field name="propertiesLengthBytes" id="7" type="uint8"/>
    <data name="payload" id="8" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendBatch" id="11" description="Messages for one queue, stored all or none">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="topicId" id="4" type="int32"/>
    <field name="queueId" id="5" type="int32"/>
    <field name="messageCount" id="6" type="int32"/>
    <data name="payload" id="7" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendStep" id="130" description="Messages for any queues, conditions and offsets, stored all or none; answered by SendAck">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="head" id="3" type="sendHead"/>
    <field name="messageCount" id="4" type="int32"/>
    <field name="conditionCount" id="5" type="int32"/>
    <field name="inputCount" id="6" type="int32"/>
    <field name="groupId" id="7" type="int32" description="Of the inputs"/>
    <field name="epoch" id="8" type="int32" description="A refusal also refuses the later steps of this epoch in the session; -1 is always refused"/>
    <field name="logId" id="9" type="int64" description="That the broker must have; 0 for any"/>
    <field name="term" id="10" type="int64" description="That the broker must have; 0 for any"/>
    <data name="payload" id="11" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendPart" id="12" description="A further part of a large message or batch">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="payloadOffset" id="3" type="int32" description="Where this part begins in the payload"/>
    <data name="payload" id="4" type="bytes"/>
  </sbe:message>

  <sbe:message name="SendAck" id="13" description="Results of sends">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="level" id="30" type="int32" description="What an acknowledgement means: 0 durable, 1 replicated, 2 leader"/>
    <field name="maxIdempotentInFlight" id="31" type="int32" description="Replaces that of ConnectReply"/>
    <group name="results" id="3" dimensionType="groupSizeEncoding">
      <field name="requestSequence" id="4" type="int64" description="Sequence of the first Send (or SendBatch) of the run"/>
      <field name="position" id="5" type="int64" description="Log position of the first record"/>
      <field name="queueOffset" id="6" type="int64" description="Queue offset of the first record"/>
      <field name="recordLengthBytes" id="7" type="int32" description="Distance of two records of the run in the log"/>
      <field name="queueId" id="8" type="int32"/>
      <field name="runLength" id="9" type="int32" description="Requests in the run"/>
      <field name="status" id="10" type="int32"/>
    </group>
  </sbe:message>

  <sbe:message name="RunAck" id="14" description="Consecutive sends are stored one after the other, in several queues or with several lengths">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64" description="Sequence of the first send"/>
    <field name="position" id="4" type="int64" description="Log position of the first message"/>
    <field name="level" id="5" type="int32" description="As in SendAck"/>
    <field name="maxIdempotentInFlight" id="6" type="int32" description="As in SendAck"/>
    <group name="places" id="7" dimensionType="groupSizeEncoding">
      <field name="queueAndOffset" id="8" type="int64" description="Queue id &lt;&lt; 48 | queue offset of the first message of the place"/>
      <field name="recordLengthBytes" id="9" type="uint16" description="Of each message in the log"/>
      <field name="runLength" id="10" type="uint16" description="Messages of the place, at least 1"/>
    </group>
  </sbe:message>

  <!-- Request lane: topics, groups, offsets. -->
  <sbe:message name="TopicCreate" id="20" description="Creates a topic; answered by TopicReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="queueCount" id="3" type="int32" description="0: the broker's default for automatic creation"/>
    <field name="maxAutoQueues" id="5" type="int32" description="Lowers that default; 0 for no limit"/>
    <data name="topicName" id="4" type="text"/>
  </sbe:message>

  <sbe:message name="TopicDescribe" id="21" description="By name, or by id when the name is empty">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="topicId" id="3" type="int32"/>
    <field name="watchesLastValues" id="5" type="int32" description="1: the session gets a TopicReply with the requestSequence 0 whenever keepsLastValues of a topic changes"/>
    <data name="topicName" id="4" type="text"/>
  </sbe:message>

  <sbe:message name="TopicReply" id="22">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="topicId" id="5" type="int32"/>
    <field name="queueCount" id="6" type="int32"/>
    <field name="topicCount" id="7" type="int32" description="Highest id of a topic; those of deleted topics are not used again"/>
    <field name="readQueueCount" id="9" type="int32" description="Queues that consumers read"/>
    <field name="writeQueueCount" id="10" type="int32" description="Queues that producers should send to"/>
    <field name="permission" id="11" type="int32" description="Of the topic: 4 read, 2 write"/>
    <field name="brokerPermission" id="12" type="int32" description="Of all topics of the broker: 4 read, 2 write"/>
    <field name="reachedLimit" id="13" type="int64" description="Number of the limit &lt;&lt; 32 | its value; 0 for none"/>
    <field name="keepsLastValues" id="20" type="int32" description="1: producers choose queues by key"/>
    <field name="nextTopicId" id="25" type="int32" description="If a topic is not found by its id: the ids between that and this one have none either"/>
    <data name="topicName" id="8" type="text"/>
  </sbe:message>

  <sbe:message name="TopicAlter" id="32" description="Changes a topic; answered by TopicReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="readQueueCount" id="3" type="int32" description="0: as before"/>
    <field name="writeQueueCount" id="4" type="int32" description="0: as before"/>
    <field name="permission" id="5" type="int32" description="4 read, 2 write; -1: as before"/>
    <field name="isForced" id="7" type="int32" description="1: also if the change hides messages from consumers"/>
    <data name="topicName" id="6" type="text"/>
  </sbe:message>

  <sbe:message name="TopicDelete" id="33" description="Deletes a topic with its messages and offsets; answered by TopicReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="topicName" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="BrokerAlter" id="34" description="Changes what all topics of the broker allow; answered by TopicReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="permission" id="3" type="int32" description="4 read, 2 write; -1: as before"/>
  </sbe:message>

  <sbe:message name="BrokerRemove" id="190" description="Ends the placements of another broker; answered by TopicReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="brokerName" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="Authorize" id="35" description="Presents the operator's token, before changes from another host; not answered">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="token" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="GroupJoin" id="23" description="The session becomes a member of a consumer group">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="memberId" id="4" type="int64" description="Random, the same at all brokers; 0 for an only member, which owns all queues"/>
    <field name="subscriptionHash" id="5" type="int64" description="Of the topics, tags and strategy, which all members must share"/>
    <field name="tagsHash" id="6" type="int64" description="Of the names of the tags, more than 0: subscriptionHash has only their hash codes"/>
    <field name="commitKind" id="8" type="int32" description="How the member stores offsets, which all members must share. 1: commits; 2: steps; 0: it stores none"/>
    <data name="groupName" id="3" type="text"/>
    <data name="subscription" id="7" type="text" description="For people to read; the broker keeps 150 characters"/>
  </sbe:message>

  <sbe:message name="GroupReply" id="24">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="generation" id="4" type="int64"/>
    <field name="groupId" id="5" type="int32" description="0: there is no such group"/>
    <field name="status" id="6" type="int32"/>
    <field name="reachedLimit" id="8" type="int64" description="Number of the limit &lt;&lt; 32 | its value; 0 for none"/>
  </sbe:message>

  <sbe:message name="GroupPoll" id="36" description="Renews the leases of a member; answered by GroupReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="generation" id="3" type="int64" description="Of the membership"/>
    <field name="groupId" id="4" type="int32"/>
  </sbe:message>

  <sbe:message name="GroupMembers" id="37" description="Some members of a group; sent to all of them when the group has changed">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="groupId" id="3" type="int32"/>
    <field name="memberCount" id="4" type="int32" description="Of the whole group at this broker"/>
    <field name="firstMember" id="5" type="int32" description="Members in earlier frames; 0 starts a new list"/>
    <group name="members" id="6" dimensionType="groupSizeEncoding">
      <field name="memberId" id="7" type="int64"/>
      <data name="clientId" id="8" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="LeaseRequest" id="38" description="Acquires, offers or releases a queue; answered by LeaseReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="generation" id="3" type="int64" description="Last lease that the member had of the queue, 0 if none"/>
    <field name="topicId" id="4" type="int32"/>
    <field name="queueId" id="5" type="int32"/>
    <field name="groupId" id="6" type="int32"/>
    <field name="release" id="7" type="int32" description="0 acquire; 1 release; 2 offer, and keep the lease; 3 leave the group, and keep all leases until their release or the end of the session; 4 give all leases of the session the timeout orderlyMs"/>
    <field name="orderlyMs" id="8" type="int32" description="Of an orderly member: how long the lease lasts after its last frame; else 0"/>
  </sbe:message>

  <sbe:message name="LeaseReply" id="39">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="generation" id="4" type="int64" description="Of the new lease: pulls and commits carry it"/>
    <field name="queueOffset" id="5" type="int64" description="That the group has committed; -1: none"/>
    <field name="resetEpoch" id="6" type="int32" description="How often the group's offset in this queue was reset"/>
    <field name="status" id="7" type="int32"/>
    <field name="wasTaken" id="8" type="int32" description="1: another member had the queue after the lease that was named"/>
    <field name="retryMs" id="9" type="int32" description="For QUEUE_TAKEN: when the lease of a lost owner ends; 0 if the owner is connected"/>
    <field name="reachedLimit" id="10" type="int64" description="Number of the limit &lt;&lt; 32 | its value; 0 for none"/>
    <field name="afterLoss" id="11" type="int32" description="As in OffsetReply"/>
  </sbe:message>

  <sbe:message name="OffsetCommit" id="25" description="Next offset that the group will consume from a queue">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="generation" id="3" type="int64" description="Of the lease, or of the membership of an only member"/>
    <field name="queueOffset" id="4" type="int64"/>
    <field name="topicId" id="5" type="int32"/>
    <field name="queueId" id="6" type="int32"/>
    <field name="groupId" id="7" type="int32"/>
    <field name="durable" id="8" type="int32" description="1: answered when the offset is committed in the log; 0: answered at once"/>
    <field name="logId" id="9" type="int64" description="Log that the offset belongs to"/>
    <field name="resetEpoch" id="10" type="int32" description="As in the last OffsetReply for this queue: a commit from before a reset is refused"/>
    <field name="afterLoss" id="11" type="int32" description="1: the member waits, because unread messages are lost. A negative offset then keeps that of the group"/>
  </sbe:message>

  <sbe:message name="OffsetQuery" id="26">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="topicId" id="3" type="int32"/>
    <field name="queueId" id="4" type="int32"/>
    <field name="groupId" id="5" type="int32"/>
    <field name="kind" id="6" type="int32" description="1 committed by the group, 2 minimum, 3 maximum (next to be written), 4 position of the start of the log"/>
  </sbe:message>

  <sbe:message name="OffsetReply" id="27" description="Answers OffsetCommit, OffsetQuery, OffsetReset and SendBack">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="queueOffset" id="4" type="int64" description="-1: none"/>
    <field name="status" id="5" type="int32"/>
    <field name="resetEpoch" id="6" type="int32" description="How often the group's offset in this queue was reset"/>
    <field name="reachedLimit" id="7" type="int64" description="Number of the limit &lt;&lt; 32 | its value; 0 for none"/>
    <field name="afterLoss" id="8" type="int32" description="1: a member has waited after a loss, and the group's offset was not reset or moved on since"/>
  </sbe:message>

  <sbe:message name="SendBack" id="52" description="Requests a retry of a message; answered by OffsetReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="position" id="3" type="int64" description="Position of the message in the log"/>
    <field name="topicId" id="4" type="int32"/>
    <field name="queueId" id="5" type="int32"/>
    <field name="groupId" id="6" type="int32"/>
    <field name="delayLevel" id="7" type="int32" description="0: the next one; -1: store the message as a dead letter"/>
    <field name="maxReconsumeCount" id="8" type="int32" description="Deliveries after the first one; then it is a dead letter"/>
  </sbe:message>

  <sbe:message name="GroupDescribe" id="28" description="Finds a consumer group without joining it; answered by GroupReply with generation 0">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="groupName" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="OffsetReset" id="31" description="Moves a group in one queue, also backwards; answered by OffsetReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="queueOffset" id="3" type="int64" description="Next offset that the group will consume; -1 earliest, -2 latest"/>
    <field name="topicId" id="4" type="int32"/>
    <field name="queueId" id="5" type="int32"/>
    <field name="groupId" id="6" type="int32"/>
    <field name="last" id="7" type="int32" description="1: the last queue of this reset"/>
  </sbe:message>

  <!-- Request lane: search. -->
  <sbe:message name="MessageQuery" id="29" description="Searches for messages">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="beginTimestampMs" id="3" type="int64" description="Stored at this time or later; also the time for kinds 4 and 10, and the first due time for kind 8"/>
    <field name="endTimestampMs" id="4" type="int64" description="Stored at this time or earlier; for kinds 1 and 2"/>
    <field name="position" id="5" type="int64" description="Log position for kind 3; for kinds 4 and 10 the microseconds after the time, 0 to 999; queue offset for kinds 5, 9 and 11; for kind 8 the first log position among the messages of the first due time"/>
    <field name="kind" id="6" type="int32" description="1 by key, 2 by unique id, 3 by log position, 4 first message at or after a time, 5 first message at or after a queue offset, 6 last value of a key, 7 list of last values, 8 list of delayed messages, 9 last values from an offset of a queue on, also of removed queues, 10 bound of a period at a time, 11 the same at a queue offset, where the highest number is the end of the queue"/>
    <field name="topicId" id="7" type="int32" description="Not for kind 3"/>
    <field name="queueId" id="8" type="int32" description="For kinds 4, 5, 9, 10 and 11; for the last two, -1 stands for all queues"/>
    <field name="maxCount" id="9" type="int32" description="Messages wanted, at most 64; 0 stands for 32"/>
    <data name="key" id="10" type="text" description="For kinds 1, 2 and 6; for 7 and 8 a part of the key, of at most 64 bytes"/>
  </sbe:message>

  <sbe:message name="RecordsReply" id="147" description="The records that a MessageQuery of kinds 6 to 9 has found; a refusal is a MessageQueryReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="nextDueTimestampMs" id="4" type="int64" description="For kind 8: where a limit has stopped the search; otherwise -1"/>
    <field name="matchCount" id="5" type="int32" description="For kind 7: all matching keys"/>
    <field name="remaining" id="6" type="int32" description="Bytes in further frames to this request"/>
    <data name="part" id="7" type="bytes" description="Of the rows: due time i64, stored body length i32, zero i32, record"/>
  </sbe:message>

  <sbe:message name="MessageQueryReply" id="30" description="Locations of messages, the newest first">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="remaining" id="5" type="int32" description="Messages in further frames to this request"/>
    <field name="cut" id="6" type="int32" description="1: older messages were not searched; for kinds 10 and 11, retention may have removed messages after the bound"/>
    <field name="backlogBytes" id="13" type="int64" description="For kind 5: length of the message and all after it; an estimate if they are more than 256. For kind 3: length of the payload"/>
    <field name="ageMs" id="14" type="int64" description="For kind 5: time since the message was stored. For kinds 10 and 11: 0 if no further message can precede the bound, otherwise the time after which to search again"/>
    <field name="lastPosition" id="15" type="int64" description="For kinds 10 and 11: log position of the last message before the bound; -1 for none"/>
    <group name="messages" id="7" dimensionType="groupSizeEncoding">
      <field name="position" id="8" type="int64" description="Log position; -1 for kinds 4 and 5 if there is no such message; for kinds 10 and 11 no message after the bound precedes it"/>
      <field name="queueOffset" id="9" type="int64" description="Without a message: the end of the queue"/>
      <field name="storeTimestampUs" id="10" type="int64" description="-1 without a message; for kinds 10 and 11 that of the first record of the log"/>
      <field name="topicId" id="11" type="int32"/>
      <field name="queueId" id="12" type="int32"/>
    </group>
  </sbe:message>

  <sbe:message name="GroupQuery" id="50" description="Describes a group, by name, or by id when the name is empty; answered by GroupInfo">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="groupId" id="3" type="int32"/>
    <field name="firstRow" id="4" type="int32" description="Rows to skip"/>
    <data name="groupName" id="5" type="text"/>
  </sbe:message>

  <sbe:message name="GroupInfo" id="51" description="Members of a group, then its queues, then its last rebalances; as many rows as fit the frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="groupId" id="5" type="int32"/>
    <field name="groupCount" id="6" type="int32" description="Highest id of a group"/>
    <field name="rowCount" id="7" type="int32" description="Rows of all frames"/>
    <field name="waitingRetries" id="17" type="int64" description="Messages that wait for the time of their retry"/>
    <field name="deadLetters" id="18" type="int64" description="Messages of the group's dead-letter topic from the group's offset in that topic on"/>
    <field name="nextGroupId" id="25" type="int32" description="The ids between the requested one and this one have no group"/>
    <group name="rows" id="8" dimensionType="groupSizeEncoding">
      <field name="queueOffset" id="9" type="int64" description="That the group has committed; -1: none. Of a rebalance: when it was, in ms since 1970"/>
      <field name="topicId" id="10" type="int32" description="0 for a member, -1 for a rebalance, -2 for the subscription"/>
      <field name="queueId" id="11" type="int32"/>
      <field name="maxQueueOffset" id="14" type="int64" description="Next to be written"/>
      <field name="lag" id="15" type="int64" description="Messages that the group has not consumed"/>
      <field name="perSecond" id="16" type="int32" description="Messages that the owner has consumed, on average of the last 10 s"/>
      <data name="clientId" id="12" type="text" description="Of the member or owner; reason of a rebalance; text of the subscription"/>
    </group>
    <data name="groupName" id="13" type="text"/>
  </sbe:message>

  <sbe:message name="GroupStart" id="54" description="Reads or stores the time from which a group consumes a topic; answered by GroupStartReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="argument" id="3" type="int64" description="Actions 1 and 2: the start, as a store time of this broker. Action 3: a queue offset"/>
    <field name="action" id="4" type="int32" description="0 read; 1 store; 2 store, and all members start again at the committed offsets; 3 move the group back in a queue"/>
    <field name="groupId" id="5" type="int32" description="0 reads only the clock"/>
    <field name="topicId" id="6" type="int32"/>
    <field name="queueId" id="7" type="int32" description="For action 3"/>
    <field name="startId" id="8" type="int32" description="Actions 1 and 2: identity of the start, the same at all brokers; more than 0"/>
    <field name="replacedId" id="9" type="int32" description="Actions 1 to 3 have no effect unless the stored start has this id; 0: none is stored"/>
  </sbe:message>

  <sbe:message name="GroupStartReply" id="55">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="nowMs" id="4" type="int64" description="Store time that a message would have got"/>
    <field name="startMs" id="5" type="int64" description="The stored start, as a store time"/>
    <field name="startId" id="6" type="int32" description="0: no start is stored"/>
    <field name="hasOffsets" id="7" type="int32" description="1: the group has committed an offset in the topic"/>
    <field name="status" id="8" type="int32"/>
    <field name="isUndated" id="9" type="int32" description="1: the start precedes a time that the broker has not measured, so it may have any age"/>
    <field name="steps" id="10" type="clockSteps" description="Where store times may have advanced by more than the elapsed time"/>
    <field name="offsetsAgeMs" id="11" type="int64" description="Since the group's first offset or start in the topic; 0 without either; the largest number if one of them came from a snapshot"/>
    <field name="removedUntilMs" id="12" type="int64" description="Retention has removed no message with a later store time; 0 if it has removed none"/>
  </sbe:message>

  <sbe:message name="TransactionEnd" id="106" description="Commits a transaction or rolls it back; answered by TransactionReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="transactionId" id="3" type="int64"/>
    <field name="wanted" id="4" type="int32" description="1 commit, 2 roll back, 0 answers a check without an outcome, and its reply has the partOffset -1"/>
    <field name="previousId" id="6" type="int64" description="While this other transaction is open, the answer is PG-2026; 0 for none"/>
    <data name="groupName" id="5" type="text" description="Of the producer; empty for an operator"/>
  </sbe:message>

  <sbe:message name="TransactionRead" id="107" description="Requests up to 896 bytes of the record of a half message; answered by TransactionReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="transactionId" id="3" type="int64"/>
    <field name="partOffset" id="4" type="int32"/>
  </sbe:message>

  <sbe:message name="TransactionReply" id="108">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="transactionId" id="4" type="int64"/>
    <field name="status" id="5" type="int32"/>
    <field name="wanted" id="6" type="int32" description="As in the request; 0 for TransactionRead"/>
    <field name="outcome" id="7" type="int32" description="0 none or unknown, 1 committed, 2 rolled back, 3 given up, 4 lost"/>
    <field name="partOffset" id="8" type="int32"/>
    <data name="part" id="9" type="bytes"/>
  </sbe:message>

  <sbe:message name="TransactionQuery" id="109" description="Lists open transactions, or takes the checks that are due; answered by TransactionInfo">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="fromPosition" id="3" type="int64" description="Of a list"/>
    <field name="maxChecks" id="4" type="int32" description="That the producer takes; 0 for a list"/>
    <data name="groupName" id="5" type="text" description="Empty to list all producer groups"/>
  </sbe:message>

  <sbe:message name="TransactionInfo" id="110" description="As many transactions as fit the frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="nextPosition" id="4" type="int64" description="Where the list continues; -1 at its end"/>
    <field name="status" id="5" type="int32"/>
    <group name="rows" id="6" dimensionType="groupSizeEncoding">
      <field name="transactionId" id="7" type="int64"/>
      <field name="ageMs" id="8" type="int64"/>
      <field name="queueId" id="9" type="int32"/>
      <field name="checkCount" id="10" type="int32" description="Answered in this term, and this check"/>
      <field name="recordLengthBytes" id="11" type="int32"/>
      <data name="topicName" id="12" type="text"/>
      <data name="groupName" id="13" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="FeedRequest" id="170" description="Starts, resumes or closes an instance of a feed, or deletes its name; answered by FeedReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="instanceId" id="3" type="int64" description="Chosen at random by the instance; 0 to delete the name"/>
    <field name="position" id="4" type="int64" description="The last one that the broker has confirmed to this instance"/>
    <field name="epoch" id="5" type="int32" description="Of the instance; 0 before its first FeedReply"/>
    <field name="isClosing" id="8" type="int32" description="1: close the instance that this session has opened"/>
    <data name="feedName" id="6" type="text"/>
    <data name="topicName" id="7" type="text" description="A topic that the feed writes; empty to delete the name"/>
  </sbe:message>

  <sbe:message name="FeedReply" id="171" description="Follows the answers to all earlier sends of the session">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="position" id="4" type="int64" description="The last stored one; 0 for none"/>
    <field name="epoch" id="5" type="int32"/>
    <field name="status" id="6" type="int32"/>
  </sbe:message>

  <sbe:message name="FeedQuery" id="172" description="Lists the feeds by name; answered by FeedList">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="afterName" id="3" type="text" description="Empty to start with the first feed"/>
  </sbe:message>

  <sbe:message name="FeedList" id="173" description="As many feeds as fit the frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="hasMore" id="5" type="int32" description="1: further feeds follow"/>
    <group name="rows" id="6" dimensionType="groupSizeEncoding">
      <field name="position" id="7" type="int64"/>
      <field name="sinceTimestampMs" id="8" type="int64" description="Store time of its last status"/>
      <field name="epoch" id="9" type="int32"/>
      <field name="state" id="10" type="int32" description="1 open, 2 closed, 3 lost"/>
      <data name="feedName" id="11" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="GroupDelete" id="53" description="Deletes a group without members, with its offsets and retries; answered by GroupReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="groupName" id="3" type="text"/>
  </sbe:message>

  <sbe:message name="GroupLeave" id="56" description="The only member of a group leaves it, and keeps its session; answered by GroupReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <data name="groupName" id="3" type="text"/>
  </sbe:message>

  <!-- Delivery lane. -->
  <sbe:message name="Pull" id="40" description="Requests the records of one queue, for as long as there is credit">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64" description="Chosen by the client, unique in the session"/>
    <field name="queueOffset" id="4" type="int64" description="First offset wanted; -1 earliest, -2 latest. For last values: the highest maxQueueOffset that the client has received"/>
    <field name="lastTerm" id="5" type="int64" description="Term of the last record read from this queue, 0 if none"/>
    <field name="creditLimitBytes" id="6" type="int64" description="Cumulative record bytes the client has room for"/>
    <field name="topicId" id="7" type="int32"/>
    <field name="queueId" id="8" type="int32"/>
    <field name="longPollMs" id="9" type="int32" description="Longest wait for a message when there is nothing to send"/>
    <field name="logId" id="12" type="int64" description="Log that queueOffset and lastTerm belong to, 0 if none"/>
    <field name="positionTerm" id="13" type="int64" description="Term of the broker that named or confirmed queueOffset, 0 if none; counts if lastTerm is 0"/>
    <field name="generation" id="14" type="int64" description="Of the group's lease"/>
    <field name="groupId" id="15" type="int32" description="0 without a lease"/>
    <field name="filterId" id="17" type="int32" description="Of a SQL filter that the broker has accepted in this session; 0 for none"/>
    <field name="keyListId" id="18" type="int32" description="Of a watch list; 0 for all keys"/>
    <field name="tagListId" id="19" type="int32" description="Of a list in place of the tagHashes; 0 for none"/>
    <field name="startedNumber" id="20" type="int32" description="As in the queue's last WatchMark, at first that of the list; 0 without a watch list"/>
    <field name="appliedNumber" id="21" type="int32" description="Likewise"/>
    <field name="completeNumber" id="22" type="int32" description="Likewise"/>
    <field name="valuesOffset" id="23" type="int64" description="After the last value that has followed that mark; 0 if none has"/>
    <field name="takesValues" id="24" type="int32" description="1: added keys bring their last values, if the topic keeps them"/>
    <field name="isInSnapshot" id="25" type="int32" description="1: the end of a snapshot of last values is still to come"/>
    <field name="conflates" id="26" type="int32" description="1: last values follow the snapshot, in any order; 0: all messages"/>
    <field name="snapshotOffset" id="27" type="int64" description="Of the SnapshotMark that started the last snapshot; -1 for a new snapshot"/>
    <field name="resumeOffset" id="28" type="int64" description="The client has the last values before this offset"/>
    <group name="tagHashes" id="10" dimensionType="groupSizeEncoding">
      <field name="tagHash" id="11" type="int64"/>
    </group>
  </sbe:message>

  <sbe:message name="Credit" id="41" description="Raises the credit of a pull">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="creditLimitBytes" id="4" type="int64" description="Cumulative since the pull was opened"/>
  </sbe:message>

  <sbe:message name="PullStop" id="42" description="Ends a pull">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
  </sbe:message>

  <sbe:message name="PullLog" id="135" description="Requests the messages of topics in log order, which come in BlockPart frames; in the Records or RecordPart of a long one the queue offsets are log positions">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64" description="The session must have no open pull"/>
    <field name="logId" id="4" type="int64" description="Of the bookmark"/>
    <field name="term" id="5" type="int64" description="Of the record at the position; 0 to start with that record, which is the first of a segment; -1 to start at a position that a search for a bound has found"/>
    <field name="position" id="6" type="int64" description="The messages after it are wanted; -1 earliest, -2 latest"/>
    <field name="creditLimitBytes" id="7" type="int64" description="As in Pull"/>
    <field name="endLogId" id="10" type="int64" description="Of the bookmark at which the pull ends with OK; 0 for none"/>
    <field name="endTerm" id="11" type="int64" description="Of that bookmark"/>
    <field name="endPosition" id="12" type="int64" description="Of that bookmark"/>
    <group name="topics" id="8" dimensionType="groupSizeEncoding">
      <field name="topicId" id="9" type="int32"/>
    </group>
  </sbe:message>

  <sbe:message name="LogMark" id="136" description="Confirms the start of a PullLog, or moves its bookmark past the records of other topics">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="term" id="4" type="int64" description="As in PullLog"/>
    <field name="position" id="5" type="int64" description="As in PullLog"/>
    <field name="lagBytes" id="6" type="int64" description="Of the log that the pull has still to read"/>
  </sbe:message>

  <sbe:message name="Records" id="43" description="Whole records for one pull, as stored in the log; none to confirm the pull, or to pass messages">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64" description="After the last record of this frame"/>
    <field name="maxQueueOffset" id="5" type="int64" description="Next to be written, as far as it may be read"/>
    <field name="recordCount" id="6" type="int32"/>
    <field name="suggestedBrokerId" id="8" type="int32" description="Replica to read the next messages from; 0 is the master"/>
    <field name="reserved" id="9" type="int32" description="Keeps the records aligned"/>
    <data name="records" id="7" type="bytes"/>
  </sbe:message>

  <sbe:message name="RecordPart" id="44" description="A part of a record that is longer than a frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64"/>
    <field name="maxQueueOffset" id="5" type="int64"/>
    <field name="recordLengthBytes" id="6" type="int32"/>
    <field name="recordOffset" id="7" type="int32" description="Where this part begins in the record"/>
    <field name="suggestedBrokerId" id="8" type="int32" description="As in Records"/>
    <data name="slice" id="9" type="bytes"/>
  </sbe:message>

  <sbe:message name="PullEnd" id="45" description="A pull has ended">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64"/>
    <field name="minQueueOffset" id="5" type="int64"/>
    <field name="maxQueueOffset" id="6" type="int64"/>
    <field name="status" id="7" type="int32"/>
    <field name="reserved" id="10" type="int32"/>
    <field name="damagedPosition" id="8" type="int64" description="For CORRUPT: log position of the record that is damaged; -1 otherwise"/>
    <field name="damagedFile" id="9" type="int64" description="For CORRUPT: log position that its file is named by; -1 otherwise"/>
  </sbe:message>

  <sbe:message name="SharedOffer" id="46" description="The shared stream of the broker">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="key" id="3" type="int64" description="The session id in its frames; 0 withdraws the offer"/>
    <data name="channel" id="4" type="text"/>
  </sbe:message>

  <sbe:message name="WindowReply" id="47" description="The tail window of the broker">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="epoch" id="3" type="int64" description="As in the header of the file; 0 for a client of another host"/>
    <field name="lengthBytes" id="4" type="int32" description="Without the header"/>
    <data name="path" id="6" type="text"/>
  </sbe:message>

  <sbe:message name="DirectStart" id="48" description="The next messages of a pull come in the pass of the session">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64"/>
    <field name="position" id="5" type="int64" description="Of that message, or of a record before it"/>
    <field name="isShared" id="6" type="int32" description="1 if the shared stream has the topic"/>
  </sbe:message>

  <sbe:message name="DirectReport" id="49" description="Progress of a pull after DirectStart, or of a client that is behind">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64"/>
    <field name="messageCount" id="5" type="int64" description="Handed out since the last report"/>
    <field name="creditLimitBytes" id="6" type="int64" description="-1: the client reads on; otherwise the broker sends records again, and counts credit from 0"/>
  </sbe:message>

  <sbe:message name="PassRequest" id="57" description="How the client reads its pass; replaces the last such frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="source" id="3" type="int32" description="0 own stream, 1 tail window, 2 stream of the process, 3 shared stream"/>
    <field name="window" id="4" type="int32" description="0 the client does not map it, 1 it would, 2 it asks for it"/>
    <field name="creditLimitBytes" id="5" type="int64" description="For the bytes of blocks, cumulative in the session"/>
    <field name="isGuest" id="8" type="int32" description="1: the master has sent the reader to this replica, and keeps its session"/>
    <group name="topics" id="6" dimensionType="groupSizeEncoding" description="Only for the stream of a process, which has no pulls">
      <field name="topicId" id="7" type="int32"/>
    </group>
  </sbe:message>

  <sbe:message name="BlockPart" id="59" description="A part of a block of a log stream; an empty one makes the client return its pulls">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="blockOffset" id="3" type="int32" description="Where this part begins; 0 also discards an incomplete block"/>
    <data name="slice" id="4" type="bytes"/>
  </sbe:message>

  <sbe:message name="PassMark" id="58" description="The ends of the queues in a pass, or a sampled message">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="samplePosition" id="3" type="int64" description="As the position in Trace; -1 for none"/>
    <field name="sentNs" id="4" type="int64" description="As in Trace"/>
    <field name="checkedPosition" id="8" type="int64" description="The open pulls may read on, despite all records before it"/>
    <group name="ends" id="5" dimensionType="groupSizeEncoding">
      <field name="pullId" id="6" type="int64"/>
      <field name="maxQueueOffset" id="7" type="int64"/>
    </group>
  </sbe:message>

  <sbe:message name="LastValuesRequest" id="114" description="Reads or changes the limits of a topic's last values; answered by LastValuesReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="maxKeys" id="3" type="int32" description="0: keep none; -1: change nothing"/>
    <field name="maxLengthBytes" id="4" type="int32" description="Of key, properties and body together; 0: as before, at first 256"/>
    <data name="topicName" id="5" type="text"/>
  </sbe:message>

  <sbe:message name="LastValuesReply" id="115" description="The limits of a topic's last values">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="maxKeys" id="5" type="int32" description="0 if the topic keeps none"/>
    <field name="maxLengthBytes" id="6" type="int32"/>
    <field name="keyCount" id="7" type="int32" description="Keys that have a value"/>
    <field name="reachedLimit" id="8" type="int64" description="As in TopicReply"/>
  </sbe:message>

  <sbe:message name="SnapshotMark" id="117" description="The start or the end of a snapshot of last values">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="queueOffset" id="4" type="int64" description="Start: the end of the queue. End: where the changes continue"/>
    <field name="isEnd" id="5" type="int32"/>
  </sbe:message>

  <sbe:message name="Watch" id="140" description="A part of a change of a watch list, which lasts as long as the session; a session sends one change at a time">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="listId" id="3" type="int32" description="Chosen by the client, more than 0"/>
    <field name="topicId" id="4" type="int32"/>
    <field name="number" id="5" type="int32" description="Of the change: more than 0, and higher than the last one of the list"/>
    <field name="action" id="6" type="int32" description="0 defines a list of keys, 1 a list of tags; 2 adds keys, 3 removes keys; 4 drops the list"/>
    <field name="isLast" id="7" type="int32" description="1: the change is complete"/>
    <group name="patterns" id="8" dimensionType="groupSizeEncoding">
      <field name="value" id="9" type="int32" description="Action 0: number of the change since which the pattern is watched; action 1: the tag hash"/>
      <data name="pattern" id="10" type="text" description="Empty for a tag"/>
    </group>
  </sbe:message>
  <sbe:message name="WatchReply" id="141" description="The broker accepts or refuses a whole change of a watch list">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="listId" id="3" type="int32"/>
    <field name="number" id="4" type="int32"/>
    <field name="status" id="5" type="int32"/>
    <data name="explanation" id="6" type="text" description="The pattern or the limit"/>
  </sbe:message>
  <sbe:message name="WatchMark" id="143" description="How far a pull has applied the changes of its list of keys">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="pullId" id="3" type="int64"/>
    <field name="nextQueueOffset" id="4" type="int64" description="As in Records"/>
    <field name="maxQueueOffset" id="5" type="int64" description="As in Records"/>
    <field name="startedNumber" id="6" type="int32" description="If higher than appliedNumber: the records up to the next mark are last values of the keys that were added in between"/>
    <field name="appliedNumber" id="7" type="int32" description="The following messages are selected by the list as of this change"/>
    <field name="completeNumber" id="8" type="int32" description="Each key that was added up to this change has had its value, or has none"/>
  </sbe:message>
  <sbe:message name="FilterPart" id="111" description="The next part of the text of a SQL filter, which lasts as long as the session. A client sends one filter at a time, and may send one again after TOO_MANY_FILTERS">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="filterId" id="3" type="int32" description="Chosen by the client, more than 0 and unique in the session"/>
    <field name="lengthBytes" id="4" type="int32" description="Of the whole text in UTF-8, at most 16,384"/>
    <data name="slice" id="5" type="bytes"/>
  </sbe:message>

  <sbe:message name="FilterReply" id="112" description="The broker accepts or refuses a SQL filter, after its last part">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="filterId" id="3" type="int32"/>
    <field name="status" id="4" type="int32"/>
    <data name="explanation" id="5" type="text" description="The position of the error, or the limit"/>
  </sbe:message>

  <!-- NameServer: datagrams, one question and one answer. -->
  <sbe:message name="RouteQuery" id="60" description="Brokers of a topic; all brokers when the topic is empty. A program of another protocol is answered too, and learns the reason for its refusal from a broker">
    <field name="correlationId" id="1" type="int64"/>
    <field name="firstBroker" id="3" type="int32" description="Brokers to skip"/>
    <field name="scope" id="4" type="int32" description="0: masters; 1: slaves, too; 2: the master of the broker that topicName names"/>
    <data name="topicName" id="2" type="text"/>
  </sbe:message>

  <sbe:message name="RouteReply" id="61" description="One page of a route">
    <field name="correlationId" id="1" type="int64"/>
    <field name="status" id="2" type="int32"/>
    <field name="firstBroker" id="16" type="int32" description="As in RouteQuery"/>
    <field name="tableVersion" id="17" type="int64" description="Must be equal in all pages"/>
    <field name="brokerCount" id="18" type="int32" description="Brokers of all pages"/>
    <field name="partial" id="31" type="int32" description="1: brokers may be missing"/>
    <group name="brokers" id="3" dimensionType="groupSizeEncoding">
      <field name="bootIdHigh" id="4" type="int64"/>
      <field name="bootIdLow" id="5" type="int64"/>
      <field name="term" id="6" type="int64"/>
      <field name="brokerId" id="7" type="int32" description="0 is the leader; -1: the broker is away, and has no address"/>
      <field name="readQueueCount" id="8" type="int32"/>
      <field name="writeQueueCount" id="9" type="int32"/>
      <field name="permission" id="10" type="int32" description="4 read, 2 write"/>
      <field name="requestPort" id="11" type="int32"/>
      <field name="controlPort" id="12" type="int32"/>
      <field name="cluster" id="19" type="clusterName" description="Of the broker"/>
      <field name="memberId" id="30" type="int32" description="In its Raft group; 0 without one"/>
      <data name="brokerName" id="13" type="text"/>
      <data name="host" id="14" type="text"/>
      <data name="driverDirectory" id="15" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="BrokerRegister" id="62" description="One page of what a broker serves; also its beat">
    <field name="correlationId" id="1" type="int64"/>
    <field name="incarnation" id="2" type="int64" description="Of the broker process"/>
    <field name="bootIdHigh" id="3" type="int64"/>
    <field name="bootIdLow" id="4" type="int64"/>
    <field name="term" id="5" type="int64"/>
    <field name="topicsVersion" id="6" type="int64" description="Rises with every change of the topics"/>
    <field name="brokerId" id="7" type="int32"/>
    <field name="requestPort" id="8" type="int32"/>
    <field name="controlPort" id="9" type="int32"/>
    <field name="topicCount" id="10" type="int32" description="Topics of all pages"/>
    <field name="logId" id="20" type="int64" description="Identity of the broker's log"/>
    <field name="cluster" id="21" type="clusterName" description="Letters, digits, '-' and '_'; empty for DefaultCluster"/>
    <field name="lineage" id="22" type="int64" description="Equal for logs that promotions have made from one log"/>
    <field name="epoch" id="23" type="int64" description="Of the last promotion; higher for later ones"/>
    <field name="leaderTerm" id="30" type="int64" description="Last term in which this member of a Raft group has led, or 0; -1 for other brokers"/>
    <field name="beatIntervalMs" id="31" type="int32" description="Time between two beats of this broker"/>
    <field name="lastBrokerCount" id="32" type="int32" description="As in the last RegisterReply from this NameServer; 0 before the first"/>
    <field name="lastBeatIntervalMs" id="33" type="int32" description="As in the last RegisterReply from this NameServer; 0 before the first"/>
    <field name="nameServerId" id="34" type="int64" description="As in the last RegisterReply; the two versions count only for that NameServer"/>
    <field name="sentVersion" id="35" type="int64" description="Of the broker's placements, up to which earlier registrations have brought them"/>
    <field name="fetchedVersion" id="36" type="int64" description="Of the NameServer's placements, up to which the broker has them"/>
    <field name="hasMorePlacements" id="37" type="int32" description="1: another page follows"/>
    <group name="topics" id="11" dimensionType="groupSizeEncoding">
      <field name="topicId" id="12" type="int32"/>
      <field name="readQueueCount" id="13" type="int32"/>
      <field name="writeQueueCount" id="14" type="int32"/>
      <field name="permission" id="15" type="int32"/>
      <data name="topicName" id="16" type="text"/>
    </group>
    <data name="brokerName" id="17" type="text"/>
    <data name="host" id="18" type="text"/>
    <data name="driverDirectory" id="19" type="text"/>
    <data name="placements" id="38" type="page" description="From the broker's log"/>
  </sbe:message>

  <sbe:message name="BrokerUnregister" id="63">
    <field name="correlationId" id="1" type="int64"/>
    <field name="incarnation" id="2" type="int64"/>
    <field name="brokerId" id="3" type="int32"/>
    <data name="brokerName" id="4" type="text"/>
  </sbe:message>

  <sbe:message name="RegisterReply" id="64" description="Answers BrokerRegister and BrokerUnregister">
    <field name="correlationId" id="1" type="int64"/>
    <field name="status" id="2" type="int32"/>
    <field name="topicsHeld" id="3" type="int32" description="Topics of this version that the NameServer holds so far"/>
    <field name="brokerCount" id="4" type="int32" description="Brokers that the NameServer has or awaits"/>
    <field name="beatIntervalMs" id="5" type="int32" description="The longest of these brokers"/>
    <field name="reachedLimit" id="6" type="int64" description="Number of the limit &lt;&lt; 32 | its value; 0 for none"/>
    <field name="nameServerId" id="7" type="int64" description="Differs for each process"/>
    <field name="fetchedVersion" id="8" type="int64" description="Of the NameServer's placements, up to which the broker has them with this page"/>
    <field name="hasMorePlacements" id="9" type="int32" description="1: another page follows"/>
    <data name="placements" id="10" type="page" description="For the log of a master"/>
  </sbe:message>

  <sbe:message name="IdentityQuery" id="65" description="A NameServer checks that a registered broker is alive">
    <field name="correlationId" id="1" type="int64" description="Random, so that only the queried broker can answer"/>
  </sbe:message>

  <sbe:message name="IdentityReply" id="66">
    <field name="correlationId" id="1" type="int64"/>
    <field name="incarnation" id="2" type="int64" description="Of the broker process"/>
    <field name="logId" id="3" type="int64"/>
  </sbe:message>

  <sbe:message name="ErrorReply" id="70" description="Answers a frame that could not be decoded. Its layout is the same in all protocols, so that each can read a refusal">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="correlationId" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="protocolVersion" id="5" type="int32"/>
    <data name="explanation" id="6" type="text"/>
  </sbe:message>

  <!-- Replication: a slave is a client of the delivery lane of its master. -->
  <sbe:message name="LogFetch" id="80" description="A slave opens a stream of the log; answered by LogBytes or LogRefusal">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="logId" id="3" type="int64" description="Of the slave"/>
    <field name="position" id="4" type="int64" description="Start of the first record that it needs"/>
    <field name="lastTerm" id="5" type="int64" description="Of the record before; 0: compare nothing"/>
    <field name="limitPosition" id="6" type="int64" description="Credit: up to where the master may send"/>
    <field name="lastCrc" id="7" type="int32" description="Of the record before"/>
    <field name="brokerId" id="8" type="int32" description="Of a slave that counts for acknowledgements and takes readers; otherwise 0"/>
    <field name="fetchId" id="30" type="int64" description="On the peer lane, where a fetch replaces the one before; otherwise 0"/>
    <field name="term" id="31" type="int64" description="In which the receiver must lead, on the peer lane"/>
    <field name="damagedPosition" id="32" type="int64" description="Of a record that has arrived damaged; otherwise -1"/>
    <field name="checksum" id="33" type="int64" description="Of the fields between the sequence and this one"/>
    <field name="replicaId" id="35" type="int32" description="Of a slave or mirror, by which the master remembers it for repairs; -1 for a member of the Raft group"/>
  </sbe:message>

  <sbe:message name="LogBytes" id="81" description="The next bytes of the log, which may end inside a record; the first frame accepts the fetch">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="position" id="3" type="int64" description="Of the first byte"/>
    <field name="durablePosition" id="4" type="int64" description="Of the master"/>
    <field name="visiblePosition" id="5" type="int64" description="Up to where the slave may deliver messages"/>
    <field name="startPosition" id="7" type="int64" description="Of the master's log"/>
    <field name="retentionTimeMs" id="8" type="int64" description="Of the master; 0 for no bound"/>
    <field name="retentionLengthBytes" id="9" type="int64" description="Of the master; 0 for no bound"/>
    <field name="timerBaseMs" id="10" type="int64" description="Changes when the time of the master's timers does not continue; the smallest number without that time"/>
    <field name="timerTimeMs" id="11" type="int64" description="That time, which a frame has at least once a second"/>
    <field name="fetchId" id="30" type="int64" description="As in LogFetch"/>
    <field name="checksum" id="31" type="int64" description="Of the fields between the sequence and this one"/>
    <data name="bytes" id="6" type="bytes" description="Within one segment; may be empty"/>
  </sbe:message>

  <sbe:message name="LogAck" id="82" description="A slave reports its progress and gives credit">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="position" id="3" type="int64" description="End of the batches that it has appended"/>
    <field name="limitPosition" id="4" type="int64" description="Up to where the master may send"/>
    <field name="fetchId" id="30" type="int64" description="As in LogFetch"/>
    <field name="durablePosition" id="31" type="int64" description="Of a follower"/>
    <field name="checksum" id="32" type="int64" description="Of the fields between the sequence and this one"/>
    <field name="wantedPosition" id="33" type="int64" description="Up to where it would delete its log, but for records that it needs; or 0"/>
    <field name="diskLengthBytes" id="34" type="int64" description="Size of its file system; 0 if unknown"/>
  </sbe:message>

  <sbe:message name="LogRefusal" id="83" description="The master does not serve a fetch, or not any more">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="durablePosition" id="3" type="int64" description="Of the master"/>
    <field name="status" id="4" type="int32"/>
    <field name="fetchId" id="30" type="int64" description="As in LogFetch"/>
    <field name="conflictTerm" id="31" type="int64" description="Highest of the leader that is not above the last of the follower; -1 if unknown"/>
    <field name="conflictEndPosition" id="32" type="int64" description="End of that term"/>
    <field name="checksum" id="33" type="int64" description="Of the fields between the sequence and this one"/>
  </sbe:message>

  <sbe:message name="SnapshotFetch" id="84" description="A slave asks for the identity of the log and its newest snapshot; answered by SnapshotPart or LogRefusal">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="position" id="3" type="int64" description="Of a snapshot that the slave has in part; -1 asks for the identity alone"/>
    <field name="headerCrc" id="4" type="int32" description="Of that snapshot"/>
    <field name="storedLengthBytes" id="5" type="int32" description="Of its content; 0 if the slave has none"/>
  </sbe:message>

  <sbe:message name="SnapshotPart" id="85" description="The next bytes of the identity and, after it, of the snapshot file">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="minPosition" id="3" type="int64" description="Start of the log"/>
    <field name="identityLengthBytes" id="4" type="int32"/>
    <field name="totalLengthBytes" id="5" type="int32" description="That of the identity if there is no snapshot"/>
    <field name="skippedLengthBytes" id="6" type="int32" description="Content after the header that the slave has, and that is left out"/>
    <data name="bytes" id="7" type="bytes"/>
  </sbe:message>

  <sbe:message name="ReplicaRequest" id="86" description="Queries or changes the role of a broker, on the request lane; answered by ReplicaReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="action" id="3" type="int32" description="0 query, 1 promote, 2 set the required slaves, 6 trim the log, 7 promote despite a short log, 8 give up damaged records"/>
    <field name="requiredSlaves" id="4" type="int32"/>
    <field name="trimPosition" id="5" type="int64" description="Before which the segments are removed"/>
  </sbe:message>

  <sbe:message name="ReplicaReply" id="87" description="The state of a master or slave">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="appendPosition" id="4" type="int64"/>
    <field name="durablePosition" id="5" type="int64"/>
    <field name="dispatchPosition" id="6" type="int64"/>
    <field name="lastStoreTimestampMs" id="7" type="int64" description="Of the last record of a slave"/>
    <field name="status" id="8" type="int32"/>
    <field name="role" id="9" type="int32" description="0 master, 1 slave, 2 mirror"/>
    <field name="requiredSlaves" id="10" type="int32" description="Of a master"/>
    <field name="peerCount" id="11" type="int32" description="Slaves that a master counts; 1 for a slave that follows its master"/>
    <field name="logLengthBytes" id="12" type="int64" description="From the start of the log to its end"/>
    <field name="diskUsedBytes" id="13" type="int64" description="Of the file system of the log"/>
    <field name="diskFreeBytes" id="14" type="int64" description="That the broker can still use there"/>
    <field name="retentionTimeMs" id="15" type="int64" description="Time for which messages are kept; 0 for no bound"/>
    <field name="retentionLengthBytes" id="16" type="int64" description="Longest log; 0 for no bound"/>
    <field name="obstacles" id="17" type="int32" description="Why it refuses sends, as bits: 1 disk full, 2 disks of a majority full, 4 stalled, 8 drained, 16 lacks slaves, 32 limit of sessions; 64: readers wait for a repair; 128: its log lacks old messages; 256: its policy admits no user; 512: retention waits for a service; 1024: it was removed from the cluster"/>
    <field name="recordVersion" id="18" type="int32" description="Of the records in its log"/>
    <field name="delayedMessages" id="20" type="int64" description="Delayed messages and retries that are not due yet"/>
    <field name="storedSteps" id="21" type="int64" description="Steps that it has appended since its start"/>
    <field name="refusedSteps" id="22" type="int64" description="Steps that it has refused since its start"/>
    <field name="logOrderLagBytes" id="23" type="int64" description="Of the slowest subscriber in log order"/>
    <field name="logOrderReaders" id="24" type="int32" description="Subscribers in log order"/>
  </sbe:message>

  <!-- Raft. -->
  <sbe:message name="PeerHello" id="90" description="A member identifies itself on the peer lane">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="receiverId" id="3" type="int32" description="Member that it expects at this address"/>
    <field name="level" id="4" type="int32" description="As in SendAck"/>
    <field name="segmentLengthBytes" id="5" type="int32"/>
    <data name="sender" id="7" type="text" description="ID=HOST:PORT"/>
    <data name="members" id="8" type="text" description="As configured"/>
  </sbe:message>

  <sbe:message name="PeerMessage" id="91" description="Votes and heartbeats; a reply travels in the session that its sender has opened">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="logId" id="3" type="int64" description="0 while the log is empty"/>
    <field name="term" id="4" type="int64"/>
    <field name="lastTerm" id="5" type="int64" description="Of the last record"/>
    <field name="position" id="6" type="int64" description="End of the log"/>
    <field name="round" id="7" type="int64" description="Number of a heartbeat or campaign"/>
    <field name="recoveryId" id="8" type="int64" description="Not 0 from a recovering member, and in the heartbeat that ends its recovery"/>
    <field name="kind" id="9" type="int32" description="0 pre-vote, 1 its grant, 2 vote, 3 vote after a transfer, 4 their grant, 5 heartbeat, 6 its reply, 7 transfer, 8 newer term"/>
    <field name="checksum" id="10" type="int64" description="Of the fields between the sequence and this one"/>
    <field name="limitPosition" id="11" type="int64" description="Up to where the sender has disk space for messages"/>
    <field name="unfit" id="12" type="int32" description="1: the sender could not accept messages as the leader"/>
  </sbe:message>

  <sbe:message name="LeaderNotice" id="92" description="The broker leads now, and a standby session has become an ordinary one">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="term" id="3" type="int64"/>
    <field name="memberCount" id="4" type="int32"/>
  </sbe:message>

  <sbe:message name="MemberRequest" id="93" description="Queries or changes a Raft group, on the request lane; answered by MemberReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="action" id="3" type="int32" description="0 query, 1 promote a learner, 3 add a learner, 4 remove, 5 transfer the leadership"/>
    <field name="memberId" id="4" type="int32"/>
    <data name="address" id="5" type="text" description="HOST:PORT of a new member"/>
  </sbe:message>

  <sbe:message name="MemberReply" id="94" description="The state of a member">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="term" id="4" type="int64"/>
    <field name="appendPosition" id="5" type="int64"/>
    <field name="durablePosition" id="6" type="int64"/>
    <field name="commitPosition" id="7" type="int64"/>
    <field name="status" id="8" type="int32"/>
    <field name="memberId" id="9" type="int32"/>
    <field name="leaderId" id="10" type="int32" description="0 if none is known"/>
    <field name="recovering" id="11" type="int32" description="1 if it counts for no majority"/>
    <field name="level" id="12" type="int32" description="As in SendAck"/>
    <field name="recordVersion" id="13" type="int32" description="That the group uses"/>
    <field name="obstacles" id="24" type="int32" description="Why it refuses sends, as bits: 1 disk full, 2 disks of a majority full, 4 stalled, 8 drained, 16 lacks slaves, 32 limit of sessions; 64: readers wait for a repair; 128: its log lacks old messages; 256: its policy admits no user; 512: retention waits for a service; 1024: it was removed from the cluster"/>
    <group name="elections" id="20" dimensionType="groupSizeEncoding">
      <field name="term" id="21" type="int64"/>
      <field name="timestampMs" id="22" type="int64"/>
      <field name="leaderId" id="23" type="int32"/>
    </group>
    <data name="members" id="15" type="text" description="ID=HOST:PORT, with /learner if it is one, separated by commas"/>
    <data name="explanation" id="16" type="text" description="Of a refusal"/>
  </sbe:message>

  <!-- Latency by stage. -->
  <sbe:message name="Trace" id="100" description="Times of a sampled message, in ns on the monotonic clock of the side that has read them">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="position" id="3" type="int64" description="Of the message; 0 on the request lane"/>
    <field name="sentNs" id="4" type="int64" description="When the producer or broker has written this frame; a consumer returns the value"/>
    <field name="receivedNs" id="5" type="int64" description="When the consumer has read the broker's frame"/>
    <field name="handledNs" id="6" type="int64" description="When its handler has returned from the message"/>
  </sbe:message>

  <sbe:message name="GapReport" id="165" description="A reader waits at messages that it cannot get, and repeats this each second; or it has skipped them">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="queueOffset" id="3" type="int64" description="At which it waits"/>
    <field name="skippedCount" id="4" type="int64" description="0 while it waits"/>
    <field name="topicId" id="5" type="int32"/>
    <field name="queueId" id="6" type="int32"/>
    <field name="status" id="7" type="int32" description="WAITS_AT_DAMAGE, WAITS_AT_GAP or WAITS_AFTER_LOSS; 0 after a skip"/>
    <data name="groupName" id="8" type="text" description="Empty without a group"/>
  </sbe:message>

  <sbe:message name="WaitQuery" id="166" description="Lists the queues in which readers wait; answered by WaitList">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="firstRow" id="3" type="int32" description="Rows to skip"/>
  </sbe:message>

  <sbe:message name="WaitList" id="167" description="As many waiting queues as fit the frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="rowCount" id="5" type="int32" description="Rows of all frames"/>
    <group name="rows" id="6" dimensionType="groupSizeEncoding">
      <field name="queueOffset" id="7" type="int64"/>
      <field name="queueId" id="8" type="int32"/>
      <field name="reason" id="9" type="int32" description="The status of the GapReport"/>
      <data name="topicName" id="10" type="text"/>
      <data name="groupName" id="11" type="text"/>
    </group>
  </sbe:message>

  <sbe:message name="SettingsQuery" id="148" description="Lists the settings of the broker's process; answered by SettingsReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="firstRow" id="3" type="int32" description="Rows to skip"/>
  </sbe:message>

  <sbe:message name="SettingsReply" id="149" description="As many settings as fit the frame">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="status" id="4" type="int32"/>
    <field name="rowCount" id="5" type="int32" description="Rows of all frames"/>
    <group name="rows" id="6" dimensionType="groupSizeEncoding">
      <field name="isDefault" id="7" type="int32" description="1 or 0"/>
      <data name="settingName" id="8" type="text"/>
      <data name="settingValue" id="9" type="text" description="After 150 characters cut and marked with three dots; *** for a secret"/>
    </group>
  </sbe:message>

  <sbe:message name="ClientQuery" id="155" description="Requests a page of the connected clients; answered by ClientRows">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="afterKey" id="3" type="int64" description="0, or the nextKey of the last page"/>
    <data name="topicName" id="4" type="text" description="Only connections that write or read it; empty for all"/>
  </sbe:message>

  <sbe:message name="ClientDisconnect" id="156" description="Ends all connections of the client that these four fields name; answered by ClientRows">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="processId" id="3" type="int64"/>
    <data name="clientId" id="4" type="text"/>
    <data name="hostName" id="5" type="text"/>
    <data name="user" id="6" type="text"/>
  </sbe:message>

  <sbe:message name="ClientRows" id="157" description="Connections of clients. From a gateway: its changed rows, answered by the rows that it must disconnect">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64" description="0 from a gateway"/>
    <field name="status" id="4" type="int32"/>
    <field name="remaining" id="5" type="int32" description="Rows of this answer in further frames"/>
    <field name="nextKey" id="6" type="int64" description="For the query of the next page; 0 after the last one"/>
    <group name="rows" id="7" dimensionType="groupSizeEncoding">
      <field name="key" id="8" type="int64" description="A gateway's row replaces its last one with this key"/>
      <field name="processId" id="9" type="int64" description="0 if unknown"/>
      <field name="connectedMs" id="10" type="int64"/>
      <field name="written" id="11" type="int64" description="Messages since the connect"/>
      <field name="writtenPerSecond" id="12" type="int64"/>
      <field name="read" id="13" type="int64"/>
      <field name="readPerSecond" id="14" type="int64"/>
      <field name="lag" id="15" type="int64" description="Messages"/>
      <field name="lagBytes" id="16" type="int64" description="Of the log, for a reader in log order"/>
      <field name="connections" id="17" type="int32" description="1; 0 for a row with further names; -1 removes a gateway's row"/>
      <field name="rttUs" id="25" type="int32" description="Of the network, in the direction of the messages; 0 if unknown"/>
      <field name="windowBytes" id="26" type="int32" description="Of congestion control"/>
      <field name="lossPpm" id="27" type="int32" description="Lost share of the recent bytes"/>
      <field name="datagramBytes" id="28" type="uint16" description="Longest datagram"/>
      <data name="clientId" id="18" type="text" description="At most 255 bytes"/>
      <data name="hostName" id="19" type="text" description="At most 128 bytes"/>
      <data name="user" id="20" type="text" description="At most 140 bytes"/>
      <data name="address" id="21" type="text" description="At most 48 bytes"/>
      <data name="clientVersion" id="22" type="text" description="At most 48 bytes"/>
      <data name="transport" id="23" type="text" description="ipc, udp, tls or gateway"/>
      <data name="names" id="24" type="text" description="At most 240 bytes, separated by blanks. Each starts with w (writes), r (reads), g (group) or s (active instance of a service)"/>
    </group>
  </sbe:message>

  <sbe:message name="LatencyQuery" id="101" description="Requests a part of the histogram of a stage; answered by LatencyReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="fromNs" id="3" type="int64" description="Lowest latency of the part"/>
    <field name="stage" id="4" type="int32" description="Counted from 0"/>
  </sbe:message>

  <sbe:message name="LatencyReply" id="102" description="Samples of a stage since the start of the broker">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="nextNs" id="4" type="int64" description="Start of the next part; 0 after the last one"/>
    <field name="stageCount" id="5" type="int32" description="0 if the broker takes no samples"/>
    <group name="buckets" id="6" dimensionType="groupSizeEncoding">
      <field name="latencyNs" id="7" type="int64"/>
      <field name="samples" id="8" type="int64"/>
    </group>
    <data name="stageName" id="9" type="text" description="Empty if there is no such stage"/>
  </sbe:message>

  <!-- Access control. -->
  <sbe:message name="PolicyApply" id="118" description="A part of a policy; each is answered by AccessReply, the last one when the policy is committed">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="lengthBytes" id="3" type="int32" description="Of the whole policy"/>
    <field name="partOffset" id="4" type="int32" description="0 starts a policy; other parts follow without a gap"/>
    <data name="part" id="5" type="bytes"/>
  </sbe:message>

  <sbe:message name="AccessQuery" id="119" description="Requests the state of access control; answered by AccessReply">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="AccessReply" id="120" description="The state of access control at one replica">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="policyVersion" id="4" type="int64" description="Counts the policies of this log; 0 without one"/>
    <field name="policyDigest" id="5" type="int64" description="First 64 bits of the SHA-256 of the policy; 0 without one"/>
    <field name="appliedMs" id="6" type="int64" description="When the policy was stored"/>
    <field name="ownExpiryMs" id="7" type="int64" description="End of the broker's certificate; 0 without one"/>
    <field name="nextExpiryMs" id="8" type="int64" description="Earliest end among the certificates of its sessions; 0 without one"/>
    <field name="status" id="9" type="int32"/>
    <field name="mode" id="10" type="int32" description="0 off, 1 optional, 2 required"/>
    <field name="plainSessions" id="11" type="int32" description="Over UDP without TLS, on all lanes"/>
    <field name="secureSessions" id="12" type="int32" description="With TLS"/>
    <field name="autoQueues" id="15" type="int32" description="Queues of a topic that its first use creates; 0 if that is not allowed"/>
    <field name="maxUserWaitingBytes" id="25" type="int64" description="Limit of the waiting messages of one user"/>
    <data name="nextExpiryPrincipal" id="13" type="text" description="Kind and name"/>
    <data name="explanation" id="14" type="text" description="Of a refusal"/>
  </sbe:message>

  <sbe:message name="PolicyRead" id="121" description="Requests a part of the policy; answered by PolicyPart">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="partOffset" id="3" type="int32"/>
  </sbe:message>

  <sbe:message name="PolicyPart" id="122" description="A part of the policy">
    <field name="sessionId" id="1" type="int64"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="requestSequence" id="3" type="int64"/>
    <field name="policyVersion" id="4" type="int64" description="A reader starts again if it changes"/>
    <field name="status" id="5" type="int32"/>
    <field name="lengthBytes" id="6" type="int32" description="Of the whole policy; 0 without one"/>
    <data name="part" id="7" type="bytes"/>
  </sbe:message>
</sbe:messageSchema>
