package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.server.PerigeeServer;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** An orderly consumer cannot renew its lock while the broker is absent. */
@Tag("system")
@Timeout(120)
class AbsentLocksTest
{
    private static final String SECOND = "second";

    private final AtomicLong aheadNs = new AtomicLong();
    private final GatewayFixture fixture = new GatewayFixture(
        (server) -> {}, (gateway) -> gateway.client().nanoClock(() -> System.nanoTime() + aheadNs.get()));
    private final String topic = fixture.newTopic(1);

    @TempDir
    private Path directory;
    private PerigeeServer second;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(second, fixture);
    }

    @Test
    void shouldKeepALockThroughTheAbsenceOfItsBroker()
    {
        startSecond();
        try (RawClient raw = new RawClient(secondAddress()))
        {
            assertEquals(1, lock(raw, "holder").json().objects("lockOKMQSet").size());
            second.close();
            Await.until(() -> fixture.gateway().status().isAway().getOrDefault(SECOND, false));
            aheadNs.addAndGet(TimeUnit.SECONDS.toNanos(61));
            startSecond();
            Await.until(() -> ResultCode.SUCCESS == lock(raw, "rival").code());

            assertEquals(0, lock(raw, "rival").json().objects("lockOKMQSet").size());
            assertEquals(1, lock(raw, "holder").json().objects("lockOKMQSet").size());
        }
    }

    private void startSecond()
    {
        second = PerigeeServer.launch(fixture.secondBroker(directory).topic(topic, 1));
        fixture.awaitSecondBroker(second);
    }

    private String secondAddress()
    {
        try (RawClient raw = fixture.rawNameServer())
        {
            return raw.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)).json()
                .object("brokerAddrTable").object(SECOND).object("brokerAddrs").text("0");
        }
    }

    private Command lock(final RawClient client, final String clientId)
    {
        return client.call(Command.request(RequestCode.LOCK_BATCH_MQ).json(Map.of("consumerGroup", "orderly",
            "clientId", clientId, "mqSet", List.of(Map.of("topic", topic, "queueId", 0)))));
    }
}
