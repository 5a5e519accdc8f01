package io.perigee.api;

import io.perigee.api.MethodCode.Call;
import io.perigee.api.MethodCode.Literal;
import org.objectweb.asm.Type;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The entries that exist only as literals in the code: JSON keys, metrics, HTTP routes and variables. The bytecode has
 * all of them, while a running server shows many only in rare states. A JSON key belongs to each verb that can reach
 * it, so it can move to another class.
 */
final class OutputApi
{
    private static final String SERVER = "io/perigee/server/";
    private static final String PERF = "perigee perf";
    private static final String TABLE = SERVER + "terminal/Table";
    private static final String CONSOLE = SERVER + "command/console/";
    private static final Set<String> JSON_OBJECTS = Set.of(
        "L" + SERVER + "terminal/JsonText;", "Ljava/util/Map<Ljava/lang/String;Ljava/lang/Object;>;",
        "Ltools/jackson/databind/node/ObjectNode;");
    private static final String KEY = "[a-z][\\w.]*";

    private final Api api;
    private final Product product;
    private final Map<Call, MethodCode> methods = new HashMap<>();
    /** The methods that a call can run: its target and those that override it; for a constructor, callbacks. */
    private final Map<Call, Set<Call>> targets = new HashMap<>();
    private String lastText = "";

    OutputApi(final Api api, final Product product)
    {
        this.api = api;
        this.product = product;
        for (final Class<?> type : product.classes())
        {
            if (type.getName().matches("io\\.perigee\\.(server|perf|client)\\..*"))
            {
                read(type);
            }
        }
    }

    void add(final Map<String, CommandSpec> verbs)
    {
        addKeys("perigee", new Call(SERVER + "command/PerigeeCommand", "main", "([Ljava/lang/String;)V"));
        verbs.forEach((words, verb) ->
        {
            if (null != verb.findOption("-o") && !words.startsWith(PERF))
            {
                addKeys(words, start(verb.userObject()));
            }
        });
        for (final MethodCode method : methods.values())
        {
            method.literals().forEach((literal) -> addLiteral(method, literal));
        }
    }

    private void read(final Class<?> type)
    {
        final List<MethodCode> declared = MethodCode.read(product.code(type));
        final List<Call> callbacks = declared.stream().map(MethodCode::self)
            .filter((self) -> isCallback(type, self.name())).toList();
        for (final MethodCode method : declared)
        {
            final Call self = method.self();
            methods.put(self, method);
            if ("<init>".equals(self.name()))
            {
                targets.put(self, new HashSet<>(callbacks));
            }
            for (final Class<?> owner : self.name().startsWith("<") ? Set.of(type) : JavaApi.withSupertypes(type))
            {
                if (owner.getName().startsWith(Product.PREFIX))
                {
                    final Call call = new Call(Type.getInternalName(owner), self.name(), self.descriptor());
                    targets.computeIfAbsent(call, (key) -> new HashSet<>()).add(self);
                }
            }
        }
    }

    /** Whether the client or a library may call a method, apart from picocli. */
    private static boolean isCallback(final Class<?> type, final String name)
    {
        return !type.isAnnotationPresent(Command.class) && Stream.of(type.getInterfaces())
            .filter((implemented) -> !Type.getInternalName(implemented).startsWith(SERVER))
            .flatMap((implemented) -> Stream.of(implemented.getMethods()))
            .anyMatch((method) -> name.equals(method.getName()));
    }

    /** The method that picocli runs for a verb; null if that only has further verbs. */
    private static Call start(final Object verb)
    {
        final Method method = verb instanceof Method annotated ? annotated :
            JavaApi.withSupertypes(verb.getClass()).stream()
            .flatMap((owner) -> JavaApi.members(owner).stream())
            .filter((member) -> member instanceof Method && Set.of("call", "run").contains(member.getName()))
            .map(Method.class::cast).findFirst().orElse(null);
        return null == method ? null : new Call(
            Type.getInternalName(method.getDeclaringClass()), method.getName(), Type.getMethodDescriptor(method));
    }

