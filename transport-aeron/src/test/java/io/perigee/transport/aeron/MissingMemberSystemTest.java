package io.perigee.transport.aeron;

import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.AeronMember;
import io.perigee.transport.aeron.driver.MissingMember;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class MissingMemberSystemTest
{
    @ParameterizedTest
    @MethodSource("presentMembers")
    void shouldCarryFramesWithoutAMemberOfAeron(final AeronMember member) throws ReflectiveOperationException
    {
        try (MissingMember missing = new MissingMember(member);
            TransportPair pair = new TransportPair(ChannelPreference.UDP).launch())
        {
            assertTrue(missing.member().isMissing());
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
            final ClientLink link = pair.connect(Lane.REQUEST);
            pair.await("sent", () -> link.offer(frame, 0, 32, frame, 32, 32) > 0);
            pair.awaitFrames();

            assertEquals(List.of(), pair.serverErrors);
        }
    }

    static Stream<AeronMember> presentMembers()
    {
        return Stream.of(AeronMember.values()).filter((member) -> !member.isMissing());
    }
}
