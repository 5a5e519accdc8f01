package io.perigee.broker.service;

import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;

/**
 * The newest whole snapshot of a service.
 *
 * @param names       of the service's topics.
 * @param progress    topic of the service.
 * @param chunks      queue of its snapshots.
 * @param ticksId     of the topic of its ticks; 0 without one.
 * @param manifestEnd of the queue of the manifests, when this one was chosen.
 * @param manifest    of the snapshot.
 * @param flag        of the manifest's message.
 * @param hasInputs   whether the log holds all inputs and progress messages that follow the snapshot.
 * @param mustSkip    whether an operator has asked to give up the inputs that cannot be read.
 * @param position    from which retention must keep the log.
 */
record KeptSnapshot(
    ServiceNames names,
    Topic progress,
    TopicQueue chunks,
    int ticksId,
    long manifestEnd,
    Manifest manifest,
    int flag,
    boolean hasInputs,
    boolean mustSkip,
    long position)
{
    TopicQueue steps()
    {
        return progress.queue(ServiceNames.PROGRESS_QUEUE);
    }

    TopicQueue manifests()
    {
        return progress.queue(ServiceNames.MANIFEST_QUEUE);
    }
}
