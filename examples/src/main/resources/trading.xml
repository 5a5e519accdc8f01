<?xml version="1.0" encoding="UTF-8"?>
<!-- The messages of the trading example. SbeTool generates their codecs, and the console decodes them by this file. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.perigee.example.trading.codec" id="4711"
                   version="0" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <type name="Name" primitiveType="char" length="8" characterEncoding="US-ASCII"/>
    <enum name="EndReason" encodingType="uint8">
      <validValue name="CANCELLED">0</validValue>
      <validValue name="EXPIRED">1</validValue>
    </enum>
  </types>

  <sbe:message name="Price" id="1">
    <field name="cents" id="1" type="int64"/>
    <field name="instrument" id="2" type="Name"/>
  </sbe:message>

  <sbe:message name="BuyOrder" id="2">
    <field name="limitCents" id="1" type="int64"/>
    <field name="orderId" id="2" type="Name"/>
    <field name="instrument" id="3" type="Name"/>
  </sbe:message>

  <sbe:message name="EndOrder" id="3">
    <field name="orderId" id="1" type="Name"/>
    <field name="reason" id="2" type="EndReason"/>
  </sbe:message>
</sbe:messageSchema>
