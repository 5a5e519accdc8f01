package io.perigee.platform.address;

import io.perigee.platform.thread.SharedThread;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The name resolver of a process. A lookup can take many seconds, so it runs on a thread of its own, which ends with
 * it, and a name keeps its last good address. IP addresses and {@code localhost} need no lookup. Thread-safe.
 */
public final class HostNames
{
    /** Uses the name service of the JVM, without its cache. */
    public static final HostNames SYSTEM =
        new HostNames(HostNames::currentAddress, HostNames::startThread, SystemNanoClock.INSTANCE);
    /** Cause and fix for a name that stays unresolved. */
    public static final String NO_ANSWER = "DNS does not answer: repair it, or use an IP address";

    /** An answer is used for this long without a new lookup. */
    static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    /** A new lookup has this long before the last answer is used, so that a moved host costs no failed attempt. */
    static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The JVM reports a timeout as an unknown host; a failure after this time counts as a timeout. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** Leaves time for the second DNS server, which the system queries after 5 s. */
    static final long AWAIT_NS = TimeUnit.SECONDS.toNanos(6);
    static final int MAX_LOOKUPS = 64;

    private static final int MAX_NAMES = 4096;
    private static final long AWAIT_STEP_MS = 20;
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}._-]*");

    /** A name service, which may block. */
    public interface Lookup
    {
        InetAddress addressOf(String host) throws UnknownHostException;
    }

    /** The least recently used name first. */
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);
    private final Lookup lookup;
    private final Executor executor;
    private final NanoClock clock;
    private int lookupCount;

    public HostNames(final Lookup lookup, final Executor executor, final NanoClock clock)
    {
        this.lookup = lookup;
        this.executor = executor;
        this.clock = clock;
    }

    /** Whether a text has the form of a name or an IP address, without a scheme or a port. */
    public static boolean isHost(final String text)
    {
        return NAME.matcher(text).matches() || null != literal(text);
    }

    /** The address of a host that needs no lookup; null for any other text. */
    public static InetAddress literal(final String host)
    {
        try
        {
            if (host.indexOf(':') >= 0)
            {
                return InetAddress.getByName(host.startsWith("[") ? host : "[" + host + "]");
            }
            return host.isEmpty() || "localhost".equals(host) ? InetAddress.getLoopbackAddress() :
                IPV4.matcher(host).matches() ? InetAddress.getByName(host) : null;
        }
        catch (final UnknownHostException ignore)
        {
            return null;
        }
    }

    /**
     * The current address of a host. Never waits.
     *
     * @return null if the host is not known; an unresolved address while there is no answer: call again.
     */
    public InetSocketAddress resolve(final String host, final int port)
    {
        final InetAddress literal = literal(host);
        return null == literal ? resolveName(host, port) : new InetSocketAddress(literal, port);
    }

    /** The last good address of a host, or null; starts a lookup if one is due. Never waits. */
    public InetAddress lastAddress(final String host)
    {
        final InetAddress literal = literal(host);
        return null == literal ? refresh(host).address : literal;
    }

    /**
     * Wait for the address of a host, at most until its lookup is 6 s old. For starts and blocking calls only.
     *
     * @return null if the host is not known, DNS does not answer, or the thread is interrupted.
     */
    public synchronized InetAddress await(final String host)
    {
        try
        {
            InetSocketAddress address = resolve(host, 0);
            while (null != address && address.isUnresolved() && names.get(host).isYoungerThan(AWAIT_NS))
            {
                wait(AWAIT_STEP_MS);
                address = resolve(host, 0);
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        return lastAddress(host);
    }

    /** As {@link #await(String)}, with an unresolved address in place of null. */
    public InetSocketAddress await(final String host, final int port)
    {
        final InetAddress address = await(host);
        return null == address ? InetSocketAddress.createUnresolved(host, port) : new InetSocketAddress(address, port);
    }

    /** Why a host has no address, and the fix. */
    public String explain(final String host)
    {
        return null == resolve(host, 0) ? "the name is not known: correct it, or add it to DNS" : NO_ANSWER;
    }

    private synchronized InetSocketAddress resolveName(final String host, final int port)
    {
        final Name name = refresh(host);
        if (name.isYoungerThan(GRACE_NS) || null == name.address && !name.isUnknown)
        {
            return InetSocketAddress.createUnresolved(host, port);
        }
        return null == name.address ? null : new InetSocketAddress(name.address, port);
    }

    private synchronized Name refresh(final String host)
    {
        final Name name = names.computeIfAbsent(host, Name::new);
        if (names.size() > MAX_NAMES)
        {
            names.remove(names.keySet().iterator().next());
        }

        final long nowNs = clock.nanoTime();
        if (name.hasNewAnswer)
        {
            // Otherwise a caller that polls rarely would only ever start lookups.
            name.hasNewAnswer = false;
            name.dueNs = nowNs + FRESH_NS;
        }
        else if (!name.isRunning && nowNs - name.dueNs >= 0 && lookupCount < MAX_LOOKUPS)
        {
            name.start(nowNs);
        }
        return name;
    }

    static InetAddress currentAddress(final String host) throws UnknownHostException
    {
        JvmAddressCache.evict(host);
        return InetAddress.getByName(host);
    }

    private static void startThread(final Runnable task)
    {
        final Thread thread = SharedThread.create("perigee-dns", task);
        thread.setDaemon(true);
        thread.start();
    }

    /** Guarded by the resolver. */
    private final class Name
    {
        private final String host;
        private volatile InetAddress address;
        private long dueNs = clock.nanoTime();
        private long startNs;
        private boolean isRunning;
        private boolean hasNewAnswer;
        private boolean hasFailed;
        private boolean isUnknown;

        Name(final String host)
        {
            this.host = host;
        }

        /** Whether a lookup runs, and has started within this time. */
        boolean isYoungerThan(final long ageNs)
        {
            return isRunning && clock.nanoTime() - startNs < ageNs;
        }

        void start(final long nowNs)
        {
            startNs = nowNs;
            isRunning = true;
            lookupCount++;
            try
            {
                executor.execute(this::lookUp);
            }
            catch (final OutOfMemoryError ignore)
            {
                end(null); // No thread can be started now.
            }
        }

        private void lookUp()
        {
            try
            {
                end(lookup.addressOf(host));
            }
            catch (final UnknownHostException | RuntimeException ex)
            {
                if (end(null) && null != address)
                {
                    System.getLogger("io.perigee.transport").log(System.Logger.Level.WARNING, "the host " + host +
                        " keeps its last address " + address.getHostAddress() + ", because " + explainFailure());
                }
            }
        }

        private String explainFailure()
        {
            return isUnknown ? "the name is no longer known: add it to DNS again" : NO_ANSWER;
        }

        /** Returns whether the lookup before this one has succeeded. */
        private boolean end(final InetAddress found)
        {
            synchronized (HostNames.this)
            {
                final boolean wasGood = !hasFailed;
                hasFailed = null == found;
                isUnknown = hasFailed && isYoungerThan(SILENCE_NS);
                address = hasFailed ? address : found;
                isRunning = false;
                hasNewAnswer = true;
                lookupCount--;
                HostNames.this.notifyAll();
                return wasGood;
            }
        }
    }
}
