/**
 * Stores and reports the policy, and reports audit events. The checks that all stages share are in
 * {@link io.perigee.broker.session}.
 */
package io.perigee.broker.access;
