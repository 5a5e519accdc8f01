package io.perigee.server.access;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates keys and certificates with the JDK's keytool, because the JDK has no API that signs a certificate. Keys pass
 * through a temporary key store, whose random password is only in memory and in the environment of keytool.
 */
final class Keytool
{
    private static final Path PROGRAM = Path.of(System.getProperty("java.home"), "bin", "keytool");
    private static final String PASSWORD_VARIABLE = "STORE_PASSWORD";
    private static final int PASSWORD_LENGTH = 32;
    private static final String SIGNER = "signer";
    private static final String SUBJECT = "subject";
    /** A host whose clock is a little late accepts a new certificate, too. */
    private static final String START = "-1H";
    private static final long TIMEOUT_S = 60;

    record Entry(PrivateKey key, X509Certificate certificate)
    {
    }

    private Keytool()
    {
    }

    /**
     * @param signer     null for a certificate that its own key signs.
     * @param extensions as keytool's option -ext takes them.
     */
    static Entry generate(final Entry signer, final String subject, final int days, final String... extensions)
    {
        final List<String> options = new ArrayList<>(List.of("-dname", subject, "-validity", Integer.toString(days)));
        Stream.of(extensions).forEach((extension) -> options.addAll(List.of("-ext", extension)));
        options.addAll(null == signer ? List.of() : List.of("-signer", SIGNER));
        try
        {
            final Path file = Files.createTempFile("perigee-", ".p12");
            try
            {
                return generate(file, signer, options);
            }
            finally
            {
                Files.delete(file);
            }
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            throw new CommandException(ErrorCode.MACHINE_UNFIT, "no certificate can be created: " + ex.getMessage(),
                "It needs " + PROGRAM + " and a writable " + System.getProperty("java.io.tmpdir") + ".", ex);
        }
    }

    private static Entry generate(final Path file, final Entry signer, final List<String> options)
        throws IOException, GeneralSecurityException
    {
        final byte[] random = new byte[PASSWORD_LENGTH];
        new SecureRandom().nextBytes(random);
        final char[] password = HexFormat.of().formatHex(random).toCharArray();
        final KeyStore before = KeyStore.getInstance("PKCS12");
        before.load(null, null);
        if (null != signer)
        {
            before.setKeyEntry(SIGNER, signer.key(), password, new Certificate[]{signer.certificate()});
        }
        try (OutputStream out = Files.newOutputStream(file))
        {
            before.store(out, password);
        }

        final ProcessBuilder builder = new ProcessBuilder(PROGRAM.toString(),
            "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Duser.language=en", "-J-Duser.timezone=UTC",
            "-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1", "-sigalg", "SHA256withECDSA",
            "-startdate", START, "-alias", SUBJECT,
            "-keystore", file.toString(), "-storetype", "PKCS12", "-storepass:env", PASSWORD_VARIABLE);
        builder.command().addAll(options);
        // A second collector, or an agent whose port this process has taken, would stop keytool.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
        builder.environment().put(PASSWORD_VARIABLE, new String(password));
        await(builder.redirectErrorStream(true).start());

        final KeyStore after = KeyStore.getInstance(file.toFile(), password);
        return new Entry((PrivateKey)after.getKey(SUBJECT, password), (X509Certificate)after.getCertificate(SUBJECT));
    }

    private static void await(final Process process) throws IOException
    {
        try
        {
            process.getOutputStream().close();
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS))
            {
                throw new IOException("keytool did not end within " + TIMEOUT_S + " s");
            }
            if (0 != process.exitValue())
            {
                throw new IOException(process.inputReader().lines().reduce("keytool failed", (first, last) -> last));
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new CommandException(ErrorCode.INTERRUPTED, ErrorCode.INTERRUPTED.sentence(), ex);
        }
        finally
        {
            process.destroyForcibly();
        }
    }
}
