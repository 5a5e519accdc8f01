package io.perigee.gateway.access;

import io.perigee.gateway.remoting.Command;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Verifies RocketMQ's signature: HMAC-SHA1 of the values of all other fields, ordered by name, and of the body. */
final class Signatures
{
    private static final String ALGORITHM = "HmacSHA1";
    private static final String SIGNATURE = "Signature";
    private static final int VERSION_4_9_3 = 399;

    private Mac mac;

    boolean isValid(final Command command, final String secret)
    {
        final Map<String, String> signed = new TreeMap<>(command.fields());
        signed.remove(SIGNATURE);
        if (command.version() <= VERSION_4_9_3)
        {
            signed.remove("_UNIQUE_KEY_QUERY");
        }

        start(secret);
        signed.values().forEach((value) -> mac.update(value.getBytes(UTF_8)));

        return MessageDigest.isEqual(
            Base64.getEncoder().encode(mac.doFinal(command.body())), command.text(SIGNATURE, "").getBytes(UTF_8));
    }

    private void start(final String secret)
    {
        try
        {
            mac = null == mac ? Mac.getInstance(ALGORITHM) : mac;
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
