/**
 * Latency by stage: sampled messages are followed through the pipeline.
 */
package io.perigee.broker.latency;
