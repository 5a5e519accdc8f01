package io.perigee.faultlab.pods;

import io.perigee.perf.process.Namespaces;
import io.perigee.process.ChildProcess;
import io.perigee.process.Shell;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Does with the manifests what Kubernetes would: each start of a pod gets a new address, its name, its environment and
 * its own {@code /dev/shm}. Other volumes are directories, whose paths replace the mount paths.
 */
final class Pods implements AutoCloseable
{
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_STARTS = 12;
    private static final String ENTER =
        "mount -t tmpfs -o \"size=$1\" none /dev/shm && mount --bind \"$2\" /etc/hosts && shift 2 && exec env \"$@\"";

    private final Map<String, Object> manifests = new HashMap<>();
    private final Map<String, Pod> pods = new HashMap<>();
    private final Map<String, String> addressByName = new TreeMap<>(Map.of("localhost", "127.0.0.1"));
    private final Map<String, List<Path>> secrets;
    private final Path home;
    private final Namespaces network;
    private int lastHostId;

    private record Pod(ChildProcess process, int hostId, List<String> environment, UnaryOperator<String> paths)
    {
    }

    /** @param home of an {@link Installation}. */
    Pods(final Path home, final Map<String, List<Path>> secrets) throws IOException
    {
        this.home = home;
        this.secrets = secrets;
        new Yaml().loadAll(Files.readString(Installation.CHECKOUT.resolve("dist/src/container/kubernetes.yaml")))
            .forEach((object) -> manifests.put(at(object, "kind") + " " + at(object, "metadata.name"), object));
        network = new Namespaces(home, MAX_STARTS);
    }

    /** @param name of a deployment, or of a stateful set with the number of its pod. */
    void start(final String name) throws IOException
    {
        final Object workload = workload(name);
        final Object container = container(name);
        final int hostId = ++lastHostId;
        final Map<String, String> variables = new TreeMap<>(Map.of("HOSTNAME", name));
        list(container, "env").forEach((variable) -> variables.put((String)at(variable, "name"),
            "status.podIP".equals(at(variable, "valueFrom.fieldRef.fieldPath")) ?
            network.host(hostId) : (String)at(variable, "value")));

        final List<String> mounts = list(container, "volumeMounts").stream()
            .map((mount) -> (String)at(mount, "mountPath")).filter((path) -> !path.matches("/tmp|/dev/shm")).toList();
        final UnaryOperator<String> paths =
            (text) -> mounts.stream().reduce(text, (done, path) -> done.replace(path, home.resolve(name) + path));
        String memory = "64m";
        for (final Object mount : list(container, "volumeMounts"))
        {
            final Object volume = list(workload, "spec.template.spec.volumes").stream()
                .filter((other) -> at(mount, "name").equals(at(other, "name"))).findAny().orElse(Map.of());
            fill(Files.createDirectories(Path.of(home.resolve(name) + (String)at(mount, "mountPath"))), volume, paths);
            memory = "/dev/shm".equals(at(mount, "mountPath")) ?
                at(volume, "emptyDir.sizeLimit").toString().replace("i", "") : memory;
        }

        final List<Object> entry = null == at(container, "command") ? List.of("perigee") : list(container, "command");
        addressByName.put(name + "." + at(workload, "spec.serviceName"), network.host(hostId));
        launch(name, hostId, memory, variables, paths, Stream.concat(entry.stream(), list(container, "args").stream())
            .map((word) -> variables.keySet().stream()
                .reduce(word.toString(), (done, key) -> done.replace("$(" + key + ")", variables.get(key))))
            .toList());
    }

    /** Start a pod without a manifest, with the default size of {@code /dev/shm}. */
    ChildProcess run(final String name, final List<String> command) throws IOException
    {
        return launch(name, ++lastHostId, "64m", Map.of(), UnaryOperator.identity(), command);
    }

