/**
 * Mutual TLS 1.3 inside links, and the credentials for it. The cryptography is that of BoringSSL, or of the JDK.
 */
package io.perigee.transport.tls;
