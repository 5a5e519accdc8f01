<?xml version="1.0" encoding="UTF-8"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="every" id="7" version="2"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="Text">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-16BE"/>
    </composite>
    <composite name="Bytes">
      <type name="length" primitiveType="uint8"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Side" encodingType="char">
      <validValue name="BUY">B</validValue>
      <validValue name="SELL">S</validValue>
    </enum>
    <enum name="Unit" encodingType="uint8">
      <validValue name="SECOND">0</validValue>
      <validValue name="NANOSECOND">9</validValue>
    </enum>
    <set name="Flags" encodingType="uint64">
      <choice name="low">0</choice>
      <choice name="high" sinceVersion="2">63</choice>
    </set>
    <composite name="Price">
      <type name="mantissa" primitiveType="int32" presence="optional" nullValue="-1"/>
      <type name="exponent" primitiveType="int8" presence="constant">-2</type>
      <ref name="unit" type="Unit" offset="5"/>
    </composite>
    <composite name="Growing">
      <type name="first" primitiveType="uint8"/>
      <type name="second" primitiveType="uint8" sinceVersion="2"/>
    </composite>
    <type name="City" primitiveType="char" length="8" characterEncoding="UTF-8"/>
    <type name="Latin" primitiveType="char" length="2" characterEncoding="ISO-8859-1"/>
    <type name="Pair" primitiveType="int16" length="2"/>
    <type name="Venue" primitiveType="char" length="4" presence="constant">XSWX</type>
    <type name="Late" primitiveType="uint32" sinceVersion="2"/>
  </types>
  <sbe:message name="Every" id="1">
    <field name="id" id="1" type="uint64"/>
    <field name="size" id="2" type="uint16" presence="optional"/>
    <field name="ratio" id="3" type="float"/>
    <field name="rate" id="4" type="double" presence="optional"/>
    <field name="city" id="5" type="City"/>
    <field name="latin" id="6" type="Latin"/>
    <field name="pair" id="7" type="Pair"/>
    <field name="venue" id="8" type="Venue"/>
    <field name="fixedSide" id="9" type="Side" presence="constant" valueRef="Side.SELL"/>
    <field name="fixedUnit" id="10" type="uint8" presence="constant" valueRef="Unit.NANOSECOND"/>
    <field name="side" id="11" type="Side" sinceVersion="1"/>
    <field name="flags" id="12" type="Flags" sinceVersion="1"/>
    <field name="price" id="13" type="Price" sinceVersion="1"/>
    <field name="late" id="14" type="Late"/>
    <group name="legs" id="15">
      <field name="quantity" id="16" type="int64" sinceVersion="1"/>
      <group name="fills" id="17" sinceVersion="2">
        <field name="lots" id="18" type="int8"/>
      </group>
      <data name="remark" id="19" type="Text" sinceVersion="1"/>
    </group>
    <data name="note" id="20" type="Text"/>
  </sbe:message>
  <sbe:message name="Small" id="2">
    <field name="side" id="1" type="Side"/>
    <field name="growing" id="2" type="Growing"/>
    <group name="legs" id="3" sinceVersion="1">
      <field name="quantity" id="4" type="int8" sinceVersion="2"/>
    </group>
    <data name="bytes" id="5" type="Bytes"/>
  </sbe:message>
</sbe:messageSchema>