    private void addKeys(final String words, final Call start)
    {
        final Set<Call> reached = new HashSet<>();
        final Deque<Call> waiting = new ArrayDeque<>(null == start ? List.of() : List.of(start));
        while (!waiting.isEmpty())
        {
            for (final Call target : targets.getOrDefault(waiting.pop(), Set.of()))
            {
                if (target.owner().startsWith(SERVER) && reached.add(target))
                {
                    final MethodCode method = methods.get(target);
                    waiting.addAll(method.calls());
                    method.literals().stream().map((literal) -> key(method, literal))
                        .filter((key) -> key.matches(KEY))
                        .forEach((key) -> api.offer("json " + words + ": " + key));
                }
            }
        }
    }

    /** The JSON key that a literal stands for; otherwise a text that is no key. */
    private String key(final MethodCode method, final Literal literal)
    {
        final String text = literal.text();
        if (JSON_OBJECTS.contains(literal.receiver()) || (CONSOLE + "Listing").equals(literal.constructed()))
        {
            return text.replaceFirst("^/", "");
        }
        if (text.matches("[A-Z0-9. %]*=" + KEY))
        {
            return text.substring(text.indexOf('=') + 1);
        }

        // A table that is neither returned nor converted is only printed as text.
        final String made = literal.constructed();
        final boolean isJsonTable = TABLE.equals(made) ?
            method.calls(TABLE, "text", "addTo") || method.self().descriptor().endsWith(TABLE + ";") :
            made.contains(".") &&
            methods.values().stream().anyMatch((other) -> other.reads(made) && other.calls(TABLE, "addTo"));
        return isJsonTable ? text.toLowerCase(Locale.ROOT) : "";
    }

    private void addLiteral(final MethodCode method, final Literal literal)
    {
        final String owner = method.self().owner();
        final String text = literal.text();
        if (owner.startsWith(SERVER + "metrics/"))
        {
            final boolean isMetric = text.matches("(perigee|process)_\\w+");
            addIf(isMetric, "metric " + text);
            addIf(!isMetric && text.matches(KEY) && literal.receiver().endsWith("/MetricsWriter;"),
                "metric label " + text);
            addIf(text.matches("/[a-z/]+"), "route server GET " + text);
        }
        else if (owner.startsWith(CONSOLE))
        {
            final boolean isResource = owner.endsWith("/ConsoleApi") && text.matches("[a-z-]+");
            final String name = method.self().name();
            addIf(text.matches("/api/v\\d+/"), "route console below " + text);
            // A constant of ApiRoute names its method, and then its resource.
            addIf(owner.endsWith("/ApiRoute") && lastText.matches("GET|POST"),
                "route console " + lastText + " " + text);
            lastText = text;
            // In 0.2 the switch of get() names them. Changes are in a constant list, or have their whole path.
            addIf(isResource && "get".equals(name) && literal.slot() >= 0, "route console GET " + text);
            addIf(isResource && "<clinit>".equals(name) || text.matches("/api/v\\d+/.+"),
                "route console POST " + text.substring(text.lastIndexOf('/') + 1));
            addIf(literal.receiver().endsWith("/Query;"), "route console parameter " + text);
        }
        else if (owner.startsWith("io/perigee/perf/"))
        {
            // Its commands and their child processes write parts of one document.
            addIf(key(method, literal).matches(KEY), "json " + PERF + ": " + key(method, literal));
        }
        addIf(text.matches("[A-Z]+(_[A-Z]+)+") && method.calls("java/lang/System", "getenv"), "variable " + text);
        addIf(owner.startsWith("io/perigee/client/") && text.matches("perigee(\\.\\w+)+"), "setting " + text);
    }

    private void addIf(final boolean isEntry, final String entry)
    {
        if (isEntry)
        {
            api.offer(entry);
        }
    }
}
