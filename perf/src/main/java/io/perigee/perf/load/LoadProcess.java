package io.perigee.perf.load;

import io.perigee.perf.machine.CopyMeasurement;
import io.perigee.perf.machine.ForceMeasurement;
import io.perigee.perf.machine.HandoffMeasurement;
import io.perigee.perf.machine.PageCacheMeasurement;
import io.perigee.perf.process.ParentWatch;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.UseCase;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Main class of the JVM that generates the load. It reads the settings file of one run, and writes {@code result.json}
 * and the interval log to the result directory.
 */
public final class LoadProcess
{
    public static final String RESULT_FILE = "result.json";

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(8);
    private static final ObjectMapper MAPPER = JsonMapper.builder().build();

    private LoadProcess()
    {
    }

    /**
     * Do one run.
     *
     * @param args settings file.
     * @throws IOException if the result cannot be written.
     */
    public static void main(final String[] args) throws IOException
    {
        ParentWatch.start();
        final LoadSettings settings = LoadSettings.read(Path.of(args[0]));
        final LoadControl control = new LoadControl();
        final AtomicBoolean isOver = new AtomicBoolean(settings.get(LoadKey.USE_CASE).isMeasuredAlone());
        // After a signal the targets still delete their topics.
        Runtime.getRuntime().addShutdownHook(new Thread(() ->
        {
            control.failed(new RunException("its command was ended"));
            Deadline.after(CLOSE_TIMEOUT).await(isOver::get);
        }));
        LoadResult result;
        try
        {
            result = run(settings, control);
        }
        catch (final RuntimeException exception)
        {
            control.failed(exception);
            result = new LoadResult(settings).judge(control.failureText());
        }
        try
        {
            Files.writeString(
                settings.get(LoadKey.RESULT_DIRECTORY).resolve(RESULT_FILE), MAPPER.writeValueAsString(result.json()));
        }
        finally
        {
            isOver.set(true);
        }
        System.exit(0);
    }

    private static LoadResult run(final LoadSettings settings, final LoadControl control)
    {
        return switch (settings.get(LoadKey.USE_CASE))
        {
            case LIST_CHANGES -> new ListChanges(settings).run();
            case FILTER -> new FilterLoad(settings).run();
            case LAST_VALUES -> new LastValueLoad(settings).run();
            default -> runWorkload(settings, control);
        };
    }

    private static LoadResult runWorkload(final LoadSettings settings, final LoadControl control)
    {
        return switch (settings.get(LoadKey.WORKLOAD))
        {
            case FORCE -> new ForceMeasurement(settings).run();
            case PAGE_CACHE -> new PageCacheMeasurement(settings).run();
            case HANDOFF -> new HandoffMeasurement(settings).run();
            case COPY -> new CopyMeasurement(settings).run();
            case ECHO, ECHO_THROUGHPUT, E2E, ACK, THROUGHPUT, SOAK -> runLoad(settings, control);
        };
    }

    static LoadResult runLoad(final LoadSettings settings, final LoadControl control)
    {
        try (Hosts hosts = settings.hasSeveralHosts() ? new Hosts(settings, control) : null)
        {
            try (LoadTarget target =
                newTarget(null == hosts ? settings : settings.with(LoadKey.TOPIC, hosts.join()), control))
            {
                return new LoadRun(settings, target, control, hosts).run();
            }
            catch (final RuntimeException exception)
            {
                // The other hosts get the reason.
                control.failed(exception);
                throw exception;
            }
        }
    }

    private static LoadTarget newTarget(final LoadSettings settings, final LoadControl control)
    {
        if (settings.get(LoadKey.WORKLOAD).isEcho())
        {
            return new RawEchoTarget(settings, control);
        }
        if (settings.isRocketMq())
        {
            return new RocketMqTarget(settings);
        }
        return switch (Objects.requireNonNullElse(settings.get(LoadKey.PEER), Peer.PLAIN))
        {
            case ARCHIVE -> new ArchiveTarget(settings);
            case CLUSTER -> new ClusterTarget(settings);
            case KAFKA -> UseCase.STEPS == settings.get(LoadKey.USE_CASE) ?
                new KafkaStepTarget(settings) : new KafkaTarget(settings);
            case NATS -> new NatsTarget(settings);
            default -> settings.has(LoadKey.CLASSIC) ? new ClassicTarget(settings) : targetOfUseCase(settings);
        };
    }

    private static LoadTarget targetOfUseCase(final LoadSettings settings)
    {
        return switch (settings.get(LoadKey.USE_CASE))
        {
            case PUB_SUB -> new PerigeeTarget(settings);
            case STEPS -> new StepTarget(settings);
            case LOG_ORDER -> new LogOrderTarget(settings);
            case REQUESTS -> new RequestTarget(settings);
            case SERVICE -> new ServiceTarget(settings);
            default -> new WatchTarget(settings);
        };
    }
}
