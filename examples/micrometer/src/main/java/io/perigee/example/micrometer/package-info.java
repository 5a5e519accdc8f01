/** The counters of a client in an application's own metrics. */
package io.perigee.example.micrometer;
