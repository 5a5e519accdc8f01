/**
 * How an admin works. Not meant for applications.
 */
@Internal
package io.perigee.client.admin;

import io.perigee.client.annotation.Internal;
