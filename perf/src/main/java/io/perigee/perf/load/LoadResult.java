package io.perigee.perf.load;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Optional;

/**
 * The line with which a load process hands its result to its command, as JSON.
 */
public final class LoadResult
{
    private static final String PREFIX = "result ";

    private LoadResult()
    {
    }

    /** Empty if the process has printed none. */
    public static Optional<JsonNode> find(final List<String> lines)
    {
        return lines.stream().filter((line) -> line.startsWith(PREFIX)).findFirst()
            .map((line) -> JsonMapper.builder().build().readTree(line.substring(PREFIX.length())));
    }

    static void print(final JsonNode result)
    {
        System.out.println(PREFIX + result);
    }
}
