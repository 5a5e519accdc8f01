/**
 * Data directories that released versions have written, and the tests that open them.
 */
package io.perigee.broker.samples;
