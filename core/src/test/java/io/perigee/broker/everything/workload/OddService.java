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
import java.util.function.Predicate;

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
        onCall(Method.ON_MESSAGE, serving.checker.sends.identifyInput(message), message, out);
        digest.onMessage(message, out);
    }

    @Override
    public void onTime(final long timeMs, final Outputs out)
    {
        onCall(Method.ON_TIME, timeMs, null, out);
        digest.onTime(timeMs, out);
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        onCall(Method.SAVE, method, null, null);
        digest.save(state);
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        onCall(Method.LOAD, method, null, null);
        digest.load(state);
    }

    /** @param input that a report must name; with null it must name the service. */
    private void onCall(final Method called, final Object call, final RecordView input, final Outputs out)
    {
        final Program program = serving.program;
        if (method == called && program.affects(call))
        {
            if (program.trait().hasBadCall())
            {
                final Predicate<String> named = null == input ? Obstacle.naming(program.name) :
                    Obstacle.namingInput(serving.history.inputs, input.queueId(), input.queueOffset())
                        .or(Obstacle.naming(input.position()));
                program.onObstacle(method + " of " + call, named, (place) -> true);
            }
            program.delayOrThrow(life);
            program.addWrongOutputs(serving.history.outputs,
                (topic, queueId, body) -> out.send(topic, queueId, new UnsafeBuffer(body), 0, body.length));
        }
    }
}
