package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.server.PerigeeServerContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Searches, pages, bodies and test messages, with two brokers. */
class MessagesBrowserSystemTest extends BrowserFixture
{
    private static final int COUNT = 160;
    private static final String ORDERS = "messages?topic=orders&";

    private final List<SendResult> sent = new ArrayList<>();

    @Override
    PerigeeServerContext topics(final PerigeeServerContext context)
    {
        return context.topic("orders", 2).topic("bodies", 1).topic("later", 2);
    }

    @BeforeAll
    void send() throws Exception
    {
        addSecondBroker();
        for (int i = 0; i < COUNT; i++)
        {
            final Message message = message("orders", 0 == i % 5 ? "rare" : "usual", i);
            message.setKeys("all " + message.getKeys());
            message.putUserProperty("qty", Integer.toString(i));
            sent.add(spread(i, message));
        }
        awaitStored("orders", COUNT);
    }

    @Test
    void shouldApplyEachFilledFieldOrRefuseIt()
    {
        assertFound("key=key-6&broker=b0&queue=1&tag=usual", 6);
        assertFound("id=" + sent.get(7).getMsgId() + "&key=key-7&broker=b1", 7);
        for (final String other : List.of("broker=b1", "queue=0", "tag=rare"))
        {
            assertFound("key=key-6&" + other);
            assertFound("id=" + sent.get(6).getMsgId() + "&" + other);
        }
        assertFound("id=" + sent.get(7).getMsgId() + "&key=key-8");

        browser.show(ORDERS + "key=key-6&offset=1", "The fields 'key' and 'offset' do not go together");
        browser.show(ORDERS + "offset=1&time=-1h", "The fields 'offset' and 'time' do not go together");
        browser.show(ORDERS + "id=1&time=-1h", "The fields 'id' and 'time' do not go together");
    }

    @Test
    void shouldFindKeysAsTheyAreShownAndPasted()
    {
        browser.show(ORDERS);
        browser.navigate(() -> browser.type("key", " key-3 \n"));
        assertEquals(List.of("body-3"), bodies());
        assertFound("key=all+key-3", 3);
        assertFound("key=key-3+key-4");
        assertFound("id=" + sent.get(3).getMsgId() + "%09", 3);
    }

    @Test
    void shouldSayWhetherMoreMatchAndPageThroughAllQueues()
    {
        browser.show(ORDERS + "tag=rare", "25 matching messages; older ones match too");
        final List<String> first = bodies();
        assertPages("Older", "summary code", IntStream.range(0, COUNT).filter((i) -> 0 == i % 5));
        browser.awaitText("h2", "7 matching messages; no older one matches");
        browser.navigate(() -> browser.click("Newer"));
        assertEquals(first, bodies());

        browser.show(ORDERS + "sql=qty+%3E%3D+100&offset=earliest", "newer ones match too", "oldest first");
        assertPages("Newer", "summary code", IntStream.range(100, COUNT));
        browser.show(ORDERS + "count=70", "70 of 160 messages");
        assertPages("Older", "summary code", IntStream.range(0, COUNT));
        browser.show(ORDERS + "key=all&count=70", "There may be older messages");
        assertPages("Older", "summary code", IntStream.range(0, COUNT));
    }

    @Test
    void shouldNeitherRepeatMessagesNorLoseTheButtonsAtTheEndsOfAQueue()
    {
        browser.show(ORDERS + "broker=b0&queue=0&offset=2", "body-8");
        browser.navigate(() -> browser.click("Older"));
        assertEquals(List.of("body-0", "body-4"), bodies());

        browser.show(ORDERS + "broker=b0&queue=0&count=1&offset=40", "No message matches");
        browser.navigate(() -> browser.click("Older"));
        assertEquals(List.of("body-156"), bodies());
    }

    @Test
    void shouldReadPlacesAndTimesInTheZoneOfThePage()
    {
        final Instant stored = Instant.ofEpochMilli(fixture.get(ORDERS + "key=key-80")
            .at("/result/messages/0/storeTimestampMs").asLong());
        for (final String time : List.of(Long.toString(stored.toEpochMilli()), stored.toString().replace("Z", "")))
        {
            browser.show(ORDERS + "count=1&time=" + time, stored.toString().replace("Z", ""));
        }
        browser.show(ORDERS + "time=" + LocalDate.ofInstant(stored, ZoneOffset.UTC).minusDays(1), "body-0");
        browser.show(ORDERS + "time=yesterday+09:30", "body-0");

        Map.of("time=0943", "'0943' is not a time", "offset=0943", "may be an offset or a time",
            "offset=" + stored.toEpochMilli(), "may be an offset or the time", "offset=41", "past the end",
            "time=2026-03-29+02:30+Europe/Berlin", "does not exist", "time=2025-10-26+02:30+Europe/Berlin", "twice")
            .forEach((field, cause) -> browser.show(ORDERS + field, cause));
    }

