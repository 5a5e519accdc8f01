/**
 * Workload files: {@link io.perigee.perf.workload.WorkloadFile} reads their YAML,
 * {@link io.perigee.perf.workload.WorkloadKeys} declares their keys, and a {@link io.perigee.perf.workload.Definition}
 * turns them into the settings of a run.
 */
package io.perigee.perf.workload;
