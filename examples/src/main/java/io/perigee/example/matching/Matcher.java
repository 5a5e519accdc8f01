package io.perigee.example.matching;

import io.perigee.client.ClientContext;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.example.ExampleSettings;
import io.perigee.journal.record.RecordView;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;

/** Turns the messages of the topic NAME-orders into those of NAME-fills. Start it twice. */
public final class Matcher implements Service
{
    /** An input that makes each instance print its book. */
    static final String PRINT = "print";

    private final OrderBook book = new OrderBook();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final String fills;

    private Matcher(final String fills)
    {
        this.fills = fills;
    }

    /**
     * Run one instance, and print its role, until the process is ended.
     *
     * @param args the name of the service, by default "matcher". Its two topics must exist.
     */
    public static void main(final String[] args)
    {
        final String name = args.length > 0 ? args[0] : "matcher";
        final IdleStrategy idle = new BackoffIdleStrategy();
        final ClientContext context = new ClientContext().nameServers(ExampleSettings.nameServers());
        try (PerigeeClient client = PerigeeClient.connect(context);
            ServiceInstance instance =
                client.addService(name, new Subscription().topic(name + "-orders"), new Matcher(name + "-fills")))
        {
            instance.awaitReady(Duration.ofMinutes(1));
            ServiceInstance.Role printed = null;
            while (!Thread.currentThread().isInterrupted())
            {
                if (printed != instance.role())
                {
                    printed = instance.role();
                    System.out.println("is " + printed);
                }
                idle.idle(instance.poll());
            }
        }
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        final String text = message.buffer().getStringWithoutLengthAscii(message.bodyOffset(), message.bodyLength());
        if (PRINT.equals(text))
        {
            System.out.println("has " + book);
        }
        else
        {
            book.submit(text, (fill) -> out.send(fills, 0, buffer, 0, buffer.putStringWithoutLengthAscii(0, fill)));
        }
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        book.save(new DataOutputStream(state));
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        book.load(new DataInputStream(state));
    }
}
