package io.perigee.server.command.console;

import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Resets with two brokers, and the same pages on narrow screens and by keyboard. */
class GroupsBrowserSystemTest extends BrowserFixture
{
    private static final String LONG_GROUP = "settlement_reconciliation_end_of_day_europe_production_consumers";
    private static final String LONG_TOPIC = "trades_of_all_venues_enriched_with_reference_data_production";

    @Override
    PerigeeServerContext topics(final PerigeeServerContext context)
    {
        return context.topic("orders", 2).topic("growing", 2).topic("tail", 1).topic(LONG_TOPIC, 2);
    }

    @BeforeAll
    void send() throws Exception
    {
        addSecondBroker();
        for (int i = 0; i < 40; i++)
        {
            spread(i, message("orders", "new", i));
            spread(i, message(LONG_TOPIC, "fill", i));
        }
        awaitStored("orders", 40);
        awaitStored(LONG_TOPIC, 40);
        createGroup(LONG_GROUP, LONG_TOPIC, 4);
    }

    @Test
    void shouldResetToThePreviewedOffsetsAfterTheTargetHasMoved() throws Exception
    {
        createGroup("risk", "growing", 0);
        for (int i = 0; i < 12; i++)
        {
            spread(i, message("growing", "new", i));
            if (5 == i)
            {
                awaitStored("growing", 6);
                browser.show("reset?group=risk&topic=growing&to=latest", "reread no message and skip up to 6 messages");
            }
        }
        awaitStored("growing", 12);

        browser.navigate(() -> browser.click("Reset now"));
        assertEquals(List.of("2", "1", "2", "1"),
            fixture.get("group?name=risk").at("/result/queues").findValuesAsString("committedOffset"));
    }

    @Test
    void shouldNeedANewPreviewAfterAnEditAndThenShowTheNewLag()
    {
        createGroup("audit", "orders", 10);
        await(() -> fixture.get("groups?name=audit").at("/rows/0/queues").asInt(0), (count) -> 4 == count);
        browser.show("reset?group=audit&topic=orders&to=1", "reread up to 36 messages", "gets only its matches");
        browser.type("to", "1");
        assertEquals(List.of(), browser.texts(".danger"));
        browser.navigate(() -> browser.press(Browser.ENTER));
        browser.awaitText("main", "Offset 11 is past the end");
        browser.show("reset?group=audit&topic=orders&to=0943", "may be an offset or a time");

        browser.show("reset?group=audit&topic=orders&to=yesterday+09:30", "reread up to 40 messages");
        browser.navigate(() -> browser.click("Reset now"));
        assertEquals("Lag40", browser.texts(".figure").get(0));
    }

    @Test
    void shouldCountForAGroupWithoutOffsetsInTheTopicOrAtABroker()
    {
        browser.show("reset?topic=orders&to=3&group=" + LONG_GROUP,
            "will start with up to 28 messages to read and skip up to 12 messages");

        fixture.createGroup("half", "orders", 10);
        browser.show("reset?topic=orders&to=0&group=half", "has never connected to b1", "reread up to 20 messages");
        browser.navigate(() -> browser.click("Reset now"));
        browser.awaitText("h1", "half");
    }

    @Test
    void shouldKeepAllColumnsInViewOnNarrowScreens() throws Exception
    {
        await(() -> fixture.get("groups?name=" + LONG_GROUP).get("found").asInt(), (count) -> 1 == count);
        for (final String view : List.of("", "groups", "group?name=" + LONG_GROUP, "topics", "topic?name=" + LONG_TOPIC,
            "reset?to=0&topic=" + LONG_TOPIC + "&group=" + LONG_GROUP, "messages?count=3&topic=" + LONG_TOPIC,
            "resend?group=" + LONG_GROUP, "clients", "brokers"))
        {
            browser.show(view);
            for (final int width : new int[]{320, 390, 1280})
            {
                browser.emulate(width, 800, "light");
                assertEquals("[]", browser.run("return [...document.querySelectorAll('html, nav, .scroll')]" +
                    ".filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.innerText)").toString(),
                    view + " at " + width);
            }
        }
    }

    @Test
    void shouldKeepTheFocusOfAKeyboard()
    {
        browser.show("messages?topic=orders&count=20");
        tabTo("Older");
        browser.navigate(() -> browser.press(Browser.ENTER));
        assertEquals("Newer", browser.focused());
        browser.navigate(() -> browser.type("tag", "new\n"));
        assertEquals("tag", browser.focused());

        browser.show("create");
        browser.type("name", "typed");
        tabTo("Create");
        browser.press(Browser.ENTER);
        browser.awaitText("main", "Created typed");
        assertEquals("Create", browser.focused());

        createGroup("keys", "orders", 0);
        browser.show("reset?group=keys&topic=orders");
        browser.type("to", "latest");
        tabTo("Preview");
        browser.navigate(() -> browser.press(Browser.ENTER));
        assertEquals("Preview", browser.focused());
        tabTo("Reset now");
        browser.navigate(() -> browser.press(Browser.ENTER));
        assertTrue(browser.focused().startsWith("Groups / keys"), browser.focused());
    }

    @Test
    void shouldKeepTheFocusOnAMessageOfTheLiveTail() throws Exception
    {
        fixture.send(0, message("tail", "first", 1));
        browser.show("messages?topic=tail&live=1", "body-1");
        tabTo("body-1");
        fixture.send(0, message("tail", "second", 2));
        browser.awaitText("main", "body-2");

        browser.press(Browser.ENTER);
        browser.awaitText("pre", "body-1");
        browser.awaitText(".live .note", "paused");
    }

    private void tabTo(final String end)
    {
        for (int i = 0; !browser.focused().endsWith(end); i++)
        {
            assertTrue(i < 50, end + " cannot be reached");
            browser.press(Browser.TAB);
        }
    }

    private void createGroup(final String group, final String topic, final long offset)
    {
        List.of("b0", "b1").forEach((broker) -> fixture.createGroup(broker, group, topic, offset));
    }
}
