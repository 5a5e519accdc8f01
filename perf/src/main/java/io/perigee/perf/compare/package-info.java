/**
 * The comparison of Perigee with Aeron Archive and with an earlier version, as the documentation shows it.
 * <p>
 * {@link io.perigee.perf.compare.Rows} lists what is measured, {@link io.perigee.perf.compare.Comparison} measures it,
 * and {@link io.perigee.perf.compare.ComparisonTable} prints it.
 */
package io.perigee.perf.compare;
