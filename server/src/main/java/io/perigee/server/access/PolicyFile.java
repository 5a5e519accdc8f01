package io.perigee.server.access;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.ReplyTags;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.input.HoconFile;
import io.perigee.server.input.LiteralHocon;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.SimilarNames;
import io.perigee.settings.TypedText;
import io.perigee.settings.Unit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a policy in HOCON. Every error is a {@link CommandException} that names the line.
 */
public final class PolicyFile
{
    private static final String USERS = "users";
    private static final String QUOTAS = "quotas";
    private static final String REVOKED = "revoked";
    private static final String SESSIONS = "sessions";
    private static final String BYTES = "bytes-per-second";
    private static final String WAITING = "waiting";
    private static final List<String> USER_KEYS =
        Stream.concat(Stream.of(Right.values()).map(Right::toString), Stream.of(QUOTAS)).toList();
    private static final String EXAMPLE = "users.NAME { read = [\"TOPIC\"] }";
    private static final String HINT =
        "Write an entry like " + EXAMPLE + ", and a name with a point in double quotes; see docs/access.md.";

    private final Path path;

    private PolicyFile(final Path path)
    {
        this.path = path;
    }

    public static Policy read(final Path path)
    {
        return parse(TextFile.read(path));
    }

    /** A policy in the form of its file, with one line for each entry. */
    public static List<String> lines(final Policy policy)
    {
        final List<String> lines = new ArrayList<>(text(policy.defaults()));
        policy.users().forEach((name, rules) ->
        {
            final List<String> fields = new ArrayList<>();
            Stream.of(Right.values()).forEach((right) -> fields.addAll(text(right.toString(), rules.patterns(right))));
            fields.addAll(rules.monitor() ? List.of("monitor = true") : List.of());
            fields.addAll(text(rules.quotas()));
            lines.add(ConfigUtil.joinPath(USERS, name) + " { " + String.join(", ", fields) + " }");
        });
        lines.addAll(text(REVOKED, policy.revoked()));
        return lines;
    }

    public static Policy parse(final TextFile file)
    {
        try
        {
            return new PolicyFile(file.path()).policy(LiteralHocon.parse(file));
        }
        catch (final ConfigException ex)
        {
            // The parser goes on with advice about properties.
            throw invalid(ex.getMessage().replaceFirst("(?s) \\(if you intended .*", "")
                .replaceFirst("^(" + Pattern.quote(file.path().toString()) + "): (\\d+):", "line $2 of $1:"), HINT);
        }
        catch (final IllegalArgumentException ex)
        {
            throw invalid(file.path() + ": " + ex.getMessage(), ErrorCode.POLICY_INVALID.hint());
        }
    }

    private Policy policy(final ConfigObject root)
    {
        checkKeys(root, "the policy", List.of(USERS, QUOTAS, REVOKED));
        final Map<String, UserRules> users = new TreeMap<>();
        object(root, USERS).keySet().forEach((name) -> users.put(name, user(object(root, USERS), name)));
        final Policy policy = new Policy(users, quotas(root), Set.copyOf(list(root, REVOKED, Policy::serial)));
        if (users.values().stream().noneMatch(PolicyFile::hasRight))
        {
            throw invalid(path + (root.isEmpty() ? " is empty" : " gives no user a right") +
                ", which would lock out all users", "Add at least one entry, such as " + EXAMPLE + ".");
        }
        ReplyTags.checkRanges(policy);
        return policy;
    }

    private UserRules user(final ConfigObject users, final String name)
    {
        final ConfigObject user = object(users, name);
        if (!Principal.isValidName(name))
        {
            throw invalid(user, "'" + name + "' is no name of a user; use up to 127 letters, digits, '.', '-' and '_'");
        }
        checkKeys(user, "user " + name, USER_KEYS);
        return at(user, () -> new UserRules(patterns(user, Right.READ), patterns(user, Right.WRITE),
            patterns(user, Right.GROUPS), patterns(user, Right.MANAGE), monitor(user), quotas(user)));
    }

    private List<String> patterns(final ConfigObject user, final Right right)
    {
        // An entry of one pattern is checked, so that the error has the line of that pattern.
        return list(user, right.toString(), (pattern) ->
        {
            final Function<Right, List<String>> of = (other) -> right == other ? List.of(pattern) : List.of();
            new UserRules(of.apply(Right.READ), of.apply(Right.WRITE), of.apply(Right.GROUPS), of.apply(Right.MANAGE),
                false, Quotas.NONE);
        });
    }

    private boolean monitor(final ConfigObject user)
    {
        final ConfigValue value = user.get(Right.MONITOR.toString());
        final String text = null == value ? "false" : scalar(value, "monitor must be true or false");
        if (!text.matches("(?i)true|yes|on|false|no|off"))
        {
            throw invalid(value, "monitor must be true or false, not '" + text + "'");
        }
        return text.matches("(?i)true|yes|on");
    }

