/** A matching engine as a service with a hot standby. */
package io.perigee.example.matching;
