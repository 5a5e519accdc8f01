/**
 * The behaviour of the classic API, written once in the interfaces {@code *Behaviour}. Each test class runs all of it
 * against one set-up.
 */
package io.perigee.classic;
