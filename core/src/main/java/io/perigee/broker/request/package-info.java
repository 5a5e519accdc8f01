/**
 * What the stages of the request lane share: the ring's event, a client's session with its answers, and the contracts
 * by which a feature adds its requests.
 */
package io.perigee.broker.request;
