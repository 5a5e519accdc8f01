package io.perigee.server.command.console;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.server.PerigeeServerContext;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A browser and a cluster that the tests of a class share. Each test starts on a wide screen, logged in. */
@Tag("system")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BrowserFixture
{
    Path directory;
    Browser browser;
    ConsoleFixture fixture;

    @BeforeAll
    final void launch(@TempDir final Path temporary) throws Exception
    {
        directory = temporary;
        browser = new Browser(directory);
        fixture = new ConsoleFixture(directory, broker());
    }

    @BeforeEach
    final void logIn()
    {
        browser.emulate(1280, 800, "light");
        if (!fixture.link().getAuthority().equals(browser.run("return location.host").asString()))
        {
            open(fixture.console.link());
        }
    }

    @AfterEach
    final void checkScripts()
    {
        assertEquals(List.of(), browser.errors().stream().filter((error) -> error.contains("Uncaught")).toList());
    }

    @AfterAll
    final void close()
    {
        CloseHelper.closeAll(browser, fixture);
    }

    /** With the topics of each broker. */
    abstract PerigeeServerContext topics(PerigeeServerContext context);

    final PerigeeServerContext broker()
    {
        return topics(new PerigeeServerContext().set(PerigeeServerContext.BROKER_PORT, 0)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF)
            .set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024).set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC));
    }

    final void addSecondBroker()
    {
        fixture.addBroker("b1", directory.resolve("b1"), broker());
        fixture.awaitHealthy(2);
    }

    final void open(final String link)
    {
        browser.open("about:blank");
        browser.open(link);
        browser.awaitText("#status", "Log out");
        browser.awaitText("main[aria-busy=false]");
    }

    /** Its tag, key and body differ, so that none can stand in for another. */
    static Message message(final String topic, final String tag, final int number)
    {
        return new Message(topic, tag, "key-" + number, ("body-" + number).getBytes(UTF_8));
    }

    /** Spreads numbered messages over two queues of b0 and b1, in turn. */
    final SendResult spread(final int number, final Message message) throws Exception
    {
        return fixture.send("b" + number % 2, number / 2 % 2, message);
    }

    /** Acknowledged messages can be read only after their dispatch. */
    final void awaitStored(final String topic, final int count)
    {
        await(() -> fixture.get("messages?count=1&topic=" + topic).at("/result/stored").asInt(), (it) -> count == it);
    }
}
