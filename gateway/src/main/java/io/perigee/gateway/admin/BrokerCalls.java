package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestUser;
import io.perigee.gateway.session.Futures;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Serves requests to the NameServer's port at the brokers, each under its own policy. */
public final class BrokerCalls
{
    private final Cluster cluster;
    private final AccessControl access;

    record Answer<T>(Broker broker, RequestUser caller, T value)
    {
    }

    public BrokerCalls(final Cluster cluster, final AccessControl access)
    {
        this.cluster = cluster;
        this.access = access;
    }

    /** The brokers that answer. If none does all stay, so that the client gets an error. */
    List<Broker> reachable()
    {
        final List<Broker> reachable = cluster.brokers().stream().filter(access::isReachable).toList();

        return reachable.isEmpty() ? List.copyOf(cluster.brokers()) : reachable;
    }

    /** For a result that would be wrong without one of them. */
    List<Broker> all()
    {
        return List.copyOf(cluster.brokers());
    }

    RequestUser caller(final Request request, final Broker broker)
    {
        if (broker.isAbsent())
        {
            throw broker.absence();
        }

        return access.authenticate(request.connection(), request.command(), broker);
    }

    /** Make a blocking call at one broker after the other. The first failure becomes the response. */
    <T> void each(
        final Request request,
        final List<Broker> brokers,
        final BiFunction<Broker, Admin, T> call,
        final Consumer<List<Answer<T>>> onAnswers)
    {
        // A signature covers the body, which the request drops after its dispatch.
        again(request, brokers.stream().map((broker) -> new Answer<>(broker, caller(request, broker), "")).toList(),
            call, onAnswers);
    }

    /**
     * Continue with a request only if a call succeeds at each of some other brokers. Clients make such a request at
     * each broker, and would otherwise end with a part of the work. The results are not for the client.
     * The calls run in parallel.
     */
    void afterOthers(
        final Request request, final List<Broker> brokers, final BiConsumer<Broker, Admin> call, final Runnable then)
    {
        for (final Broker broker : brokers)
        {
            if (broker.isAbsent() || broker.info().isAway())
            {
                throw broker.absence();
            }
        }

        final CompletableFuture<?>[] results = brokers.stream().filter((broker) -> broker != request.broker())
            .map((broker) -> start(request, broker, call)).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(results).whenComplete((ignored, failure) -> request.attempt(() ->
        {
            if (null != failure)
            {
                throw Futures.cause(failure);
            }
            then.run();
        }));
    }

    /** The same as {@link #each}, with the brokers and callers of earlier answers. */
    <T> void again(
        final Request request,
        final List<? extends Answer<?>> earlier,
        final BiFunction<Broker, Admin, T> call,
        final Consumer<List<Answer<T>>> onAnswers)
    {
        next(request, earlier, call, new ArrayList<>(), onAnswers);
    }

    /** Completes on the loop. */
    private static CompletableFuture<?> start(
        final Request request, final Broker broker, final BiConsumer<Broker, Admin> call)
    {
        final CompletableFuture<String> result = new CompletableFuture<>();
        broker.admin(request.caller().owner(), (admin) ->
        {
            call.accept(broker, admin);
            return "";
        }, (value, failure) ->
        {
            if (null == failure)
            {
                result.complete(value);
            }
            else
            {
                result.completeExceptionally(failure);
            }
        });

        return result;
    }

    private <T> void next(
        final Request request,
        final List<? extends Answer<?>> brokers,
        final BiFunction<Broker, Admin, T> call,
        final List<Answer<T>> answers,
        final Consumer<List<Answer<T>>> onAnswers)
    {
        if (answers.size() == brokers.size())
        {
            onAnswers.accept(answers);
            return;
        }

        final Broker broker = brokers.get(answers.size()).broker();
        final RequestUser caller = brokers.get(answers.size()).caller();
        broker.admin(caller.owner(), (admin) -> call.apply(broker, admin), (value, failure) -> request.attempt(() ->
        {
            if (null != failure)
            {
                throw failure;
            }
            answers.add(new Answer<>(broker, caller, value));
            next(request, brokers, call, answers, onAnswers);
        }));
    }
}
