package io.perigee.perf.results;

import io.perigee.perf.compare.Plot;
import io.perigee.perf.scenario.Spread;

import java.util.List;
import java.util.Locale;

/** Draws the headlines as pairs of bars. Each pair has a linear scale of its own, which starts at 0. */
final class ResultPicture
{
    private static final int COLUMNS = 2;
    private static final int PANEL_WIDTH = 440;
    private static final int PANEL_HEIGHT = 104;
    private static final int MARGIN = 16;
    private static final int NAME_WIDTH = 108;
    private static final int BAR_WIDTH = 190;
    private static final int BAR_HEIGHT = 20;
    private static final String PERIGEE_COLOUR = "#0072b2";
    private static final String PEER_COLOUR = "#a8b0ba";

    private final StringBuilder svg = new StringBuilder();

    private ResultPicture()
    {
    }

    static String draw(final Campaign campaign)
    {
        final List<Campaign.Headline> headlines = campaign.headlines();
        final ResultPicture picture = new ResultPicture();
        final int height = (headlines.size() + COLUMNS - 1) / COLUMNS * PANEL_HEIGHT + 2 * MARGIN;
        picture.add("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' role='img' " +
            "font-family='Helvetica, Arial, sans-serif' font-size='14' fill='#222222'>", COLUMNS * PANEL_WIDTH, height);
        picture.add("<title>Perigee beside a peer in each load</title>");
        picture.add("<rect width='100%%' height='100%%' fill='white'/>");
        for (int i = 0; i < headlines.size(); i++)
        {
            picture.panel(MARGIN + i % COLUMNS * PANEL_WIDTH, MARGIN + i / COLUMNS * PANEL_HEIGHT, headlines.get(i));
        }
        picture.add("<text x='%d' y='%d' font-size='12' fill='#555555'>%s</text></svg>", MARGIN, height - MARGIN / 2,
            "Brokers and clients share " + campaign.cores() + " cores. Bars are medians. " +
            "Lines reach from the lowest run to the highest.");
        return picture.svg.toString();
    }

    private void panel(final int x, final int y, final Campaign.Headline headline)
    {
        final Line line = headline.line();
        final double scale = BAR_WIDTH / Math.max(line.perigee().max(), line.peer().max());
        add("<g transform='translate(%d %d)'>", x, y);
        add("<text y='14' font-weight='bold'>%s</text>",
            Plot.escape(headline.title() + (line.isClear() ? "" : ": " + line.ahead())));
        add("<text y='31' font-size='12' fill='#555555'>%s; %s is better%s</text>",
            Plot.escape(headline.conditions()), line.isRate() ? "longer" : "shorter", Plot.escape(line.ownFacts()
            .map((facts) -> "; version " + facts.environment().path("version").asString()).orElse("")));
        bar(38, "Perigee", PERIGEE_COLOUR, line, line.perigee(), scale);
        bar(38 + BAR_HEIGHT + 4, line.peerName(), PEER_COLOUR, line, line.peer(), scale);
        add("</g>");
    }

    private void bar(
        final int y, final String name, final String colour, final Line line, final Spread runs, final double scale)
    {
        final int baseline = y + BAR_HEIGHT - 5;
        add("<text y='%d'>%s</text>", baseline, Plot.escape(name));
        add("<rect x='%d' y='%d' width='%.1f' height='%d' fill='%s'/>",
            NAME_WIDTH, y, scale * runs.median(), BAR_HEIGHT, colour);
        add("<path d='M%.1f %dH%.1f' stroke='#222222'/>",
            NAME_WIDTH + scale * runs.min(), y + BAR_HEIGHT / 2, NAME_WIDTH + scale * runs.max());
        add("<text x='%.1f' y='%d'>%s</text>", NAME_WIDTH + scale * runs.max() + 6, baseline, line.text(runs.median()));
    }

    private void add(final String format, final Object... values)
    {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
