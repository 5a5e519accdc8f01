package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.world.Application;
import io.perigee.client.Outputs;
import io.perigee.client.Service;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** The service of a {@link ServiceHistory}, with the trait of a program in one of its methods. */
record OddService(Serving serving, Application life, Method method, Service digest) implements Service
{
    enum Method
    {
        ON_MESSAGE, ON_TIME, SAVE, LOAD
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        onCall(Method.ON_MESSAGE, serving.checker.sends.identifyInput(message), message.position(), out);
        digest.onMessage(message, out);
    }

    @Override
    public void onTime(final long timeMs, final Outputs out)
    {
        onCall(Method.ON_TIME, timeMs, serving.program.name, out);
        digest.onTime(timeMs, out);
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        onCall(Method.SAVE, method, serving.program.name, null);
        digest.save(state);
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        onCall(Method.LOAD, method, serving.program.name, null);
        digest.load(state);
    }

    /** @param word that a report of this call must have. */
    private void onCall(final Method called, final Object call, final Object word, final Outputs out)
    {
        final Program program = serving.program;
        if (method == called && program.affects(call))
        {
            if (program.trait().hasBadCall())
            {
                program.onObstacle(method + " of " + word, Obstacle.naming(word), (place) -> true);
            }
            program.delayOrThrow(life);
            program.addWrongOutputs(serving.history.outputs,
                (topic, queueId, body) -> out.send(topic, queueId, new UnsafeBuffer(body), 0, body.length));
        }
    }
}