    @Test
    void shouldPageThroughDelayedMessagesThatShareTheirTimeAndSearchThemAll() throws Exception
    {
        final long dueMs = System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1);
        for (int i = 0; i < 270; i++)
        {
            final Message message = message("later", "timer", i);
            message.setDeliverTimeMs(i < 30 ? dueMs - 1_000 : dueMs);
            spread(i, message);
        }
        await(() -> fixture.get("delayed?topic=later&search=-26").at("/result/rows").size(), (count) -> 11 == count);

        browser.show("delayed?topic=later", "100 waiting messages on this page");
        assertPages("Later", "td code", IntStream.range(0, 270));
        browser.type("search", "key-0 ");
        browser.awaitText("main", "1 waiting message", "key-0\n", "timer", "body-0");
    }

    @Test
    void shouldShowLongJsonFixAndLongKeysReadably() throws Exception
    {
        final String key = "customer-4711/" + "0123456789".repeat(8);
        final String rows = "\"text\",".repeat(3_000);
        for (final String body : List.of("{\"long\":[" + rows + "\"last\"]}", "{\"huge\":[" + rows.repeat(15) + "0]}",
            "8=FIX.4.4|9=5|35=D|55=Zürich|10=001|".replace('|', '\u0001')))
        {
            fixture.send(0, new Message("bodies", "text", key, body.getBytes(UTF_8)));
        }
        await(() -> fixture.get("messages?topic=bodies&tag=text").at("/result/messages").size(), (it) -> 3 == it);

        browser.show("messages?topic=bodies&tag=text", "8=FIX.4.4|9=5|35=D");
        assertEquals(key, browser.run("return document.querySelector('summary .key').title").asString());
        browser.click("\"huge\"");
        browser.awaitText("details[open]", "{\n  \"huge\": [\n    \"text\",", "The first 262,144 of 315,012 bytes");
        browser.click("\"long\"");
        browser.awaitText("main", "{\n  \"long\": [", "    \"last\"\n  ]\n}");
        browser.click("8=FIX");
        browser.awaitText("pre", "35=D\n55=Zürich\n");
    }

    @Test
    void shouldShowOnlyTheValuesThatAnOlderSbeMessageHas() throws Exception
    {
        fixture.send(0, new Message("bodies", "sbe", "older", HexFormat.of().parseHex("2400010007000000" +
            "feffffffffffffffffff0000c07f00000000000000005ac3bc7269636800000000000000000000000000")));
        fixture.send(0, new Message("bodies", "sbe", "unfit", HexFormat.of().parseHex("010001000700000000")));
        await(() -> fixture.get("messages?topic=bodies&key=unfit").at("/result/messages").size(), (it) -> 1 == it);

        browser.show("messages?topic=bodies&key=older",
            "\"id\": 18446744073709551614", "\"size\": null", "\"city\": \"Zürich\"", "\"side\": null");
        browser.show("messages?topic=bodies&key=unfit", "Not decoded: the message of version 0 does not match");
    }

    @Test
    void shouldAskBeforeATestMessageDeletesALastValue() throws Exception
    {
        try (Admin admin = fixture.client.admin("b0"))
        {
            admin.createTopic("prices", 1);
            admin.keepLastValues("prices", 10, 1024);
            await(() -> fixture.request("POST /api/v1/messages?topic=prices&key=EURUSD&tag=bid&body=1.08",
                "Host: localhost", fixture.token()).status(), (status) -> 200 == status);
            await(() -> admin.lastValue("prices", "EURUSD"), (value) -> null != value);

            browser.show("send?topic=prices");
            browser.type("key", "EURUS\n");
            browser.awaitText("main", "Delete the last value of 'EURUS'?");
            browser.type("key", "D");
            assertEquals(List.of(), browser.texts(".danger"));
            browser.press(Browser.ENTER);
            browser.awaitText("main", "Delete the last value of 'EURUSD'?");
            assertEquals(1, admin.queueOffsets("prices", 0).maxOffset());

            browser.click("Delete the value");
            browser.awaitText("main", "Deleted the last value of 'EURUSD'");
            await(() -> admin.lastValue("prices", "EURUSD"), (value) -> null == value);
        }
    }

    private List<String> bodies()
    {
        return browser.texts("summary code");
    }

    private void assertFound(final String fields, final int... numbers)
    {
        browser.show(ORDERS + fields, " found");
        assertEquals(IntStream.of(numbers).mapToObj((i) -> "body-" + i).toList(), bodies(), fields);
    }

    /** The pages from the shown one on have each message once. */
    private void assertPages(final String button, final String selector, final IntStream numbers)
    {
        final List<String> seen = new ArrayList<>(browser.texts(selector));
        while (browser.texts("a.button[href]").contains(button))
        {
            browser.navigate(() -> browser.click(button));
            seen.addAll(browser.texts(selector));
        }
        assertEquals(numbers.mapToObj((i) -> "body-" + i).sorted().toList(), seen.stream().sorted().toList());
    }
}
