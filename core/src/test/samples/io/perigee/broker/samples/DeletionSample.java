package io.perigee.broker.samples;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;

/** Deletes a group, and enough topics to raise the log to record version 6. Argument: the NameServer. */
public final class DeletionSample
{
    private static final int TOPIC_COUNT = 1030;

    private DeletionSample()
    {
    }

    public static void main(final String[] args)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(args[0]));
            Admin admin = client.admin())
        {
            admin.deleteGroup("archive");
            for (int i = 0; i < TOPIC_COUNT; i++)
            {
                admin.deleteTopic("idle");
                admin.createTopic("idle", 1);
            }
        }
    }
}
