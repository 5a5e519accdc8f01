/**
 * Reads what Linux reports about the host and this process: processors, quotas, users and locks. On other systems
 * each value has a substitute.
 */
package io.perigee.platform.host;
