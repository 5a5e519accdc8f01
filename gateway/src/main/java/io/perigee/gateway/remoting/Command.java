package io.perigee.gateway.remoting;

import java.util.HashMap;
import java.util.Map;

/**
 * A request or a response: a code, named fields and a body.
 */
public final class Command implements Fields
{
    /** RocketMQ 5.3.3. */
    public static final int VERSION = 479;

    static final int RESPONSE_FLAG = 1;
    static final int ONE_WAY_FLAG = 2;

    private static final byte[] NO_BODY = {};
    private static final int OBJECT_BYTES = 128;

    /** Pairs a response with its request. */
    int opaque;
    int flags;
    int version = VERSION;
    String language = "JAVA";
    boolean isBinary;
    /** Of the frame that it was decoded from. */
    int lengthBytes;

    private final int code;
    private final String remark;
    private final Map<String, String> fields;
    private byte[] body = NO_BODY;

    Command(final int code, final String remark, final Map<String, String> fields)
    {
        this.code = code;
        this.remark = remark;
        this.fields = fields;
    }

    public static Command request(final int code)
    {
        return new Command(code, null, new HashMap<>());
    }

    public static Command success()
    {
        return response(ResultCode.SUCCESS, null);
    }

    public static Command response(final int code, final String remark)
    {
        final Command response = new Command(code, remark, new HashMap<>());
        response.flags = RESPONSE_FLAG;
        return response;
    }

    /**
     * Set a field, unless the value is null.
     */
    public Command with(final String name, final Object value)
    {
        if (null != value)
        {
            fields.put(name, value.toString());
        }
        return this;
    }

    /**
     * Make this the response to a request, in the format of that request.
     */
    public Command answering(final Command request)
    {
        opaque = request.opaque;
        isBinary = request.isBinary;
        return this;
    }

    public Command body(final byte[] body)
    {
        this.body = body;
        return this;
    }

    public void dropBody()
    {
        body = NO_BODY;
    }

    public byte[] body()
    {
        return body;
    }

    /**
     * Set the body: see {@link Json#write}.
     */
    public Command json(final Object value)
    {
        return body(Json.write(value));
    }

    /**
     * Parse the body.
     */
    public JsonObject json()
    {
        return Json.parse(body);
    }

    public int code()
    {
        return code;
    }

    /**
     * Null if there is none.
     */
    public String remark()
    {
        return remark;
    }

    public int version()
    {
        return version;
    }

    public String language()
    {
        return language;
    }

    public Map<String, String> fields()
    {
        return fields;
    }

    public boolean isResponse()
    {
        return 0 != (flags & RESPONSE_FLAG);
    }

    public boolean isOneWay()
    {
        return 0 != (flags & ONE_WAY_FLAG);
    }

    /**
     * An estimate of the heap that a received command takes.
     */
    public int footprintBytes()
    {
        return lengthBytes + OBJECT_BYTES * (1 + fields.size());
    }

    @Override
    public String text(final String name, final String defaultValue)
    {
        return fields.getOrDefault(name, defaultValue);
    }
}
