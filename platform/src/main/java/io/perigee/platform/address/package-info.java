/**
 * Host names and addresses: how users write them, and their lookup.
 */
package io.perigee.platform.address;
