package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.process.Await;
import io.perigee.server.PerigeeServer;
import io.perigee.server.SecuredFixture;
import io.perigee.server.SecuredServers;
import io.perigee.server.Servers;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.metrics.HttpAnswer;
import io.perigee.transport.tcp.BadCredentials;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import javax.net.ssl.SSLContext;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import static io.perigee.protocol.access.Principal.Kind.USER;
import static io.perigee.server.SecuredServers.AUTHORITY;
import static io.perigee.server.SecuredServers.TIMEOUT;
import static io.perigee.server.SecuredServers.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(120)
class ConsoleLoginSystemTest extends SecuredFixture
{
    private static final String TOKEN = "0123456789abcdefghij";
    private static final String QUERY = "?group=risk&topic=orders&name=orders&to=latest";

    private final List<String> log = new CopyOnWriteArrayList<>();
    private ConsoleServer console;
    private SSLContext tls;

    /** It has no cluster, so a request that passes the login gets 503. */
    @Test
    void shouldRefuseEveryRouteWithoutAWholeSessionOrTheToken() throws Exception
    {
        listen(true);
        final HttpURLConnection login = request(ApiRoute.LOGIN, "Authorization", "Bearer " + TOKEN);
        final String key = ConsoleFixture.JSON.readTree(HttpAnswer.read(login).text()).get("session").asString();
        final String[] cookie = login.getHeaderField("Set-Cookie").split(";", 2);
        assertEquals(" Max-Age=43200; Path=/; Secure; HttpOnly; SameSite=Strict", cookie[1]);
        final String[] session = {"Cookie", "other=1; " + cookie[0], Logins.KEY_HEADER, key};
        assertEquals(503, answer(ApiRoute.RESET, session).status());
        assertEquals(401, answer(ApiRoute.LOGIN, session).status());

        assertAllRefused();
        assertAllRefused("Authorization", "Bearer " + TOKEN.substring(1));
        assertAllRefused("Cookie", cookie[0]);
        assertAllRefused(Logins.KEY_HEADER, key);
        assertEquals(200, answer(ApiRoute.LOGOUT, session).status());
        assertAllRefused(session);
        assertTrue(log.toString().contains("audit refusal"));
        assertTrue(Stream.of(TOKEN.substring(1), key, cookie[0]).noneMatch((log + console.describe())::contains));
    }

    @Test
    void shouldStayReadOnlyAndPresentARotatedCertificate() throws Exception
    {
        listen(false);
        assertEquals(400, HttpAnswer.get(URI.create(console.link()).getAuthority(), "/").status());
        assertEquals(403, withToken(ApiRoute.RESET).status());
        final TestAuthority next = new TestAuthority("prod");
        TestAuthority.write(servers.file(USER, "ops"), next.issue(USER, "ops"));
        Await.until(() -> log.toString().contains("new credentials"));
        tls = BadCredentials.none(next);
        assertEquals(403, withToken(ApiRoute.RESEND).status());
    }

    @Test
    @Tag("long")
    void shouldHaveOnlyTheRightsOfItsCredentials() throws Exception
    {
        final PerigeeServer broker = connect();
        Await.until(() -> withToken(ApiRoute.TOPICS).text().contains(TOPIC));
        for (final ApiRoute route : List.of(ApiRoute.MESSAGES, ApiRoute.RESET))
        {
            final HttpAnswer answer = withToken(route);
            assertTrue(403 == answer.status() && answer.text().contains("PG-7006"), route + " " + answer);
        }
        try (PerigeeClient local = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Admin admin = local.admin())
        {
            assertEquals(0, admin.committedOffset("risk", TOPIC, 0));
        }

        servers.apply(broker.nameServer(), SecuredServers.policy(servers.credentials(USER, "ops").identity().serial()));
        Await.until(() -> withToken(ApiRoute.STATUS).text().contains("revoked"));
    }

    @Test
    @Tag("long")
    void shouldLogInAndOutInABrowser() throws Exception
    {
        connect();
        try (Browser browser = new Browser(directory))
        {
            browser.open(console.link() + "#/topics");
            browser.type("token", "\u201cwrong\u201d\n");
            browser.awaitText("main", "The token is not correct");
            browser.type("token", " " + TOKEN + "\n");
            browser.awaitText("main", TOPIC);
            assertFalse(browser.run("return location + document.cookie + JSON.stringify([localStorage,sessionStorage])")
                .asString().matches(".*(" + TOKEN + "|__Host).*"));
            browser.show("messages?topic=" + TOPIC);
            browser.awaitText("body", "PG-7006");
            browser.click("Log out");
            browser.awaitText("main", "Log in");
        }
    }

    /** To a broker with one message, which the group risk has not consumed. */
    private PerigeeServer connect() throws Exception
    {
        final PerigeeServer broker = servers.own(Servers.launch(servers.broker("data", "")));
        try (PerigeeClient local = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Publisher publisher = local.addPublisher(TOPIC, 0);
            Subscriber member = local.addSubscriber(new Subscription().topic(TOPIC).group("risk")))
        {
            member.awaitConnected(TIMEOUT);
            assertTrue(member.commit(0, 0) && member.awaitCommits(TIMEOUT));
            publisher.awaitConnected(TIMEOUT);
            assertTrue(publisher.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0 && publisher.awaitAnswers(TIMEOUT));
        }
        servers.apply(broker.nameServer(), SecuredServers.policy());
        listen(true);
        console.connect(SecuredServers.overUdp(broker.nameServer(), servers.file(USER, "ops")));
        return broker;
    }

    private void listen(final boolean areWritesAllowed) throws Exception
    {
        final Path token = TestAuthority.write(directory.resolve("token"), TOKEN);
        console = servers.own(new ConsoleServer("127.0.0.1", 0, "--port",
            new AccessRules("127.0.0.1", List.of(), areWritesAllowed), new SbeSchemas(List.of()),
            LoginToken.open(token, false), new ConsoleSecurity(servers.file(USER, "ops"), log::add)));
        tls = BadCredentials.none(AUTHORITY);
    }

    private void assertAllRefused(final String... headers) throws IOException
    {
        for (final ApiRoute route : ApiRoute.values())
        {
            assertEquals(401, answer(route, headers).status(), route.name());
        }
    }

    private HttpAnswer withToken(final ApiRoute route) throws IOException
    {
        return answer(route, "Authorization", "Bearer " + TOKEN);
    }

    private HttpAnswer answer(final ApiRoute route, final String... headers) throws IOException
    {
        return HttpAnswer.read(request(route, headers));
    }

    private HttpURLConnection request(final ApiRoute route, final String... headers) throws IOException
    {
        final HttpURLConnection http =
            HttpAnswer.open(URI.create(console.link()).getAuthority(), route.path + QUERY, tls);
        http.setRequestMethod(route.method);
        http.setRequestProperty("Connection", "close");
        for (int i = 0; i < headers.length; i += 2)
        {
            http.setRequestProperty(headers[i], headers[i + 1]);
        }
        return http;
    }
}
