package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.gateway.access.Loopback;
import io.perigee.gateway.access.PlainSignatures;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.standby.GatewayMode;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.netty.TlsSystemConfig;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.gateway.remoting.ResultCode.NO_PERMISSION;
import static io.perigee.gateway.remoting.ResultCode.SUCCESS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A gateway that reaches a secured broker over TLS. */
@Tag("system")
@Timeout(120)
class AccessTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority("prod");
    private static final String SECRETS = "ann = ann-secret\nbob = bob-secret\nops = ops-secret\neve = eve-secret";
    private static final List<String> AUDIT = new CopyOnWriteArrayList<>();

    @TempDir
    static Path directory;
    private static GatewayFixture fixture;
    private static String brokerAddress;
    private static Path secrets;

    @BeforeAll
    static void start()
    {
        secrets = TestAuthority.write(directory.resolve("secrets"), SECRETS);
        fixture = secured("required", (gateway) -> gateway.set(GatewayContext.SECRETS, secrets.toString())
            .auditHandler((user, serial, source, action, detail, result, isChange) ->
                AUDIT.add(String.join(", ", user, action, detail, result.name())))
            .client().credentials(AUTHORITY.issue(directory, Principal.Kind.GATEWAY, "g0"))
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP)));
        brokerAddress = fixture.brokerAddress();
    }

    @AfterAll
    static void stop()
    {
        fixture.close();
    }

    @BeforeEach
    void allowAnn()
    {
        apply("ann*", Quotas.NONE);
    }

    @Test
    void shouldServeSignedClientsOverTls() throws Exception
    {
        final SendResult sent = sendOverTls(new DefaultMQProducer("any", hook("ann")));
        final DefaultLitePullConsumer consumer = fixture.configure(new DefaultLitePullConsumer("ann-tls", hook("ann")));
        consumer.setUseTLS(true);
        consumer.start();
        try
        {
            consumer.assign(List.of(sent.getMessageQueue()));
            Await.until(() -> consumer.poll(100).stream().anyMatch((one) -> sent.getMsgId().equals(one.getMsgId())));
        }
        finally
        {
            consumer.shutdown();
        }
    }

    @Test
    void shouldAdmitCertificateUntilItIsRevoked() throws Exception
    {
        final Path file = AUTHORITY.issue(directory, Principal.Kind.USER, "ann");
        final Identity ann = new CredentialsFile(file, SystemEpochClock.INSTANCE, AUDIT::add).current().identity();
        TlsSystemConfig.tlsTestModeEnable = false;
        TlsSystemConfig.tlsClientAuthServer = true;
        TlsSystemConfig.tlsClientTrustCertPath =
            TestAuthority.write(directory.resolve("authority.crt"), AUTHORITY.certificate()).toString();
        TlsSystemConfig.tlsClientCertPath = file.toString();
        TlsSystemConfig.tlsClientKeyPath = file.toString();
        try
        {
            sendOverTls(new DefaultMQProducer("any"));
            apply("ann*", Quotas.NONE, ann.serial());

            assertTrue(assertThrows(MQBrokerException.class, () -> sendOverTls(new DefaultMQProducer("any")))
                .getMessage().contains(ErrorCode.CREDENTIALS_REVOKED.label()));
        }
        finally
        {
            TlsSystemConfig.tlsTestModeEnable = true;
        }
    }

    /** A new request code is part of this test unless it is listed as open to every user. */
    @Test
    void shouldRefuseEveryRequestAboutTheNamesOfAnotherUser() throws Exception
    {
        final Set<Integer> open = Set.of(RequestCode.UNREGISTER_CLIENT, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG);
        final String id = call("ann", request(RequestCode.SEND_MESSAGE)).text("msgId");
        final long position = Long.parseLong(id.substring(id.length() - 16), 16);
        final List<String> served = new ArrayList<>();
        for (final Field field : RequestCode.class.getFields())
        {
            final Command request = request(field.getInt(null)).with("offset", position);
            final int unsigned = call(request).code();
            final Command signed = call("bob", request);
            if (ResultCode.REQUEST_CODE_NOT_SUPPORTED != unsigned &&
                (NO_PERMISSION != unsigned || NO_PERMISSION != signed.code() && !open.contains(request.code())))
            {
                served.add(field.getName() + ": " + signed.remark());
            }
        }

        assertEquals(List.of(), served);
        assertTrue(AUDIT.contains("user bob, read, ann, ACCESS_DENIED"));
    }

    @Test
    void shouldApplyPolicyToChangesAtTheNameServer()
    {
        final IntFunction<Command> value =
            (code) -> request(code).with("namespace", "ORDER_TOPIC_CONFIG").with("key", "ann").with("value", "b0:1");
        try (RawClient raw = fixture.rawNameServer())
        {
            assertEquals(NO_PERMISSION, raw.call(value.apply(RequestCode.PUT_KV_CONFIG)).code());
            assertEquals(NO_PERMISSION, raw.call(sign("bob", value.apply(RequestCode.PUT_KV_CONFIG))).code());
            assertEquals(SUCCESS, raw.call(sign("ops", value.apply(RequestCode.PUT_KV_CONFIG))).code());
            assertEquals(NO_PERMISSION, raw.call(sign("ann", value.apply(RequestCode.DELETE_KV_CONFIG))).code());
            assertNotEquals(SUCCESS, raw.call(sign("bob", value.apply(RequestCode.GET_KV_CONFIG))).code());

            final Command drain = request(RequestCode.WIPE_WRITE_PERM_OF_BROKER).with("brokerName", "b0");
            assertTrue(raw.call(sign("ops", drain)).remark().contains("ops is not an admin"));

            final Command end = request(RequestCode.END_TRANSACTION).with("bname", "b0").with("producerGroup", "ann");
            assertEquals(NO_PERMISSION, raw.call(end).code());
            assertEquals(NO_PERMISSION, raw.call(sign("bob", end)).code());
        }
    }

    @Test
    void shouldLeaveRoomForTheSettingsOfOtherUsers()
    {
        final BiFunction<String, String, Command> put = (user, key) -> sign(user, Command
            .request(RequestCode.PUT_KV_CONFIG).with("namespace", "bob-1").with("key", key).with("value", user));
        try (RawClient raw = fixture.rawNameServer())
        {
            assertEquals(SUCCESS, raw.call(put.apply("bob", "first")).code());
            final int keyCount = fixture.admin((admin) -> admin.describeLastValues(SystemTopics.GATEWAY)).keyCount();
            writeSettings(4095 - keyCount, 1);
            try
            {
                assertTrue(String.valueOf(raw.call(put.apply("bob", "second")).remark()).contains("bob has its share"));
                assertTrue(call("bob", Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                    .json(Map.of("groupName", "bob-9", "retryMaxTimes", 1))).remark().contains("bob has its share"));
                assertThrows(PerigeeException.class, () -> fixture.admin((admin) -> admin.describeGroup("bob-9")));
            }
            finally
            {
                writeSettings(100, 0);
            }
            assertEquals(SUCCESS, raw.call(put.apply("bob", "second")).code());
        }
    }

    @Test
    void shouldRefuseAlteredRequestAndUnknownUsers()
    {
        final int send = RequestCode.SEND_MESSAGE;

        assertEquals(SUCCESS, call("ann", request(send)).code());
        assertEquals(NO_PERMISSION, call(sign("ann", request(send)).body(new byte[1])).code());
        assertEquals(NO_PERMISSION, call(sign("bob", request(send)).with("AccessKey", "ann")).code());
        assertEquals(NO_PERMISSION, call("admin", request(send)).code());
        assertTrue(call("eve", request(send)).remark().contains("no user eve"));
    }

    @Test
    void shouldAuditChangesAndListOnlyVisibleTopics()
    {
        final Command create = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
            .with("topic", "other").with("readQueueNums", 1).with("writeQueueNums", 1).with("perm", 6);
        assertEquals(SUCCESS, call("ops", create).code());
        assertTrue(AUDIT.contains("user ops, topic-alter, topic other, OK"));
        assertEquals(NO_PERMISSION, call("ops", create.with("topic", SystemTopics.GATEWAY)).code());

        try (RawClient raw = fixture.rawNameServer())
        {
            final Command list = Command.request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER);
            assertEquals(NO_PERMISSION, raw.call(list).code());
            final String topics = new String(raw.call(sign("ann", list)).body(), UTF_8);
            assertTrue(topics.contains("\"ann\"") && !topics.contains("other"), topics);
        }
    }

    @Test
    void shouldGiveHeldPullNothingAfterItsRightHasEnded()
    {
        final long end = call("ann", request(RequestCode.GET_MAX_OFFSET)).longValue("offset");
        try (RawClient raw = new RawClient(brokerAddress))
        {
            raw.send(sign("ann", request(RequestCode.PULL_MESSAGE).with("queueOffset", end).with("sysFlag", 6)
                .with("subscription", "*").with("maxMsgNums", 1).with("suspendTimeoutMillis", 20_000)));
            assertEquals(SUCCESS, raw.call(sign("ann", request(RequestCode.GET_MAX_OFFSET))).code());

            apply("none", Quotas.NONE);
            assertEquals(SUCCESS, call("ops", request(RequestCode.SEND_MESSAGE)).code());

            assertEquals(NO_PERMISSION, raw.nextResponse().code());
        }
    }

    /** A member at the broker itself can do so too, by correcting the group's start. */
    @Test
    void shouldLetConsumerSeekBackOnlyInItsOwnGroup()
    {
        final IntFunction<Command> commit =
            (offset) -> request(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", offset);
        call("ann", request(RequestCode.SEND_MESSAGE));
        assertEquals(SUCCESS, call("ann", commit.apply(1)).code());

        assertEquals(NO_PERMISSION, call("ann", commit.apply(0).with("consumerGroup", "bob-1")).code());
        assertEquals(SUCCESS, call("ann", commit.apply(0)).code());
        assertEquals(0, (long)fixture.admin((admin) -> admin.committedOffset("ann", "ann", 0)));
    }

    @ParameterizedTest
    @ValueSource(ints = { 8, 12 })
    void shouldEndTransactionOnlyWithRightToWriteItsTopic(final int decision)
    {
        final Command half = request(RequestCode.SEND_MESSAGE).with("properties", "TRAN_MSG\1true\2PGROUP\1bob-1");
        final long id = call("ops", half).longValue("queueOffset");
        final Supplier<Command> end = () -> request(RequestCode.END_TRANSACTION).with("topic", "bob-1")
            .with("producerGroup", "bob-1").with("tranStateTableOffset", id).with("commitOrRollback", decision);

        assertTrue(call("bob", end.get()).remark().contains("lacks the right write for ann"));
        assertEquals(1, fixture.admin((admin) -> admin.listTransactions("bob-1", 2)).size());
        assertEquals(SUCCESS, call("ops", end.get()).code());
        Await.until(() -> fixture.admin((admin) -> admin.listTransactions("bob-1", 2)).isEmpty());
    }

    @Test
    void shouldGiveConsumerWithoutRightToReadNeitherQueuesNorFilter()
    {
        final Command members = request(RequestCode.GET_CONSUMER_LIST_BY_GROUP).with("consumerGroup", "bob-2");
        final long offset = call("ops", request(RequestCode.SEND_MESSAGE)).longValue("queueOffset");
        try (RawClient bob = new RawClient(brokerAddress); RawClient ops = new RawClient(brokerAddress))
        {
            assertEquals(NO_PERMISSION, bob.call(heartbeat("bob", "other", "ann", "%RETRY%bob-2")).code());
            assertEquals(SUCCESS, bob.call(heartbeat("bob", "other", "ann", "bob-2")).code());
            assertEquals(SUCCESS, ops.call(heartbeat("ops", "*", "ann")).code());
            assertEquals(NO_PERMISSION, bob.call(heartbeat("bob", "other", "ann", "bob-2")).code());

            assertEquals("{\"consumerIdList\":[\"ops\"]}", new String(call("ops", members).body(), UTF_8));
            assertEquals(SUCCESS, ops.call(sign("ops", request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", "bob-2").with("commitOffset", offset))).code());
            assertEquals(SUCCESS, ops.call(sign("ops", request(RequestCode.PULL_MESSAGE)
                .with("consumerGroup", "bob-2").with("queueOffset", offset).with("maxMsgNums", 1))).code());
        }
    }

    @Test
    void shouldTreatUntrustedLoopbackAsAnotherHost()
    {
        try (GatewayFixture other = secured("optional", (gateway) -> gateway
            .set(GatewayContext.SECRETS, secrets.toString()).set(GatewayContext.LOOPBACK, Loopback.UNTRUSTED));
            RawClient raw = other.rawBroker())
        {
            assertEquals(NO_PERMISSION, raw.call(request(RequestCode.DELETE_TOPIC_IN_BROKER)).code());
            assertEquals(SUCCESS, raw.call(request(RequestCode.SEND_MESSAGE)).code());
            assertTrue(raw.call(sign("ann", request(RequestCode.SEND_MESSAGE))).remark().contains("needs TLS"));
        }
    }

    @Test
    void shouldNotOpenABrokerWithoutCredentialsToOtherHosts()
    {
        try (GatewayFixture other = secured("off", (gateway) -> gateway.set(GatewayContext.LOOPBACK, Loopback.UNTRUSTED)
            .client().credentials(AUTHORITY.issue(directory, Principal.Kind.GATEWAY, "g1")));
            RawClient raw = other.rawBroker())
        {
            assertTrue(raw.call(request(RequestCode.SEND_MESSAGE)).remark().contains("PG-7008"));
        }
    }

    @Test
    void shouldNotPushAReplyToAnotherUserWithTheSameCorrelationId()
    {
        final Map<String, String> properties = Map.of("CORRELATION_ID", "7", "REPLY_TO_CLIENT", "@1", "TTL", "30000");
        try (RawClient ops = new RawClient(brokerAddress); RawClient ann = new RawClient(brokerAddress))
        {
            assertEquals(SUCCESS, ops.call(sign("ops", withProperties(RequestCode.SEND_MESSAGE, properties))).code());
            final Command sent = ann.call(sign("ann", withProperties(RequestCode.SEND_MESSAGE, properties)));
            final Command found = call("ops", request(RequestCode.VIEW_MESSAGE_BY_ID)
                .with("offset", Long.parseLong(sent.text("msgId").substring(16), 16)));
            final Map<String, String> stored = MessageDecoder.decode(ByteBuffer.wrap(found.body())).getProperties();

            assertEquals(SUCCESS, call("ops", withProperties(RequestCode.SEND_REPLY_MESSAGE, stored)).code());

            assertEquals("7",
                MessageDecoder.string2messageProperties(ann.nextRequest().text("properties")).get("CORRELATION_ID"));
        }
    }

    @Test
    void shouldFollowSecretsFile()
    {
        TestAuthority.write(secrets, SECRETS.replace("ann-secret", "new-secret"));
        Await.until(() -> NO_PERMISSION == call("ann", request(RequestCode.GET_TOPIC_CONFIG)).code());

        TestAuthority.write(secrets, SECRETS);
        Await.until(() -> SUCCESS == call("ann", request(RequestCode.GET_TOPIC_CONFIG)).code());
    }

    @Test
    void shouldRefuseSendsBeyondTheRate()
    {
        apply("ann*", new Quotas(Quotas.UNSET, Quotas.MIN_BYTES_PER_SECOND, Quotas.UNSET));

        assertEquals(SUCCESS, call("ann", request(RequestCode.SEND_MESSAGE).body(new byte[512 * 1024])).code());
        assertEquals(ResultCode.SYSTEM_BUSY, call("ann", request(RequestCode.SEND_MESSAGE)).code());
        assertEquals(SUCCESS, call("ops", request(RequestCode.SEND_MESSAGE)).code());
    }

    @Test
    void shouldAdmitTwoConnectionsForEachSession()
    {
        apply("ann*", new Quotas(1, Quotas.UNSET, Quotas.UNSET));
        final Command query = sign("ann", request(RequestCode.GET_MAX_OFFSET));
        try (RawClient first = new RawClient(brokerAddress); RawClient second = new RawClient(brokerAddress))
        {
            Await.until(() -> SUCCESS == first.call(query).code() && SUCCESS == second.call(query).code());

            assertEquals(ResultCode.SYSTEM_BUSY, call(query).code());
            assertEquals(SUCCESS, first.call(query).code());
            assertEquals(SUCCESS, call("ops", request(RequestCode.GET_MAX_OFFSET)).code());
        }
        Await.until(() -> SUCCESS == call(query).code());
    }

    @Test
    void shouldCountStoredDelaysAndRetriesUntilTheyAreDue()
    {
        apply("ann*", new Quotas(Quotas.UNSET, Quotas.UNSET, 1));
        final Function<String, Command> send = (delay) -> request(RequestCode.SEND_MESSAGE).with("properties", delay);
        assertEquals(ResultCode.SYSTEM_ERROR, call("ann", send.apply("DELAY\00118").with("queueId", 9)).code());
        assertEquals(SUCCESS, call("ann", send.apply("TIMER_DELAY_MS\0011")).code());
        Await.until(() -> SUCCESS == call("ann", send.apply("DELAY\00199")).code());

        assertEquals(ResultCode.SYSTEM_BUSY, call("ann", send.apply("DELAY\00118")).code());
        assertEquals(ResultCode.SYSTEM_BUSY,
            call("ann", request(RequestCode.CONSUMER_SEND_MSG_BACK).with("offset", 0)).code());
        assertEquals(SUCCESS, call("ann", send.apply("")).code());
        assertEquals(SUCCESS, call("ops", send.apply("DELAY\00118")).code());
    }

    @Test
    void shouldLimitTheWaitingBytesOfAUser()
    {
        final Function<String, Command> send = (properties) -> call("ops",
            request(RequestCode.SEND_MESSAGE).with("properties", properties).body(new byte[60_000]));
        final String half = "TRAN_MSG\001true\002PGROUP\001ann";
        final Command open = send.apply(half);
        assertEquals(SUCCESS, open.code());
        assertEquals(ResultCode.SYSTEM_BUSY, send.apply("DELAY\00118").code());
        assertEquals(SUCCESS, call("ops", request(RequestCode.END_TRANSACTION)
            .with("tranStateTableOffset", open.longValue("queueOffset")).with("commitOrRollback", 12)).code());

        assertEquals(SUCCESS, send.apply("DELAY\00118").code());
        assertTrue(send.apply(half).remark().contains("perigee.broker.max.user.waiting.length"));
        final long position = Long.parseLong(send.apply("").text("msgId").substring(16), 16);
        assertEquals(ResultCode.SYSTEM_BUSY,
            call("ops", request(RequestCode.CONSUMER_SEND_MSG_BACK).with("offset", position)).code());
    }

    @ParameterizedTest
    @CsvSource({ "required, false, 16, signature is not valid", "optional, true, 0, needs TLS" })
    void shouldFollowModeOfBrokerOverSharedMemory(
        final String mode, final boolean hasSecrets, final int unsignedResult, final String signedRemark)
    {
        final Consumer<GatewayContext> setup = (gateway) -> gateway
            .set(GatewayContext.SECRETS, hasSecrets ? secrets.toString() : "")
            .set(GatewayContext.PLAIN_SIGNATURES, PlainSignatures.NONE);
        try (GatewayFixture other = secured(mode, setup); RawClient raw = other.rawBroker())
        {
            assertEquals(unsignedResult, raw.call(request(RequestCode.GET_TOPIC_CONFIG)).code());
            assertTrue(raw.call(sign("ann", request(RequestCode.GET_TOPIC_CONFIG))).remark().contains(signedRemark));
        }
    }

    @ParameterizedTest
    @CsvSource({ "missing, only clients with credentials", "foreign, authority", "revoked, revoked",
        "user, kind gateway" })
    void shouldReportItsOwnBadCredentialsAndStoreNothing(final String fault, final String reason)
    {
        final Path file = ("foreign".equals(fault) ? new TestAuthority("prod") : AUTHORITY)
            .issue(directory, "user".equals(fault) ? Principal.Kind.USER : Principal.Kind.GATEWAY, "ops");
        if ("revoked".equals(fault))
        {
            apply("ann*", Quotas.NONE,
                new CredentialsFile(file, SystemEpochClock.INSTANCE, AUDIT::add).current().identity().serial());
        }
        final long end = call("ann", request(RequestCode.GET_MAX_OFFSET)).longValue("offset");
        final List<String> notices = new CopyOnWriteArrayList<>();

        try (Gateway gateway = launch("missing".equals(fault) ? null : file, notices::add);
            RawClient routes = new RawClient(gateway.address());
            RawClient raw = new RawClient(routes.call(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)).json()
                .object("brokerAddrTable").object("b0").object("brokerAddrs").text("0")))
        {
            assertNotEquals(SUCCESS, raw.call(sign("ann", request(RequestCode.SEND_MESSAGE))).code());
            Await.until(() -> notices.toString().contains(reason));
        }
        assertEquals(end, call("ann", request(RequestCode.GET_MAX_OFFSET)).longValue("offset"));
    }

    @Test
    void shouldNotStartWithExpiredCredentials()
    {
        final Path file = TestAuthority.write(directory.resolve("old.pem"),
            AUTHORITY.issue(Principal.Kind.GATEWAY, "g1", Instant.now().minusSeconds(3600)));

        assertEquals(ErrorCode.CREDENTIALS_EXPIRED,
            assertThrows(PerigeeException.class, () -> launch(file, AUDIT::add).close()).code());
    }

    private static Command heartbeat(final String user, final String tags, final String... topics)
    {
        return sign(user, Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", user, "consumerDataSet",
            List.of(Map.of("groupName", "bob-2", "subscriptionDataSet",
            Stream.of(topics).map((topic) -> Map.of("topic", topic, "subString", tags)).toList())))));
    }

    private static Gateway launch(final Path credentials, final Consumer<String> notices)
    {
        final ClientContext client = new ClientContext().nameServers(fixture.nameServer())
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
        return Gateway.launch(new GatewayContext().errorHandler(fixture.errors()::add).set(GatewayContext.PORT, 0)
            .set(GatewayContext.MODE, GatewayMode.INDEPENDENT).set(GatewayContext.SECRETS, secrets.toString())
            .client(null == credentials ? client : client.credentials(credentials)).noticeHandler(notices));
    }

    private static GatewayFixture secured(final String mode, final Consumer<GatewayContext> gatewaySetup)
    {
        final String file = AUTHORITY.issue(directory, Principal.Kind.BROKER, "b0").toString();

        return new GatewayFixture((server) -> server.topic("ann", 1).set(PerigeeServerContext.BROKER_PORT, 0)
            .set(BrokerContext.MAX_USER_WAITING_LENGTH, 100_000L)
            .set(BrokerContext.NAME, "b0").set(RegistrationContext.CLUSTER, "prod")
            .set(PerigeeServerContext.CREDENTIALS, file).set(PerigeeServerContext.SECURITY_MODE, mode), gatewaySetup);
    }

    /** The names of bob make the policy longer than a frame. */
    private static void writeSettings(final int count, final int lengthBytes)
    {
        try (Publisher publisher = fixture.client().addPublisher(SystemTopics.GATEWAY, 0))
        {
            for (int i = 0; i < count; i++)
            {
                final UnsafeBuffer key = new UnsafeBuffer(("order:" + i).getBytes(UTF_8));
                final OutgoingMessage message = new OutgoingMessage().topic(publisher.topic()).queueId(0)
                    .keys(key, 0, key.capacity()).body(key, 0, lengthBytes);
                Await.until(() -> publisher.poll() >= 0 && publisher.offer(message) >= 0);
            }
            publisher.awaitAnswers(Duration.ofSeconds(30));
        }
    }

    private static void apply(final String namesOfAnn, final Quotas quotasOfAnn, final String... revoked)
    {
        final List<String> ann = List.of(namesOfAnn);
        final List<String> bob = IntStream.range(0, 300).mapToObj((i) -> "bob-" + i).toList();
        final List<String> all = List.of("*");
        final Policy policy = new Policy(Map.of(
            "ann", new UserRules(ann, ann, ann, List.of(), false, quotasOfAnn),
            "bob", new UserRules(bob, bob, bob, bob, false, Quotas.NONE),
            "ops", new UserRules(all, all, all, all, true, Quotas.NONE)), Quotas.NONE, Set.of(revoked));

        fixture.admin((admin) -> admin.applyPolicy(policy));
        Await.until(() -> policy.equals(fixture.gateway().policy().decode()));
    }

    private static SendResult sendOverTls(final DefaultMQProducer producer) throws Exception
    {
        fixture.configure(producer).setUseTLS(true);
        producer.setMqClientApiTimeout(30_000);
        producer.start();
        try
        {
            return producer.send(new Message("ann", new byte[1]), new MessageQueue("ann", "b0", 0), 30_000);
        }
        finally
        {
            producer.shutdown();
        }
    }

    /** Every topic and group in it is named ann. */
    private static Command request(final int code)
    {
        final Command request = Command.request(code);
        Stream.of("topic", "group", "groupName", "consumerGroup", "producerGroup", "a", "b")
            .forEach((name) -> request.with(name, "ann"));
        Stream.of("queueId", "sysFlag", "flag", "bornTimestamp").forEach((name) -> request.with(name, 0));

        return request.json(Map.of("topic", "ann", "group", "ann", "groupName", "ann", "consumerGroup", "ann",
            "subscriptionData", Map.of("topic", "ann"), "acks", List.of(Map.of("c", "ann", "t", "ann")),
            "clientID", "one", "consumerDataSet", List.of(Map.of("groupName", "ann"))));
    }

    private static Command withProperties(final int code, final Map<String, String> properties)
    {
        return request(code).with("properties", MessageDecoder.messageProperties2String(properties));
    }

    private static Command call(final String user, final Command request)
    {
        return call(sign(user, request));
    }

    private static Command call(final Command request)
    {
        try (RawClient raw = new RawClient(brokerAddress))
        {
            return raw.call(request);
        }
    }

    private static Command sign(final String user, final Command request)
    {
        final RemotingCommand copy = RemotingCommand.createRequestCommand(request.code(), null);
        request.fields().forEach(copy::addExtField);
        copy.setBody(request.body());
        hook(user).doBeforeRequest("", copy);
        copy.getExtFields().forEach(request::with);

        return request;
    }

    private static AclClientRPCHook hook(final String user)
    {
        return new AclClientRPCHook(new SessionCredentials(user, user + "-secret"));
    }
}
