package io.perigee.perf.report;

import io.perigee.perf.scenario.LoadResult;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The runs of one side, as {@code result.json} has them.
 *
 * @param title of the side.
 * @param json  with {@code runs} and {@code environment}, and with {@code workload} if that was a file.
 */
public record Results(String title, JsonNode json)
{
    public static final String FILE = "result.json";

    private static final int MAX_FILE_LENGTH = 64 * 1024 * 1024;

    /**
     * Read a result file, or the one in a directory.
     *
     * @throws IllegalArgumentException if it is none.
     */
    public static Results read(final Path path)
    {
        final Path file = Files.isDirectory(path) ? path.resolve(FILE) : path;
        final String sentence = file + " has no runs: name a directory that 'perf run --out' has written";
        if (!Files.exists(file) && Files.exists(path.resolve("first.json")))
        {
            throw new IllegalArgumentException(path + " has two results: name its first.json or second.json");
        }
        try
        {
            final Results results =
                new Results(path.toString(), JsonMapper.shared().readTree(TextFile.read(file, MAX_FILE_LENGTH).text()));
            final JsonNode runs = results.json.path("runs");
            if (!runs.isArray() || runs.isEmpty() || !runs.valueStream().allMatch((run) -> run.has("settings")))
            {
                throw new IllegalArgumentException(sentence);
            }
            return results;
        }
        catch (final JacksonException ex)
        {
            throw new IllegalArgumentException(sentence, ex);
        }
        catch (final CommandException ex)
        {
            throw new IllegalArgumentException(ex.getMessage(), ex);
        }
    }

    /** The runs by their rate or window, and by the broker's other work. */
    Map<String, List<LoadResult>> runsByLoad()
    {
        return json.path("runs").valueStream().map(LoadResult::new)
            .collect(Collectors.groupingBy(Results::load, LinkedHashMap::new, Collectors.toList()));
    }

    JsonNode settings()
    {
        return json.at("/runs/0/settings");
    }

    private static String load(final LoadResult run)
    {
        final JsonNode settings = run.json().path("settings");
        final long rate = settings.path("rate").asLong(run.json().path("targetRate").asLong(0));
        final String full = settings.has("synchronous") ? "synchronous sends" :
            String.format(Locale.ROOT, "full load, window %,d", settings.path("window").asLong(0));
        final String load = rate > 0 ? String.format(Locale.ROOT, "%,d messages/s", rate) : full;
        return load + (settings.has("during") ? ", during " + settings.path("during").asString("") : "");
    }
}
