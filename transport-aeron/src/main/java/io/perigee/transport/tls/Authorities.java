package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.TransportException;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The authorities that a process trusts. One of them must have signed a certificate itself.
 *
 * @param certificates of roots or intermediate authorities.
 */
record Authorities(List<X509Certificate> certificates)
{
    private static final Integer URI_NAME_TYPE = 6;
    private static final int DIGITAL_SIGNATURE_BIT = 0;
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_PURPOSE = "2.5.29.37.0";

    /** Returns null unless the certificate names exactly one principal. */
    static Principal principalOf(final X509Certificate certificate)
    {
        try
        {
            final Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            final List<Principal> principals = null == names ? List.of() : names.stream()
                .filter((name) -> URI_NAME_TYPE.equals(name.get(0)))
                .map((name) -> Principal.parse((String)name.get(1)))
                .filter(Objects::nonNull)
                .toList();
            return 1 == principals.size() ? principals.get(0) : null;
        }
        catch (final CertificateParsingException ex)
        {
            return null;
        }
    }

    /** @throws TransportException if the certificate is foreign, or not valid at this time. */
    Identity verify(final X509Certificate certificate, final String cluster, final long nowMs)
    {
        final Principal principal = principalOf(certificate);
        if (null == principal)
        {
            throw foreign("the certificate needs one alternative name perigee://CLUSTER/KIND/NAME");
        }
        final String subject = "the certificate of " + principal;
        if (!cluster.equals(principal.cluster()))
        {
            throw foreign(subject + " belongs to cluster " + principal.cluster() + ", not to " + cluster);
        }

        // A renewed authority may be listed twice with the same key.
        final long authorityExpiryMs = certificates.stream()
            .filter((authority) -> hasSigned(authority, certificate))
            .mapToLong((authority) -> authority.getNotAfter().getTime())
            .max()
            .orElseThrow(() -> foreign(subject + " is not signed by a trusted authority"));
        checkUsage(certificate, principal.kind(), subject);
        final long expiryMs = Math.min(authorityExpiryMs, certificate.getNotAfter().getTime());
        if (nowMs > expiryMs)
        {
            throw new TransportException(ErrorCode.CREDENTIALS_EXPIRED,
                (expiryMs == authorityExpiryMs ? "the authority of " + principal : subject) +
                " expired at " + Instant.ofEpochMilli(expiryMs));
        }
        if (nowMs < certificate.getNotBefore().getTime())
        {
            throw new TransportException(ErrorCode.CREDENTIALS_EXPIRED,
                subject + " is not valid before " + certificate.getNotBefore().toInstant());
        }
        try
        {
            return new Identity(principal, Policy.serial(certificate.getSerialNumber().toString(16)), expiryMs);
        }
        catch (final IllegalArgumentException ex)
        {
            throw foreign(subject + " cannot be revoked, because its serial number is negative or too long");
        }
    }

    /** A certificate without these extensions may be used for anything. */
    private static void checkUsage(final X509Certificate certificate, final Principal.Kind kind, final String subject)
    {
        final boolean[] usage = certificate.getKeyUsage();
        if (null != usage && !usage[DIGITAL_SIGNATURE_BIT])
        {
            throw Pem.invalid(subject + " may not sign; issue it with the key usage digitalSignature");
        }

        final boolean isServer = Principal.Kind.BROKER == kind || Principal.Kind.NAMESERVER == kind;
        try
        {
            final List<String> purposes = certificate.getExtendedKeyUsage();
            final boolean isAllowed = null == purposes || purposes.contains(ANY_PURPOSE) ||
                purposes.contains(isServer ? SERVER_AUTH : CLIENT_AUTH) ||
                Principal.Kind.GATEWAY == kind && purposes.contains(SERVER_AUTH);
            if (!isAllowed)
            {
                throw Pem.invalid(subject + " is for other purposes; issue it with the extended key usage " +
                    (isServer ? "serverAuth" : "clientAuth"));
            }
        }
        catch (final CertificateParsingException ex)
        {
            throw Pem.invalid(subject + " has a damaged extended key usage; issue it again");
        }
    }

    /** Validates at the start of the certificate, so that a forged one is never reported as expired. */
    private static boolean hasSigned(final X509Certificate authority, final X509Certificate certificate)
    {
        try
        {
            final PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(certificate.getNotBefore());
            CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
            return true;
        }
        catch (final GeneralSecurityException ex)
        {
            return false;
        }
    }

    private static TransportException foreign(final String reason)
    {
        return new TransportException(ErrorCode.CREDENTIALS_FOREIGN, reason);
    }
}