    private Quotas quotas(final ConfigObject parent)
    {
        final ConfigObject quotas = object(parent, QUOTAS);
        checkKeys(quotas, QUOTAS, List.of(SESSIONS, BYTES, WAITING));
        return at(quotas, () -> new Quotas(quota(quotas, SESSIONS), quota(quotas, BYTES), quota(quotas, WAITING)));
    }

    private long quota(final ConfigObject quotas, final String key)
    {
        if (!quotas.containsKey(key))
        {
            return Quotas.UNSET;
        }
        final String rule = key + " must be unlimited, or " + (BYTES.equals(key) ? "a size such as 10m" : "a number");
        final String text = scalar(quotas.get(key), rule);
        try
        {
            final long value = "unlimited".equalsIgnoreCase(text) ? Quotas.UNLIMITED :
                BYTES.equals(key) ? Unit.BYTE.parse(text) : Long.parseLong(text);
            if (value >= 0)
            {
                return value;
            }
        }
        catch (final ArithmeticException | NumberFormatException ignore)
        {
            // Reported as a negative one is.
        }
        throw invalid(quotas.get(key), rule + ", not '" + text + "'");
    }

    /** A single name needs no brackets, but {@code read = true} does not mean a topic. */
    private List<String> list(final ConfigObject parent, final String key, final Consumer<String> check)
    {
        final ConfigValue value = parent.get(key);
        final String rule = key + " must be a list such as [\"a\", \"b\"]";
        if (null != value && value.unwrapped() instanceof Boolean)
        {
            throw invalid(value, rule);
        }
        return (value instanceof ConfigList list ? list.stream() : Stream.ofNullable(value)).map((element) ->
            at(element, () ->
            {
                final String text = scalar(element, rule);
                check.accept(text);
                return text;
            })).toList();
    }

    private String scalar(final ConfigValue value, final String rule)
    {
        if (value instanceof ConfigObject || value instanceof ConfigList || null == value.unwrapped())
        {
            throw invalid(value, rule);
        }
        return TypedText.unquote(TypedText.strip(HoconFile.text(value)));
    }

    private ConfigObject object(final ConfigObject parent, final String key)
    {
        if (parent.getOrDefault(key, ConfigFactory.empty().root()) instanceof ConfigObject object)
        {
            return object;
        }
        throw invalid(parent.get(key), "'" + key + "' must have its entries in braces");
    }

    private void checkKeys(final ConfigObject object, final String owner, final List<String> keys)
    {
        for (final String key : object.keySet())
        {
            if (!keys.contains(key))
            {
                final String similar = SimilarNames.closest(key.toLowerCase(Locale.ROOT), keys);
                throw invalid(object.get(key), owner + " has the unknown key '" + key + "'" +
                    (null == similar ? "; use " + String.join(", ", keys) : ".  Did you mean '" + similar + "'?"));
            }
        }
    }

    /** Adds the line of a value to the errors of the policy's own checks. */
    private <T> T at(final ConfigValue value, final Supplier<T> constructor)
    {
        try
        {
            return constructor.get();
        }
        catch (final IllegalArgumentException ex)
        {
            throw invalid(value, ex.getMessage());
        }
    }

    private CommandException invalid(final ConfigValue value, final String sentence)
    {
        return invalid("line " + value.origin().lineNumber() + " of " + path + ": " + sentence, HINT);
    }

    private static CommandException invalid(final String sentence, final String hint)
    {
        return new CommandException(ErrorCode.POLICY_INVALID,
            sentence.replaceAll("\\p{C}", "?").replaceAll("('[^']{160})[^']++", "$1..."), hint);
    }

    private static boolean hasRight(final UserRules rules)
    {
        return rules.monitor() || Stream.of(Right.values()).anyMatch((right) -> !rules.patterns(right).isEmpty());
    }

    private static List<String> text(final String key, final Collection<String> names)
    {
        return names.isEmpty() ? List.of() : List.of(key + " = [\"" + String.join("\", \"", names) + "\"]");
    }

    private static List<String> text(final Quotas quotas)
    {
        return Stream.of(Map.entry(SESSIONS, quotas.sessions()), Map.entry(BYTES, quotas.bytesPerSecond()),
            Map.entry(WAITING, quotas.waiting()))
            .filter((quota) -> Quotas.UNSET != quota.getValue())
            .map((quota) -> QUOTAS + "." + quota.getKey() + " = " +
                (Quotas.UNLIMITED == quota.getValue() ? "unlimited" : quota.getValue()))
            .toList();
    }
}
