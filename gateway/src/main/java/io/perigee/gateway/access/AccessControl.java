package io.perigee.gateway.access;

import io.netty.channel.ChannelPipeline;
import io.perigee.client.ClientContext;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Access;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.RequestUser;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.tls.CredentialsFile;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;

/**
 * Finds the user of each request, by the certificate of its connection or else by its signature. The broker's security
 * mode decides whether one is needed, so a gateway never lends its own rights, not even those of shared memory.
 */
public final class AccessControl implements Access
{
    private static final long RELOAD_INTERVAL_MS = 500;
    private static final Login ANONYMOUS = new Login.Anonymous();

    final AuditHandler audit;

    private final Map<String, BrokerPolicy> policies = new ConcurrentSkipListMap<>();
    private final Signatures signatures = new Signatures();
    private final Loop loop;
    private final PlainSignatures plainSignatures;
    private final Loopback loopback;
    /** Each is null if the gateway has no such file. */
    private final CredentialsFile credentials;
    private final SecretsFile secrets;

    /**
     * Read the files, and follow them and the brokers' policies.
     *
     * @param secretsPath empty for none.
     */
    public AccessControl(
        final Loop loop, final Cluster cluster, final String secretsPath, final UnaryOperator<InputStream> textDecoder,
        final PlainSignatures plainSignatures, final Loopback loopback, final AuditHandler audit)
    {
        this.loop = loop;
        this.plainSignatures = plainSignatures;
        this.loopback = loopback;
        this.audit = audit;

        final ClientContext client = cluster.client().context();
        credentials = null == client.credentials() ? null :
            new CredentialsFile(client.credentials(), client.epochClock(), loop::notice);
        secrets = secretsPath.isEmpty() ? null : new SecretsFile(Path.of(secretsPath), textDecoder, loop::notice);

        final boolean hasUsers = null != credentials || null != secrets;
        cluster.onBroker(
            (broker) -> policies.put(broker.name(), new BrokerPolicy(loop, client, broker, hasUsers)));
        if (hasUsers)
        {
            loop.every(RELOAD_INTERVAL_MS, () -> loop.workers().execute(this::reload));
        }
    }

    /** Run an action after the first attempt to read a broker's policy. Earlier requests would be refused. */
    public void whenReady(final Broker broker, final Runnable action)
    {
        policies.get(broker.name()).firstAttempt.thenRun(() -> loop.execute(action));
    }

    /** The same for all brokers. */
    public void whenAllReady(final Runnable action)
    {
        CompletableFuture.allOf(policies.values().stream().map((policy) -> policy.firstAttempt)
            .toArray(CompletableFuture<?>[]::new)).thenRun(() -> loop.execute(action));
    }

    /** Whether a broker has answered the last query of its policy. A dead one stays registered for minutes. */
    public boolean isReachable(final Broker broker)
    {
        return policies.get(broker.name()).isReachable();
    }

    /** The policy of the first broker by name that has one. Any thread. */
    public EncodedPolicy policy()
    {
        return policies.values().stream().map(BrokerPolicy::encoded).filter((policy) -> EncodedPolicy.EMPTY != policy)
            .findFirst().orElse(EncodedPolicy.EMPTY);
    }

    @Override
    public void initChannel(final ChannelPipeline pipeline)
    {
        if (null != credentials)
        {
            pipeline.addLast(new TlsDetector(credentials.current(), loop.workers()));
        }
    }

    @Override
    public RequestUser authenticate(final RemotingConnection connection, final Command command, final Broker broker)
    {
        if (null == broker)
        {
            return new PolicyCaller(null, ANONYMOUS, connection, this);
        }

        final BrokerPolicy policy = policyOf(broker);
        final Login login = SecurityMode.OFF == policy.mode() ? ANONYMOUS : login(connection, command, broker, policy);
        final PolicyCaller caller = new PolicyCaller(policy, login, connection, this);
        final ErrorCode status = caller.status();
        if (ErrorCode.OK != status)
        {
            caller.onRefusal("connect", "", status);
            throw Refusals.of(status, (ErrorCode.ACCESS_DENIED == status ? "it has no " : "") + caller.name());
        }
        caller.chargeConnection();

        return caller;
    }

    boolean isLocal(final RemotingConnection connection)
    {
        return Loopback.TRUSTED == loopback && connection.remoteAddress().getAddress().isLoopbackAddress();
    }

    /** A gateway with credentials must not open a broker without them to other hosts, by way of shared memory. */
    boolean mayUseOpenBrokers(final RemotingConnection connection)
    {
        return null == credentials || isLocal(connection);
    }

    BrokerPolicy policyOf(final Broker broker)
    {
        final BrokerPolicy policy = policies.get(broker.name());
        if (null == policy.mode())
        {
            throw Refusals.of(ErrorCode.BROKER_UNREACHABLE, "the gateway cannot read the policy of " + broker.name());
        }

        return policy;
    }

    private Login login(
        final RemotingConnection connection, final Command command, final Broker broker, final BrokerPolicy policy)
    {
        final Identity identity = TlsDetector.identity(connection.channel());
        if (null != identity)
        {
            return new Login.Certified(identity, loop::epochMs);
        }

        final String user = command.text("AccessKey", "");
        final String secret = null == secrets ? null : secrets.secret(user);
        if (null == secret && SecurityMode.OPTIONAL == policy.mode())
        {
            // This includes the sample key with which mqadmin signs.
            return ANONYMOUS;
        }
        if (null == secret || !signatures.isValid(command, secret))
        {
            throw refuse(connection, user.isEmpty() ? "The request is not signed" : "The signature is not valid",
                "Give the client an access key and its secret key from the gateway's secrets file.");
        }
        if (!TlsDetector.isEncrypted(connection.channel()) && !plainSignatures.includes(isLocal(connection)))
        {
            throw refuse(connection, "A signature needs TLS",
                "Enable TLS in the client, or set perigee.gateway.plain.signatures.");
        }

        return new Login.Signed(new Principal(broker.info().cluster(), Principal.Kind.USER, user),
            () -> secret.equals(secrets.secret(user)));
    }

    private Refusal refuse(final RemotingConnection connection, final String reason, final String fix)
    {
        final ErrorCode code = ErrorCode.CREDENTIALS_REQUIRED;
        audit.onEvent("unknown", "", connection.source(), "connect", reason, code, false);

        return new Refusal(ResultCode.NO_PERMISSION, reason + " (" + code.label() + "). " + fix);
    }

    private void reload()
    {
        if (null != credentials)
        {
            credentials.refresh();
        }
        if (null != secrets)
        {
            secrets.refresh();
        }
    }
}
