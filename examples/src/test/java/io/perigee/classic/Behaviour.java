package io.perigee.classic;

/**
 * Tests that must pass with every topology and transport.
 */
interface Behaviour
{
    /** A new one for each test. */
    Application app();
}
