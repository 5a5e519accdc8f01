/**
 * Reports on one or two results: a table of figures, warnings, and a page with plots. They use only the JSON of the
 * runs, so saved results give the same reports as new ones.
 */
package io.perigee.perf.report;
