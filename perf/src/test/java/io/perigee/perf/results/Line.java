package io.perigee.perf.results;

import io.perigee.perf.compare.ComparisonTable;
import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.MachineFacts;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;
import tools.jackson.databind.JsonNode;

import java.util.Locale;
import java.util.Optional;

/** One figure of Perigee beside one peer, as {@code peers.json} has it. */
record Line(JsonNode json)
{
    private static final double THOUSAND = 1_000;

    String row()
    {
        return json.required("row").asString();
    }

    Figure figure()
    {
        return Figure.valueOf(json.required("figure").asString().toUpperCase(Locale.ROOT));
    }

    /** When and where the line was measured, if that was after the others. */
    Optional<MachineFacts> ownFacts()
    {
        return json.optional("environment").map(MachineFacts::new);
    }

    /** The lines with the same label are measured together. */
    String label()
    {
        return "`" + row() + "` beside " + peerName();
    }

    String peerName()
    {
        final String name = json.at("/peer/name").asString();
        return "Archive".equals(name) || "Cluster".equals(name) ? "Aeron " + name : name;
    }

    Spread perigee()
    {
        return spread("perigee");
    }

    Spread peer()
    {
        return spread("peer");
    }

    MedianInterval ratio()
    {
        return new MedianInterval(number("/ratio/median"), number("/ratio/low"), number("/ratio/high"));
    }

    int pairs()
    {
        return json.required("pairs").asInt();
    }

    boolean isClear()
    {
        return result().endsWith(" is ahead");
    }

    /** The side that is ahead, or why there is none. */
    String ahead()
    {
        if (!isClear())
        {
            return result();
        }
        return result().startsWith("Perigee") ? "Perigee" : peerName();
    }

    String title()
    {
        return switch (figure())
        {
            case P50, P90, P99 -> figure().name().toLowerCase(Locale.ROOT);
            case P999 -> "p99.9";
            case CORES -> "servers";
            case DELIVERY_CPU -> "broker's time per delivery";
            case THOUSANDS, CATCH_UP -> "rate";
            default -> throw new IllegalStateException("the figure " + figure() + " has no title");
        };
    }

    boolean isRate()
    {
        return Figure.THOUSANDS == figure() || Figure.CATCH_UP == figure();
    }

    /** Higher for a stronger peer. */
    double peerStrength()
    {
        return isRate() ? peer().median() : -peer().median();
    }

    String unit()
    {
        return switch (figure())
        {
            case THOUSANDS, CATCH_UP -> "thousand/s";
            case CORES -> "cores";
            case DELIVERY_CPU -> "ns";
            default -> "us";
        };
    }

    /** A value of this figure in the largest unit that fits it. */
    String text(final double value)
    {
        final boolean isLarge = Math.round(value) >= THOUSAND;
        final String number = ComparisonTable.number(isLarge ? value / THOUSAND : value);
        return number + " " + (!isLarge ? unit() : isRate() ? "million/s" : "ms");
    }

    private String result()
    {
        return json.required("result").asString();
    }

    private Spread spread(final String side)
    {
        final double scale = Figure.CATCH_UP == figure() ? THOUSAND : 1;
        return new Spread(number("/" + side + "/median") / scale, number("/" + side + "/min") / scale,
            number("/" + side + "/max") / scale);
    }

    private double number(final String pointer)
    {
        return json.at(pointer).asDouble(Double.NaN);
    }
}
