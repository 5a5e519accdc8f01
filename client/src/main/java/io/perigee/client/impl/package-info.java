/**
 * Types that RocketMQ's applications name to register and write hooks.
 */
package io.perigee.client.impl;
