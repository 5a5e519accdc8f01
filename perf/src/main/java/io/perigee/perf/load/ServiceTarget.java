package io.perigee.perf.load;

import io.perigee.client.Outputs;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.CloseHelper;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * Two instances of a service that has no state, and answers each message with a copy. The thread that reads the answers
 * also polls both instances.
 */
final class ServiceTarget extends PerigeeTarget
{
    private final String answersName = createTopic("-answers");

    ServiceTarget(final LoadSettings settings)
    {
        super(settings);
    }

    @Override
    boolean survivesElections()
    {
        return true;
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ServiceInstance first = newInstance();
        final ServiceInstance second = newInstance();
        final LoadSubscriber answers = subscribe(new Subscription().topic(answersName), handler);
        return new LoadSubscriber()
        {
            @Override
            public boolean isConnected()
            {
                return answers.isConnected();
            }

            @Override
            public int poll(final int limit)
            {
                return answers.poll(limit) + first.poll() + second.poll();
            }

            @Override
            public void close()
            {
                CloseHelper.closeAll(first, second, answers);
            }
        };
    }

    private ServiceInstance newInstance()
    {
        final ServiceInstance instance =
            client().addService(topic(), new Subscription().topic(topic()), new Echo(answersName));
        instance.awaitReady(CONNECT_TIMEOUT);
        return instance;
    }

    private record Echo(String topic) implements Service
    {
        @Override
        public void onMessage(final RecordView message, final Outputs out)
        {
            out.send(topic, QUEUE_ID, message.buffer(), message.bodyOffset(), message.bodyLength());
        }

        @Override
        public void save(final OutputStream state)
        {
        }

        @Override
        public void load(final InputStream state)
        {
        }
    }
}
