package io.perigee.server.command.rocketmq;

import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads RocketMQ's {@code plain_acl.yml}. It uses only the nodes of the YAML, so no tag creates an object, and a number
 * keeps its spelling. Every error is a {@link CommandException}, and none quotes the file, which holds secrets.
 */
final class AclFile
{
    private static final String ADDRESSES = "globalWhiteRemoteAddresses";
    private static final List<String> ROOT_KEYS = List.of("accounts", ADDRESSES, "dataVersion");
    private static final List<String> ACCOUNT_KEYS = List.of("accessKey", "secretKey", "whiteRemoteAddress", "admin",
        "defaultTopicPerm", "defaultGroupPerm", "topicPerms", "groupPerms");
    private static final Map<String, Integer> PERMISSIONS = Map.of("DENY", Permission.NONE, "PUB", Permission.WRITE,
        "SUB", Permission.READ, "PUB|SUB", Permission.READ_WRITE, "SUB|PUB", Permission.READ_WRITE);
    private static final int MIN_KEY_LENGTH = 7;
    private static final int MAX_ALIASES = 10_000;
    /** The parser's time grows with the square of a line's length. */
    private static final int MAX_LINE_LENGTH = 256 * 1024;
    private static final int MAX_NODES = 200_000;
    private static final String NO_ADDRESSES =
        "An address gives no rights: its clients must sign their requests, and get the rights of their user.";

    private final TextFile file;
    private final Omissions omissions;
    private long visitedCount;
    private long visitedLength;

    AclFile(final TextFile file, final Omissions omissions)
    {
        this.file = file;
        this.omissions = omissions;
    }

    void addTo(final Map<String, Account> accounts)
    {
        final Map<String, Node> root = fields(parse(), "an ACL file", ROOT_KEYS);
        list(root, ADDRESSES).forEach((node) -> omissions.add("address " + text(node, ADDRESSES), NO_ADDRESSES));
        for (final Node node : list(root, "accounts"))
        {
            final Account account = account(node);
            if (account.name().length() < MIN_KEY_LENGTH || account.secret().length() < MIN_KEY_LENGTH)
            {
                omissions.add(place(node), "Left out: RocketMQ refuses an accessKey or secretKey of fewer than " +
                    MIN_KEY_LENGTH + " characters.");
            }
            else if (!Principal.isValidName(account.name()))
            {
                omissions.add(place(node), "Left out: an accessKey has up to 127 letters, digits, '.', '-' and '_'.");
            }
            else if (null != accounts.put(account.name(), account))
            {
                // RocketMQ uses the first one after a start, and the last one after it has reread the file.
                throw invalid(place(node), "an earlier account has the same accessKey");
            }
        }

        if (!file.text().substring(file.text().lastIndexOf('\n') + 1).isBlank())
        {
            omissions.add(file.path().toString(), "The last line has no line end. Check that the file is not cut off.");
        }
    }

    private Account account(final Node node)
    {
        final Map<String, Node> fields = fields(node, "an account", ACCOUNT_KEYS);
        final String address = text(fields.get("whiteRemoteAddress"), "whiteRemoteAddress");
        if (!address.isBlank())
        {
            omissions.add("address " + address, NO_ADDRESSES);
        }

        final String admin = text(fields.get("admin"), "admin");
        if (!admin.matches("(?i)true|yes|on|false|no|off|"))
        {
            throw invalid(place(fields.get("admin")), "admin must be true or false");
        }

        // In RocketMQ's order: a later entry replaces an earlier one.
        final Map<String, Integer> listed = new TreeMap<>();
        list(fields, "groupPerms").forEach((entry) -> addEntry(listed, SystemTopics.RETRY_PREFIX, entry));
        list(fields, "topicPerms").forEach((entry) -> addEntry(listed, "", entry));

        return new Account(key(node, fields, "accessKey"), key(node, fields, "secretKey"),
            admin.matches("(?i)true|yes|on"), defaultPermission(fields, "defaultTopicPerm"),
            defaultPermission(fields, "defaultGroupPerm"), listed);
    }

    private String key(final Node account, final Map<String, Node> fields, final String key)
    {
        final String text = text(fields.get(key), key);
        if (text.isEmpty())
        {
            throw invalid(place(account), "the account has no " + key);
        }
        if (!Tag.STR.equals(fields.get(key).getTag()) && !text.matches("-?[1-9]\\d*"))
        {
            omissions.add(place(fields.get(key)), "The key is taken as it is written, but RocketMQ 4.9 converts it " +
                "to a number or date first. Put the key of the clients in quotes.");
        }

        return text;
    }

    private void addEntry(final Map<String, Integer> listed, final String prefix, final Node entry)
    {
        visit(entry);
        final List<String> parts = entry instanceof final ScalarNode scalar ?
            Stream.of(scalar.getValue().split("=")).filter((part) -> !part.isEmpty()).toList() : List.of();
        if (2 != parts.size())
        {
            throw invalid(place(entry), "an entry must have the form NAME=PERMISSION, such as orders=PUB|SUB");
        }

        final String topic = prefix + parts.get(0).trim();
        if (!Names.isTopic(topic) || SystemTopics.GATEWAY.equals(parts.get(0).trim()))
        {
            omissions.add(place(entry),
                "The entry gives no right: its name is invalid or reserved. RocketMQ's ACL has no wildcards.");
        }
        listed.put(topic, permission(entry, parts.get(1).trim()));
    }

