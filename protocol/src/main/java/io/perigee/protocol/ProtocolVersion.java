package io.perigee.protocol;

import org.agrona.DirectBuffer;

import java.nio.ByteOrder;

/**
 * A release speaks one protocol, and refuses any other at its first frame. The header of each frame has 100 times the
 * number of its protocol as its version; protocol 1 has the versions below 100.
 */
public final class ProtocolVersion
{
    private static final int VERSIONS_PER_PROTOCOL = 100;

    /** The protocol of this build. */
    public static final int CURRENT = MessageHeaderDecoder.SCHEMA_VERSION / VERSIONS_PER_PROTOCOL;

    private ProtocolVersion()
    {
    }

    /**
     * The reason for the refusal of a frame that is {@link FrameGuard#UNSUPPORTED}, with the fix. Either side may print
     * it.
     *
     * @param sender   of the frame, such as "the broker".
     * @param receiver of the frame, which is this program.
     */
    public static String mismatch(
        final String sender, final DirectBuffer frame, final int offset, final String receiver)
    {
        final int version = Short.toUnsignedInt(
            frame.getShort(offset + MessageHeaderDecoder.versionEncodingOffset(), ByteOrder.LITTLE_ENDIAN));
        final int protocol = Math.max(1, version / VERSIONS_PER_PROTOCOL);

        return sender + " speaks " + name(protocol) + " and " + receiver + " speaks " + name(CURRENT) +
            ", so upgrade " + (protocol < CURRENT ? sender : receiver);
    }

    private static String name(final int protocol)
    {
        return "protocol " + protocol + switch (protocol)
        {
            case 1 -> " (Perigee 0.6 or older)";
            case 2 -> " (Perigee 0.7)";
            default -> " (a newer Perigee)";
        };
    }
}
