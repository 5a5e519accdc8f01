package io.perigee.broker;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValuesRequestEncoder;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LastValuesNoticeTest extends AccessFixture
{
    @Test
    void shouldNotifyABlockedWatcherOfEachTopic()
    {
        final AccessClient watcher = connect(TestIdentities.ADMIN);
        watcher.watchesLastValues = true;
        watcher.describeTopic("orders", 0);
        assertEquals(ErrorCode.OK, watcher.status());
        watcher.link().room(0);
        keep("orders", 4);
        keep("secret", 4);
        keep("orders", 0);

        watcher.link().room(16);
        watcher.statuses();
        assertEquals(List.of("2:1", "1:0"), watcher.answers.lines().filter((line) -> line.contains("requestSequence=0"))
            .map((line) -> line.replaceAll(".*topicId=(\\d).*keepsLastValues=(\\d).*", "$1:$2")).toList());
    }

    private void keep(final String topic, final int maxKeys)
    {
        expect(ErrorCode.OK, TestIdentities.ADMIN,
            (admin) -> admin.send(admin.begin(new LastValuesRequestEncoder()).maxKeys(maxKeys).topicName(topic)));
    }
}
