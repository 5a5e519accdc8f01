/**
 * The performance gate: decides from pairs of short runs whether a candidate is slower than its baseline.
 * <p>
 * {@link io.perigee.perf.gate.Gate} holds the rule. Its pairs come from {@link io.perigee.perf.gate.LiveRuns}, or,
 * for a {@link io.perigee.perf.gate.Calibration}, from a {@link io.perigee.perf.gate.Recording}.
 */
package io.perigee.perf.gate;
