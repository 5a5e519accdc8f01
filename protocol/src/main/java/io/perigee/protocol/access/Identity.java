package io.perigee.protocol.access;

/**
 * The contents of a verified certificate.
 *
 * @param principal that owns it.
 * @param serial    in lower-case hexadecimal digits, without leading zeros.
 * @param expiryMs  epoch time at which the certificate, or that of its authority, ends.
 */
public record Identity(Principal principal, String serial, long expiryMs)
{
}
