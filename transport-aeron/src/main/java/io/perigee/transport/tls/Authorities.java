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
