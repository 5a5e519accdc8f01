/**
 * The simulation of everything. A seed draws a topology, features and faults, and one checker judges the run.
 * <pre>
 * check      what was sent, stored and read, and the verdicts on it
 * world      brokers, client processes and the operator
 * workload   a class for each kind of client, and a line in Feature
 * fault      a class for each kind of fault or operation, and a line in FaultKind
 * </pre>
 * Each package uses only those above it.
 */
package io.perigee.broker.everything;