    /** Wait until its probe succeeds, or without one until it says so. */
    void awaitReady(final String name)
    {
        final Pod pod = pods.get(name);
        final Object probe = at(container(name), "readinessProbe.httpGet");
        if (null == probe)
        {
            pod.process.awaitLine("ready", TIMEOUT);
            return;
        }

        final List<String> get = new ArrayList<>(network.prefix(Namespaces.ROUTER));
        get.addAll(List.of("bash", "-c",
            "exec 3<> /dev/tcp/$0/$1 && " +
            "printf 'GET %s HTTP/1.1\\r\\nHost: %s\\r\\n\\r\\n' $2 $0:$1 >&3 && head -n 1 <&3",
            network.host(pod.hostId), at(probe, "port").toString(), at(probe, "path").toString()));
        pod.process.await(() ->
        {
            pod.process.checkAlive();
            return Shell.execute(get, TIMEOUT).output().startsWith("HTTP/1.1 200");
        }, TIMEOUT);
    }

    /** Run a line of the shell in a pod, which must succeed. */
    void exec(final String name, final String line)
    {
        final Pod pod = pods.get(name);
        final Shell.Result result = Shell.execute(Stream.of(
            List.of(Shell.path("nsenter"), "--target", Long.toString(pod.process.pid()), "--net", "--mount", "env"),
            pod.environment, List.of("bash", "-c", pod.paths.apply(line))).flatMap(List::stream).toList(), TIMEOUT);
        assertEquals(0, result.exitCode(), result.output());
    }

    void delete(final String name)
    {
        final ChildProcess process = pods.remove(name).process;
        process.terminate();
        process.awaitExit(TIMEOUT);
    }

    @Override
    public void close()
    {
        pods.values().forEach((pod) -> pod.process.kill());
        network.close();
    }

    private ChildProcess launch(
        final String name,
        final int hostId,
        final String memory,
        final Map<String, String> variables,
        final UnaryOperator<String> paths,
        final List<String> command) throws IOException
    {
        // In place, because the other pods have mounted this file.
        final Path hosts = Files.writeString(home.resolve("hosts"), addressByName.entrySet().stream()
            .map((entry) -> entry.getValue() + " " + entry.getKey() + "\n").collect(Collectors.joining()));
        final List<String> environment = new ArrayList<>(List.of(
            "PATH=" + home.resolve("bin") + ":" + System.getenv("PATH"), "JAVA_HOME=" + System.getProperty("java.home"),
            "PERIGEE_JVM_OPTS=-XX:TieredStopAtLevel=1 -Dperigee.broker.warm.up=0"));
        variables.forEach((key, value) -> environment.add(key + "=" + value));
        final ChildProcess process = new ChildProcess(name, Stream.of(network.prefix(hostId),
            List.of(Shell.path("unshare"), "--mount", "sh", "-c", ENTER, "sh", memory, hosts.toString()),
            environment, command.stream().map(paths).toList()).flatMap(List::stream).toList(),
            home.resolve(name + "." + hostId + ".log"));
        pods.put(name, new Pod(process, hostId, environment, paths));
        return process;
    }

    private void fill(final Path directory, final Object volume, final UnaryOperator<String> paths) throws IOException
    {
        if (at(manifests.get("ConfigMap " + at(volume, "configMap.name")), "data") instanceof Map<?, ?> files)
        {
            for (final Map.Entry<?, ?> file : files.entrySet())
            {
                Files.writeString(directory.resolve((String)file.getKey()), paths.apply((String)file.getValue()));
            }
        }
        if (at(volume, "secret.secretName") instanceof String name)
        {
            assertEquals(0440, at(volume, "secret.defaultMode"));
            for (final Path file : secrets.get(name))
            {
                Files.setPosixFilePermissions(
                    Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING),
                    PosixFilePermissions.fromString("r--r-----"));
            }
        }
    }

    private Object workload(final String name)
    {
        return manifests.getOrDefault(
            "Deployment " + name, manifests.get("StatefulSet " + name.replaceFirst("-\\d+$", "")));
    }

    private Object container(final String name)
    {
        return list(workload(name), "spec.template.spec.containers").get(0);
    }

    /** The value at a path with dots, or null. */
    private static Object at(final Object object, final String path)
    {
        Object value = object;
        for (final String key : path.split("\\."))
        {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return value;
    }

    private static List<Object> list(final Object object, final String path)
    {
        return at(object, path) instanceof List<?> items ? List.copyOf(items) : List.of();
    }
}
