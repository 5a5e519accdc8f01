package io.perigee.server.command.console;

import java.util.stream.Stream;

/**
 * The requests below {@code /api/v1/}, each with what it needs.
 */
enum ApiRoute
{
    STATUS("GET", "status", Need.READ),
    TOPICS("GET", "topics", Need.READ),
    GROUPS("GET", "groups", Need.READ),
    BROKERS("GET", "brokers", Need.READ),
    SETTINGS("GET", "settings", Need.READ),
    TRANSACTIONS("GET", "transactions", Need.READ),
    SERVICES("GET", "services", Need.READ),
    FEEDS("GET", "feeds", Need.READ),
    CLIENTS("GET", "clients", Need.READ),
    HISTORY("GET", "history", Need.READ),
    LATENCY("GET", "latency", Need.READ),
    TOPIC("GET", "topic", Need.READ),
    LAST_VALUES("GET", "last-values", Need.READ),
    GROUP("GET", "group", Need.READ),
    MESSAGES("GET", "messages", Need.READ),
    VALUES("GET", "values", Need.READ),
    DELAYED("GET", "delayed", Need.READ),
    RESET_PREVIEW("GET", "reset", Need.READ),
    RESET("POST", "reset", Need.WRITE),
    RESEND("POST", "resend", Need.WRITE),
    DISCONNECT("POST", "disconnect", Need.WRITE),
    CREATE_TOPIC("POST", "topic", Need.WRITE),
    SEND("POST", "messages", Need.WRITE),
    LOGIN("POST", "login", Need.LOGIN),
    LOGOUT("POST", "logout", Need.LOGIN);

    private static final String PREFIX = "/api/v1/";

    /** Each includes a session or the token, if the console has a login. */
    enum Need
    {
        READ,
        /** A console that allows writes. */
        WRITE,
        /** A console with a login, which answers by itself. */
        LOGIN
    }

    final String method;
    final String path;
    final Need need;

    ApiRoute(final String method, final String resource, final Need need)
    {
        this.method = method;
        this.path = PREFIX.concat(resource);
        this.need = need;
    }

    /** Null if there is none. */
    static ApiRoute of(final String method, final String path)
    {
        return Stream.of(values()).filter((route) -> route.method.equals(method) && route.path.equals(path))
            .findFirst().orElse(null);
    }
}
