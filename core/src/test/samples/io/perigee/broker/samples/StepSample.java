package io.perigee.broker.samples;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.Subscription;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Stores a step of each form, without inputs and with them: one message, a batch record, and several records. */
public final class StepSample
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int FORMS = 3;
    private static final UnsafeBuffer BODY = new UnsafeBuffer("step".repeat(4_075).getBytes(StandardCharsets.UTF_8));

    private StepSample()
    {
    }

    public static void main(final String[] args)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(args[0]));
            Admin admin = client.admin())
        {
            admin.createTopic("requests", 1);
            admin.createTopic("fills", 2);
            publish(client);
            process(client);
        }
    }

    private static void publish(final PerigeeClient client)
    {
        try (Publisher publisher = client.addIdempotentPublisher("requests", "", 0))
        {
            final PublishedTopic fills = publisher.addTopic("fills");
            for (int form = 0; form < FORMS; form++)
            {
                while (publisher.offer(fill(new Step(), form, publisher.topic(), fills)) < 0)
                {
                    publisher.poll();
                }
            }
            publisher.awaitAnswers(TIMEOUT);
        }
    }

    private static void process(final PerigeeClient client)
    {
        try (Processor processor =
            client.addProcessor(new Subscription().topic("requests").group("risk").fromEarliest()))
        {
            final PublishedTopic fills = processor.addTopic("fills");
            int count = 0;
            while (count < FORMS)
            {
                count += processor.poll((input, step) -> fill(step, input.queueOffset() % FORMS, fills, fills), 1);
            }
            processor.awaitStored(TIMEOUT);
        }
    }

    private static Step fill(final Step step, final long form, final PublishedTopic first, final PublishedTopic second)
    {
        step.send(first, 0, BODY, 0, 4);
        return 0 == form ? step : step.send(second, 1, BODY, 0, 1 == form ? 8 : BODY.capacity());
    }
}
