package io.perigee.server.access;

import io.perigee.protocol.ClusterName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.Pem;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificate authority of a cluster, in a directory that stays with the operator.
 */
public final class Authority
{
    public static final String KEY_FILE = "authority.key";
    public static final String CERTIFICATE_FILE = "authority.crt";
    public static final String ADMIN_FILE = "admin.pem";
    public static final String POLICY_FILE = "policy.conf";
    public static final String ISSUED_FILE = "issued.txt";
    public static final int DEFAULT_DAYS = 365;
    /** Also the validity of an authority. */
    public static final int MAX_DAYS = 3650;

    private static final Pattern SUBJECT = Pattern.compile("CN=[^,]+,OU=([^,]+),O=Perigee");
    private static final String RESTORE_HINT = "Restore its files from a backup, or create another with 'access init'.";
    private static final String FIRST_POLICY = """
        # The rights of users; see docs/access.md. All else is denied. Admins need no entry.
        # A name is exact, or ends with *. After a change run: perigee access apply policy.conf

        # Examples. An entry has no effect until credentials are issued for its name.
        users.risk { read = ["orders", "prices-*"], write = ["alerts"], groups = ["risk-*"] }
        users.prometheus { monitor = true }

        # Serial numbers from issued.txt.
        revoked = []
        """;

    private final Path directory;
    private final String cluster;
    private final Keytool.Entry signer;

    /**
     * New credentials.
     *
     * @param identity in their certificate.
     * @param text     of their file, with the private key.
     */
    public record Issued(Identity identity, String text)
    {
        @Override
        public String toString()
        {
            return identity.toString();
        }
    }

    private Authority(final Path directory, final String cluster, final Keytool.Entry signer)
    {
        this.directory = directory;
        this.cluster = cluster;
        this.signer = signer;
    }

