import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SendTest
{
    @PerigeeSimulation(topics = "orders")
    void shouldSend(final SimulatedCluster cluster) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("shop");
        producer.setNamesrvAddr(cluster.nameServer());
        producer.start();
        assertEquals(SendStatus.SEND_OK, producer.send(new Message("orders", new byte[1])).getSendStatus());
        producer.shutdown();
    }
}
