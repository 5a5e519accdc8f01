package io.perigee.classic;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendStatus;
import io.perigee.protocol.ClusterName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.protocol.access.Quotas;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.TestAuthority;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Clients of one process with different, bad and replaced credentials, over real TLS.
 */
@Tag("system")
@Timeout(90)
class CredentialsSystemTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority(ClusterName.DEFAULT);

    @TempDir
    private static Path directory;
    private static RealCluster cluster;

    private final Application app = new Application(cluster, "test");

    @BeforeAll
    static void startCluster()
    {
        cluster = new RealCluster(TestCluster.Topology.ONE_BROKER, ChannelPreference.UDP, directory, AUTHORITY);
    }

    @AfterAll
    static void stopCluster()
    {
        cluster.close();
    }

    @BeforeEach
    void startApplication() throws MQClientException
    {
        app.start();
    }

    @AfterEach
    void stopApplication()
    {
        app.close();
    }

    @Test
    void shouldNotLendAnIdentityToOtherClientsOfTheProcess() throws Exception
    {
        final Path file = AUTHORITY.issue(directory, Kind.USER, Users.OWNER);
        final DefaultMQProducer owner = producer(file);
        owner.send(app.newMessage());
        owner.createTopic("", "test-other", 1, null);

        TestAuthority.write(file, AUTHORITY.issue(Kind.USER, Users.READER));
        for (final Path other : List.of(file, cluster.credentials(Users.READER)))
        {
            final DefaultMQProducer reader = producer(other);
            app.expectRefusal(ErrorCode.ACCESS_DENIED, "'write'", () -> reader.send(app.newMessage()));
            app.expectRefusal(ErrorCode.ACCESS_DENIED, "'manage'", () -> reader.createTopic("", "test-other", 1, null));
        }
        expectRefusal(ErrorCode.CREDENTIALS_REQUIRED, null);
        assertEquals(SendStatus.SEND_OK, owner.send(app.newMessage()).getSendStatus());
    }

    @Test
    void shouldTakeCredentialsFromTheSetting() throws Exception
    {
        System.setProperty("perigee.client.credentials", cluster.credentials(Users.WRITER).toString());
        try
        {
            assertEquals(SendStatus.SEND_OK, producer(null).send(app.newMessage()).getSendStatus());
            final DefaultMQProducer reader = producer(cluster.credentials(Users.READER));
            app.expectRefusal(ErrorCode.ACCESS_DENIED, "'write'", () -> reader.send(app.newMessage()));
        }
        finally
        {
            System.clearProperty("perigee.client.credentials");
        }
    }

    @Test
    void shouldNameTheCauseOfBadCredentials() throws Exception
    {
        expectRefusal(ErrorCode.CREDENTIALS_INVALID, directory.resolve("missing.pem"));
        expectRefusal(ErrorCode.CREDENTIALS_FOREIGN, new TestAuthority("other").issue(directory, Kind.USER, "owner"));
        expectRefusal(ErrorCode.CREDENTIALS_EXPIRED, TestAuthority.write(
            directory.resolve("old.pem"), AUTHORITY.issue(Kind.USER, Users.OWNER, Instant.now().minusSeconds(60))));
    }

    @Test
    void shouldSayOnceThatAFileCannotBeUsed()
    {
        final Path file = directory.resolve("missing.pem");
        final String message = assertThrows(MQClientException.class, () -> producer(file)).getMessage();

        assertTrue(message.startsWith("the credentials file " + file), message);
    }

    @Test
    void shouldContinueWhenARevokedFileIsReplaced() throws Exception
    {
        final Path file = AUTHORITY.issue(directory, Kind.USER, Users.OWNER);
        final DefaultMQProducer producer = producer(file);
        producer.send(app.newMessage());
        producer.maxOffset(app.firstQueue());

        final Identity identity = new CredentialsFile(file, cluster::nowMs, (warning) -> {}).current().identity();
        cluster.applyPolicy(new Policy(Users.policy(null).users(), Quotas.NONE, Set.of(identity.serial())));
        app.expectRefusal(ErrorCode.CREDENTIALS_REVOKED, "", () -> app.sendUntilRefused(producer));
        expectRefusal(ErrorCode.CREDENTIALS_REVOKED, file);

        TestAuthority.write(file, AUTHORITY.issue(Kind.USER, Users.OWNER));
        cluster.await("a send succeeds", () -> null != producer.send(app.newMessage()));
        cluster.await("a shared link works", () -> producer.maxOffset(app.firstQueue()) >= 0);
    }

    private void expectRefusal(final ErrorCode code, final Path file) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.setCredentials(file);
        app.expectRefusal(code, "", consumer::start);
        app.expectRefusal(code, "", () -> producer(file).send(app.newMessage()));
    }

    private DefaultMQProducer producer(final Path file) throws MQClientException
    {
        final DefaultMQProducer producer = app.newProducer();
        producer.setCredentials(file);
        producer.start();
        return producer;
    }
}
