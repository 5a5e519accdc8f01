/**
 * The processor: a subscriber whose offsets are stored in steps, together with the outputs of its inputs.
 */
package io.perigee.client.internal.lowlatency.processor;
