package io.perigee.server.command.console;

import io.perigee.server.terminal.JsonText;
import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.perigee.server.command.console.ConsoleFixture.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.abort;

/**
 * Headless Chromium, through the WebDriver protocol. It resolves the names below .example to this host, and no others.
 */
final class Browser implements AutoCloseable
{
    static final String TAB = "\ue004";
    static final String ENTER = "\ue007";

    /** {@code scripts/test} sets it, so that no test in a browser is skipped. */
    private static final boolean IS_REQUIRED = Boolean.getBoolean("browser.required");
    private static final Pattern STARTED = Pattern.compile("successfully on port (\\d+)");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process driver;
    private String address;

    /** Skips the test if Chromium is neither installed nor required. */
    Browser(final Path directory) throws IOException
    {
        final Map<String, Object> options = Map.of("binary", find("chromium"), "args", flags(directory));
        final Path log = directory.resolve("chromedriver.log");
        driver = new ProcessBuilder(find("chromedriver"), "--port=0")
            .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try
        {
            final Matcher started = await(() -> STARTED.matcher(read(log)), Matcher::find);
            address = "http://127.0.0.1:" + started.group(1) + "/session";
            address += "/" + post("", Map.of("capabilities", Map.of("alwaysMatch", Map.of(
                "goog:chromeOptions", options, "goog:loggingPrefs", Map.of("browser", "WARNING"),
                "acceptInsecureCerts", true,
                "timeouts", Map.of("implicit", ConsoleFixture.TIMEOUT.toMillis()))))).get("sessionId").asString();
        }
        catch (final RuntimeException | AssertionError ex)
        {
            close();
            throw ex;
        }
    }

    void open(final String url)
    {
        post("/url", Map.of("url", url));
    }

    /** Show another view of the console, and wait until its text contains some parts. */
    void show(final String view, final String... parts)
    {
        run("document.querySelector('main').ariaBusy = true; location.hash = arguments[0];" +
            "dispatchEvent(new Event('hashchange'))", "#/" + view);
        awaitText("main[aria-busy=false]", parts);
    }

    /** Take a step that changes the address, and wait for the new view. */
    void navigate(final Runnable step)
    {
        run("window.hasMoved = false; addEventListener('hashchange', () => hasMoved = true, {once: true})");
        step.run();
        awaitTrue("hasMoved && document.querySelector('main').ariaBusy === 'false'");
    }

    /** Continue in a new tab, and close the old one. */
    void openTab(final String url)
    {
        final String tab = post("/window/new", Map.of("type", "tab")).get("handle").asString();
        send(HttpRequest.newBuilder(URI.create(address + "/window")).DELETE());
        post("/window", Map.of("handle", tab));
        open(url);
    }

    void awaitTrue(final String expression)
    {
        await(() -> run("return [Boolean(" + expression + "), document.body.innerText]"),
            (result) -> result.get(0).asBoolean());
    }

    List<String> texts(final String selector)
    {
        return run("return [...document.querySelectorAll(arguments[0])].map((it) => it.textContent)", selector)
            .valueStream().map(JsonNode::asString).toList();
    }

    /** Press a key, wherever the focus is. */
    void press(final String key)
    {
        post("/actions", Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions",
            List.of(Map.of("type", "keyDown", "value", key), Map.of("type", "keyUp", "value", key))))));
    }

    /** The name or else the text of the element that has the focus. */
    String focused()
    {
        return run("const it = document.activeElement; return it === document.body ? '' : it.name || it.textContent")
            .asString();
    }

    JsonNode run(final String script, final Object... arguments)
    {
        return post("/execute/sync", Map.of("script", script, "args", List.of(arguments)));
    }

    /** Wait until the text of an element contains some parts, and return it. */
    String awaitText(final String selector, final String... parts)
    {
        return await(() -> run("return document.querySelector(arguments[0])?.innerText ?? null", selector),
            (text) -> text.isString() && Arrays.stream(parts).allMatch(text.asString()::contains)).asString();
    }

    /** Click the first link, button or message whose text contains a part. */
    void click(final String part)
    {
        post(element("xpath", "(//a|//button|//summary)[contains(., '" + part + "')]") + "/click", Map.of());
    }

    void type(final String name, final String keys)
    {
        post(element("css selector", "input[name=" + name + "]") + "/value", Map.of("text", keys));
    }

    void emulate(final int width, final int height, final String colourScheme)
    {
        devTools("Emulation.setDeviceMetricsOverride",
            Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        devTools("Emulation.setEmulatedMedia",
            Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colourScheme))));
    }

    byte[] screenshot()
    {
        return Base64.getDecoder().decode(devTools("Page.captureScreenshot", Map.of()).get("data").asString());
    }

    /** Exceptions, violations of the content policy and failed requests, since the last call. */
    List<String> errors()
    {
        return post("/se/log", Map.of("type", "browser")).valueStream()
            .map((entry) -> entry.get("message").asString()).toList();
    }

    @Override
    public void close()
    {
        final List<ProcessHandle> processes = new ArrayList<>(driver.descendants().toList());
        processes.add(driver.toHandle());
        try
        {
            if (null != address && !address.endsWith("/session"))
            {
                send(HttpRequest.newBuilder(URI.create(address)).DELETE());
            }
        }
        finally
        {
            processes.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static List<String> flags(final Path directory)
    {
        final List<String> flags = new ArrayList<>(List.of("--headless", "--disable-gpu", "--disable-quic",
            "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--disable-dev-shm-usage", "--hide-scrollbars", "--no-proxy-server", "--disable-lcd-text",
            "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            "--user-data-dir=" + directory.resolve("chromium")));
        if ("root".equals(System.getProperty("user.name")))
        {
            // Chromium does not start as root otherwise.
            flags.add("--no-sandbox");
        }

        return flags;
    }

    private static String find(final String program)
    {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator)).map((path) -> Path.of(path, program))
            .filter(Files::isExecutable).map(Path::toString).findFirst().orElseGet(() ->
            {
                final String reason = "The console is not tested in a browser: " + program + " is not on the PATH.";
                assertFalse(IS_REQUIRED, reason);
                System.out.println(reason);
                return abort(reason);
            });
    }

    private static String read(final Path file)
    {
        try
        {
            return Files.readString(file);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private String element(final String strategy, final String selector)
    {
        return "/element/" +
            post("/element", Map.of("using", strategy, "value", selector)).iterator().next().asString();
    }

    private JsonNode devTools(final String command, final Map<String, Object> parameters)
    {
        return post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonNode post(final String path, final Map<String, Object> body)
    {
        return send(HttpRequest.newBuilder(URI.create(address + path))
            .POST(HttpRequest.BodyPublishers.ofString(new JsonText().value(body).toString())));
    }

    private JsonNode send(final HttpRequest.Builder request)
    {
        final HttpResponse<String> response = http.sendAsync(
            request.timeout(ConsoleFixture.TIMEOUT.multipliedBy(2)).build(), HttpResponse.BodyHandlers.ofString())
            .join();
        assertEquals(200, response.statusCode(), response.body());

        return ConsoleFixture.JSON.readTree(response.body()).get("value");
    }
}
