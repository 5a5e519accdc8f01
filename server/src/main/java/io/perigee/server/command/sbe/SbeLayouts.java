package io.perigee.server.command.sbe;

import uk.co.real_logic.sbe.PrimitiveType;
import uk.co.real_logic.sbe.ir.Encoding;
import uk.co.real_logic.sbe.xml.CompositeType;
import uk.co.real_logic.sbe.xml.Type;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** What a {@link SbeReader} needs for each value and a schema does not list. It is found once. Any thread. */
final class SbeLayouts
{
    private final Map<CompositeType, List<Member>> members = new ConcurrentHashMap<>();
    private final Encoding[] encodings;

    /**
     * @param type   of the member.
     * @param offset within its composite.
     */
    record Member(Type type, int offset)
    {
    }

    SbeLayouts(final ByteOrder byteOrder)
    {
        encodings = Stream.of(PrimitiveType.values())
            .map((type) -> new Encoding.Builder().primitiveType(type).byteOrder(byteOrder).build())
            .toArray(Encoding[]::new);
    }

    Encoding encoding(final PrimitiveType type)
    {
        return encodings[type.ordinal()];
    }

    /** In their order. */
    List<Member> members(final CompositeType composite)
    {
        return members.computeIfAbsent(composite, SbeLayouts::layOut);
    }

    int offset(final CompositeType composite, final Type type)
    {
        for (final Member member : members(composite))
        {
            if (type == member.type())
            {
                return member.offset();
            }
        }

        throw new IllegalArgumentException(type.name() + " is no member of " + composite.name());
    }

    private static List<Member> layOut(final CompositeType composite)
    {
        final List<Member> result = new ArrayList<>();
        int offset = 0;
        for (final Type type : composite.getTypeList())
        {
            offset = type.offsetAttribute() < 0 ? offset : type.offsetAttribute();
            result.add(new Member(type, offset));
            offset += type.encodedLength();
        }

        return result;
    }
}
