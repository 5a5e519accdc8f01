package io.perigee.server.command.console;

import io.perigee.protocol.access.Principal;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.SecuredServers;
import io.perigee.server.Servers;
import io.perigee.server.command.sbe.SbeSchemas;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Further tabs, proxies, and consoles whose users have few rights. */
class AccessBrowserSystemTest extends BrowserFixture
{
    @Override
    PerigeeServerContext topics(final PerigeeServerContext context)
    {
        return context.topic("orders", 1);
    }

    @Test
    void shouldMakeChangesInASecondTab()
    {
        browser.openTab(fixture.link().resolve("/#/send?topic=orders").toString());
        browser.awaitText("#status", "may make changes");
        assertSends();
    }

    @Test
    void shouldServeSeveralConsolesBelowThePrefixesOfAProxy() throws Exception
    {
        try (ReverseProxy proxy = new ReverseProxy(); ConsoleServer readOnly = fixture.openConsole(false))
        {
            final String first = proxy.serve("ops.example", "/tools/perigee/", fixture.console);
            open(first);
            open(proxy.serve("ops.example", "/tools/other/", readOnly));
            browser.show("send?topic=orders", "The console is read-only");

            open(first.replaceFirst("#.*", "#/send?topic=orders"));
            assertSends();
            browser.click("Log out");
            browser.awaitText("main", "Log in");

            // A browser vouches for the origin at localhost and with HTTPS, so those need no --host.
            open(first.replace("ops.example", "127.0.0.1"));
            browser.open(first.replace("ops.example", "unnamed.example"));
            browser.type("token", first.split("=")[1] + "\n");
            browser.awaitText("main", "comes from another site", "--host NAME");
        }
    }

    @Test
    void shouldShowWhatTheRightsOfItsUserAllowAndNameTheMissingOnes() throws Exception
    {
        try (SecuredServers servers = new SecuredServers(Files.createDirectories(directory.resolve("secured"))))
        {
            final String nameServer = servers.own(Servers.launch(servers.broker("data", ""))).nameServer();
            servers.apply(nameServer, SecuredServers.policy());

            open(servers.own(console(servers, nameServer, "risk")).link());
            browser.awaitText("#faults", "monitor");
            browser.awaitText("#status", "no data");
            browser.show("send?topic=orders");
            assertSends();
            browser.awaitText("main:not(.stale)", "typed body");
            browser.show("create");
            browser.type("name", "fills\n");
            browser.awaitText("main", "PG-7006");

            open(servers.own(console(servers, nameServer, "ops")).link());
            browser.awaitText("#status", "healthy");
            browser.show("topic?name=orders", "Queue 0");
            browser.show("messages?topic=orders", "PG-7006");
            browser.show("delayed?topic=orders", "PG-7006");
            browser.show("send?topic=orders");
            browser.type("body", "refused\n");
            browser.awaitText("main", "PG-7006");
        }
    }

    private static ConsoleServer console(final SecuredServers servers, final String nameServer, final String user)
    {
        final Path credentials = servers.file(Principal.Kind.USER, user);
        final ConsoleServer console = new ConsoleServer("127.0.0.1", 0, "--port",
            new AccessRules("127.0.0.1", List.of(), true), new SbeSchemas(List.of()), LoginToken.inLinkOnly(),
            new ConsoleSecurity(credentials, (line) -> {}));
        console.connect(SecuredServers.overUdp(nameServer, credentials));
        return console;
    }

    private void assertSends()
    {
        browser.type("tag", "typed-tag");
        browser.type("key", "typed-key");
        browser.type("body", "typed body\n");
        browser.awaitText("main", "Stored at offset");
        browser.navigate(() -> browser.click("Show it"));
        browser.awaitText("main", "typed-key", "typed-tag", "typed body");
    }
}
