/**
 * The operator's files for access control: the authority, the credentials that it issues, and the policy.
 */
package io.perigee.server.access;
