package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;

/**
 * Exit codes. Scripts depend on these numbers.
 */
public final class ExitCode
{
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int PARTIAL = 3;
    public static final int UNREACHABLE = 4;
    public static final int UNFIT = 5;
    public static final int INTERRUPTED = 130;

    private ExitCode()
    {
    }

    static int of(final ErrorCode code)
    {
        return switch (code)
        {
            case OK -> OK;
            case COMMAND_INVALID, CONFIGURATION_INVALID, FILE_UNREADABLE, CREDENTIALS_INVALID, POLICY_INVALID,
                BIND_NOT_SECURED, DIRECTORY_SECURED -> USAGE;
            case NAMESERVER_UNREACHABLE, BROKER_UNREACHABLE, NO_BROKER, BROKER_AWAY -> UNREACHABLE;
            case MODULE_NOT_OPEN, MACHINE_UNFIT, SHARED_MEMORY_TOO_SMALL, ADDRESS_IN_USE, DATA_DIRECTORY_IN_USE,
                DATA_DIRECTORY_NOT_WRITABLE, DRIVER_DIRECTORY_NOT_WRITABLE, STORAGE_FULL,
                FILE_SYSTEM_UNSUPPORTED -> UNFIT;
            default -> FAILED;
        };
    }
}