    /** Create an authority, an admin's credentials and, unless there is one, a policy. No file is overwritten. */
    public static Authority init(final Path directory, final String cluster)
    {
        if (!ClusterName.isValid(cluster))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "'" + cluster + "' is not a valid cluster name",
                "Use 1 to 32 letters, digits, '-' and '_'.");
        }
        Stream.of(KEY_FILE, CERTIFICATE_FILE, ADMIN_FILE).map(directory::resolve).forEach(Authority::checkAbsent);

        // The time gives two authorities of a cluster different subjects, by which clients of HTTPS select them.
        final Keytool.Entry signer = Keytool.generate(null,
            subject("Authority " + Instant.now().truncatedTo(ChronoUnit.MILLIS), cluster), MAX_DAYS,
            "BasicConstraints:critical=ca:true,pathlen:0", "KeyUsage:critical=keyCertSign");
        final Authority authority = new Authority(directory, cluster, signer);
        final Issued admin = authority.sign(Principal.Kind.ADMIN, "admin", DEFAULT_DAYS, List.of(), List.of());
        try
        {
            if (!Files.isDirectory(directory))
            {
                Files.createDirectories(directory);
            }
            SecretFile.create(directory.resolve(KEY_FILE), Pem.encode(signer.key()));
            createPublic(directory.resolve(CERTIFICATE_FILE), Pem.encode(signer.certificate()));
            new IssuedList(directory).add(admin.identity());
            SecretFile.create(directory.resolve(ADMIN_FILE), admin.text());
            if (!Files.exists(directory.resolve(POLICY_FILE), LinkOption.NOFOLLOW_LINKS))
            {
                createPublic(directory.resolve(POLICY_FILE), FIRST_POLICY);
            }
            return authority;
        }
        catch (final IOException ex)
        {
            throw SecretFile.notWritten(directory.toAbsolutePath(), ex);
        }
    }

    public static Authority open(final Path directory)
    {
        final Path keyFile = directory.resolve(KEY_FILE);
        if (Files.notExists(keyFile))
        {
            throw new CommandException(
                ErrorCode.FILE_UNREADABLE, "there is no " + KEY_FILE + " in " + directory.toAbsolutePath(),
                "Name the directory of the authority with --dir, or create one with 'access init'.");
        }
        final X509Certificate certificate = readAuthorities(directory.resolve(CERTIFICATE_FILE)).get(0);
        final Matcher subject = SUBJECT.matcher(certificate.getSubjectX500Principal().getName());
        if (!subject.matches())
        {
            throw unusable(directory.resolve(CERTIFICATE_FILE), "'access init' has not created it", RESTORE_HINT);
        }
        try
        {
            final PrivateKey key = read(keyFile).key("EC");
            if (SecretFile.isPublic(Files.getPosixFilePermissions(keyFile)))
            {
                throw unusable(keyFile, "all users can read or change it", "Protect it with 'chmod 600'.");
            }
            return new Authority(directory, subject.group(1), new Keytool.Entry(key, certificate));
        }
        catch (final IOException | TransportException ex)
        {
            throw unusable(keyFile, ex.getMessage(), RESTORE_HINT);
        }
    }

    /** The certificates of authorities in a file; at least one. */
    public static List<X509Certificate> readAuthorities(final Path file)
    {
        final String hint = "Use the " + CERTIFICATE_FILE + " that 'access init' has created.";
        try
        {
            final List<X509Certificate> found =
                read(file).certificates().stream().filter((one) -> one.getBasicConstraints() >= 0).toList();
            if (found.isEmpty())
            {
                throw unusable(file, "it has no certificate of an authority", hint);
            }
            return found;
        }
        catch (final TransportException ex)
        {
            throw unusable(file, ex.getMessage(), hint);
        }
    }

    /** Issue credentials for a year. It takes about a second. */
    public Issued issue(final Principal.Kind kind, final String name)
    {
        return issue(kind, name, DEFAULT_DAYS, List.of(), List.of());
    }

    /**
     * @param hosts   names and addresses under which the owner serves HTTPS.
     * @param trusted authorities that the owner accepts beside this one.
     */
    public Issued issue(
        final Principal.Kind kind,
        final String name,
        final int days,
        final List<String> hosts,
        final List<X509Certificate> trusted)
    {
        if (!Principal.isValidName(name))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "'" + name + "' is not a valid name",
                "Use 1 to 127 letters, digits, '.', '-' and '_'.");
        }
        if (days < 1 || days > MAX_DAYS)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--days is 1 to " + MAX_DAYS + ", not " + days);
        }
        final Issued issued = sign(kind, name, days, hosts, trusted);
        // Listed before they are handed out, so that all can be revoked.
        new IssuedList(directory).add(issued.identity());
        return issued;
    }

    private Issued sign(
        final Principal.Kind kind,
        final String name,
        final int days,
        final List<String> hosts,
        final List<X509Certificate> trusted)
    {
        final String uri = new Principal(cluster, kind, name).uri();
        final Keytool.Entry entry = Keytool.generate(signer, subject(kind + " " + name, cluster), days,
            "SubjectAlternativeName=uri:" + uri + CertificateHosts.alternativeNames(hosts),
            "KeyUsage:critical=digitalSignature", "ExtendedKeyUsage=serverAuth,clientAuth");
        final String text = Pem.encode(entry.key()) +
            Stream.concat(Stream.of(entry.certificate(), signer.certificate()), trusted.stream())
            .distinct().map(Pem::encode).collect(Collectors.joining());
        try
        {
            final Identity identity = new Credentials(pem(text), SystemEpochClock.INSTANCE).identity();
            return new Issued(identity, "# " + uri + ", serial " + identity.serial() + ", expires " +
                Instant.ofEpochMilli(identity.expiryMs()) + "\n" + text);
        }
        catch (final TransportException ex)
        {
            throw unusable(directory.resolve(KEY_FILE), ErrorCode.CREDENTIALS_EXPIRED == ex.code() ?
                ex.getMessage() : "it does not belong to " + CERTIFICATE_FILE, RESTORE_HINT);
        }
    }

    private static void checkAbsent(final Path file)
    {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID,
                file.toAbsolutePath() + " exists, and an authority is never overwritten",
                "Use it with 'access issue', or name a new directory with --dir.");
        }
    }

    private static void createPublic(final Path file, final String text) throws IOException
    {
        Files.writeString(file, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    }

    private static String subject(final String commonName, final String cluster)
    {
        return "CN=" + commonName + ",OU=" + cluster + ",O=Perigee";
    }

    private static Pem read(final Path file)
    {
        return pem(TextFile.read(file).text());
    }

    private static Pem pem(final String text)
    {
        return new Pem(text.getBytes(StandardCharsets.UTF_8));
    }

    private static CommandException unusable(final Path file, final String reason, final String hint)
    {
        return new CommandException(
            ErrorCode.CREDENTIALS_INVALID, "the file " + file + " cannot be used: " + reason, hint);
    }
}
