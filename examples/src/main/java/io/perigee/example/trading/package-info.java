/**
 * A small market: prices with last values and conflation, and orders that expire by delayed messages.
 */
package io.perigee.example.trading;
