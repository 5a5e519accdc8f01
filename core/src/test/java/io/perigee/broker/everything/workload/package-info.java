/** Applications that use one feature each, through the public APIs. */
package io.perigee.broker.everything.workload;