    private int defaultPermission(final Map<String, Node> fields, final String key)
    {
        final String word = text(fields.get(key), key).trim();

        return word.isEmpty() ? Permission.NONE : permission(fields.get(key), word);
    }

    private int permission(final Node node, final String word)
    {
        if (!PERMISSIONS.containsKey(word))
        {
            if (PERMISSIONS.keySet().stream().anyMatch((known) -> known.startsWith(word)))
            {
                throw invalid(place(node), "the permission is cut off; use DENY, PUB, SUB or PUB|SUB");
            }
            omissions.add(place(node), "As in RocketMQ, a permission other than PUB, SUB and PUB|SUB denies.");
        }

        return PERMISSIONS.getOrDefault(word, Permission.NONE);
    }

    private Node parse()
    {
        if (file.text().chars().filter((c) -> "\n,[{".indexOf(c) >= 0).count() > MAX_NODES ||
            file.text().lines().anyMatch((line) -> line.length() > MAX_LINE_LENGTH))
        {
            throw invalid(file.path().toString(), "the YAML has more than " + MAX_NODES +
                " lines and entries, or a line of more than " + MAX_LINE_LENGTH + " characters");
        }

        final LoaderOptions options = new LoaderOptions();
        options.setTagInspector((tag) -> true);
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setMaxAliasesForCollections(MAX_ALIASES);
        try
        {
            return new Yaml(options).compose(new StringReader(file.text()));
        }
        catch (final MarkedYAMLException ex)
        {
            throw invalid(place(ex.getProblemMark().getLine()),
                ex.getProblemMark().getIndex() >= file.text().codePoints().count() ? "the file is cut off" :
                "this is not valid YAML; use one document, indent with spaces, and quote special characters");
        }
        catch (final YAMLException | NumberFormatException ex)
        {
            throw invalid(file.path().toString(),
                "the YAML has an invalid character, too many levels, or more than " + MAX_ALIASES + " aliases");
        }
    }

    /** An unknown key is an error, since it can be a misspelled list of denials. */
    private Map<String, Node> fields(final Node node, final String owner, final List<String> keys)
    {
        final Map<String, Node> fields = new HashMap<>();
        final Set<Node> visited = new HashSet<>();
        final List<Node> pending = new ArrayList<>(isAbsent(node) ? List.of() : List.of(node));
        final String rule = owner + " has only the keys " + String.join(", ", keys) + ", each once";
        while (!pending.isEmpty())
        {
            final Node next = pending.remove(0);
            visit(next);
            if (!(next instanceof final MappingNode mapping))
            {
                throw invalid(place(next), rule);
            }

            final Set<String> own = new HashSet<>();
            for (final NodeTuple field : visited.add(mapping) ? mapping.getValue() : List.<NodeTuple>of())
            {
                final String key = text(field.getKeyNode(), "a key");
                final Node value = field.getValueNode();
                final boolean isMerge = Tag.MERGE.equals(field.getKeyNode().getTag());
                if (!own.add(key) || !isMerge && !keys.contains(key))
                {
                    throw invalid(place(field.getKeyNode()), rule);
                }
                if (isMerge)
                {
                    pending.addAll(0, value instanceof final SequenceNode all ? all.getValue() : List.of(value));
                }
                fields.putIfAbsent(key, value);
            }
        }

        return fields;
    }

    private List<Node> list(final Map<String, Node> fields, final String key)
    {
        final Node node = fields.get(key);
        if (!isAbsent(node) && !(node instanceof SequenceNode))
        {
            throw invalid(place(node), key + " must be a list, with '- ' before each entry");
        }

        return node instanceof final SequenceNode sequence ? sequence.getValue() : List.of();
    }

    /** Empty if it is absent. */
    private String text(final Node node, final String subject)
    {
        visit(node);
        if (null != node && !(node instanceof ScalarNode))
        {
            throw invalid(place(node), subject + " must be a single value");
        }

        return isAbsent(node) ? "" : ((ScalarNode)node).getValue();
    }

    /** Aliases let a short file repeat its nodes many times. */
    private void visit(final Node node)
    {
        visitedLength += node instanceof final ScalarNode scalar ? scalar.getValue().length() : 0;
        if (++visitedCount > MAX_NODES || visitedLength > TextFile.MAX_LENGTH)
        {
            throw invalid(file.path().toString(), "with its aliases, the YAML has more than " + MAX_NODES +
                " values or " + TextFile.MAX_LENGTH + " characters");
        }
    }

    private static boolean isAbsent(final Node node)
    {
        return null == node || Tag.NULL.equals(node.getTag());
    }

    private String place(final Node node)
    {
        return place(node.getStartMark().getLine());
    }

    private String place(final int lineIndex)
    {
        return "line " + (lineIndex + 1) + " of " + file.path();
    }

    private static CommandException invalid(final String place, final String fault)
    {
        return new CommandException(ErrorCode.CONFIGURATION_INVALID, place + ": " + fault,
            "Correct it, or copy the whole plain_acl.yml from a broker. Users of ACL 2.0 cannot be imported.");
    }
}
